package io.highwater.testkit;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Changes the responses with which a restored cluster would stop its older clients. A member gives up if its group is
 * gone, so it is told that only its membership is. A client ignores a leader whose epoch is lower than one that it has
 * seen, so metadata leave such an epoch out.
 *
 * @param epochs the highest leader epochs before any restore
 */
record RestoredResponses(Map<TopicIdPartition, Integer> epochs) {
    private static final int NO_EPOCH = -1;

    /** @param earlier null before the first restore */
    static RestoredResponses after(
            @Nullable RestoredResponses earlier, Map<TopicIdPartition, ConnectedClients.Log> logs) {
        Map<TopicIdPartition, Integer> highest = new HashMap<>(earlier == null ? Map.of() : earlier.epochs);
        logs.forEach((partition, log) -> highest.merge(partition, log.leaderEpoch(), Math::max));
        return new RestoredResponses(highest);
    }

    @Nullable
    ApiMessage change(@Nullable ApiMessage response) {
        short noGroup = Errors.GROUP_ID_NOT_FOUND.code();
        short noMember = Errors.UNKNOWN_MEMBER_ID.code();
        if (response instanceof ConsumerGroupHeartbeatResponseData heartbeat && heartbeat.errorCode() == noGroup) {
            return heartbeat.setErrorCode(noMember);
        } else if (response instanceof ShareGroupHeartbeatResponseData heartbeat && heartbeat.errorCode() == noGroup) {
            return heartbeat.setErrorCode(noMember);
        } else if (response instanceof StreamsGroupHeartbeatResponseData heartbeat
                && heartbeat.errorCode() == noGroup) {
            return heartbeat.setErrorCode(noMember);
        }
        return response instanceof MetadataResponseData shared ? withoutLowerEpochs(shared) : response;
    }

    private MetadataResponseData withoutLowerEpochs(MetadataResponseData shared) {
        MetadataResponseData copy = shared.duplicate();
        for (MetadataResponseData.MetadataResponseTopic topic : copy.topics()) {
            for (MetadataResponseData.MetadataResponsePartition one : topic.partitions()) {
                var partition = new TopicIdPartition(topic.topicId(), one.partitionIndex(), topic.name());
                if (one.leaderEpoch() < epochs.getOrDefault(partition, NO_EPOCH)) {
                    one.setLeaderEpoch(NO_EPOCH);
                }
            }
        }
        return copy;
    }
}
