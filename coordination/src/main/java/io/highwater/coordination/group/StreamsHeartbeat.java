package io.highwater.coordination.group;

import java.util.List;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;

/**
 * The result of a heartbeat in a streams group.
 *
 * @param missingTopics the changelogs and repartition topics that the broker is to create
 */
public record StreamsHeartbeat(StreamsGroupHeartbeatResponseData response, List<CreatableTopic> missingTopics) {}
