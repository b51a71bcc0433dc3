package io.highwater.broker.replicas.fetcher;

import io.highwater.broker.peer.PeerConnection;
import io.highwater.replication.FetchPosition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * Asks a leader for the end offsets and then for the start offsets of its logs. Used on the event loop of the
 * connection.
 */
final class LeaderBounds {
    private static final LogRange UNANSWERED = new LogRange(Errors.NETWORK_EXCEPTION, -1, -1);

    private final int nodeId;
    private final Map<FollowedPartition, FetchPosition> asked;
    private final Map<TopicPartition, LogRange> ranges = new HashMap<>();

    /** The offsets from {@code start} (inclusive) to {@code end} (exclusive), or an error. */
    record LogRange(Errors error, long start, long end) {}

    /** @param asked the partitions whose fetch offset was out of range */
    LeaderBounds(int nodeId, Map<FollowedPartition, FetchPosition> asked) {
        this.nodeId = nodeId;
        this.asked = asked;
    }

    /** Calls {@code then} once, also after an error. */
    void ask(LeaderConnection leader, Consumer<LeaderBounds> then) {
        ask(leader, ListOffsetsRequest.LATEST_TIMESTAMP, () -> {});
        ask(leader, ListOffsetsRequest.EARLIEST_TIMESTAMP, () -> then.accept(this));
    }

    LogRange of(FollowedPartition partition) {
        LogRange range = ranges.getOrDefault(partition.partition().topicPartition(), UNANSWERED);
        boolean complete = range.start() >= 0 && range.end() >= 0;
        return range.error() == Errors.NONE && !complete ? UNANSWERED : range;
    }

    private void ask(LeaderConnection leader, long timestamp, Runnable then) {
        leader.send(
                ApiKeys.LIST_OFFSETS, leader.versions().listOffsets(), request(timestamp), new PeerConnection.Answer() {
                    @Override
                    public void received(ApiMessage body) {
                        addOffsets((ListOffsetsResponseData) body, timestamp);
                        then.run();
                    }

                    @Override
                    public void failed(IOException cause) {
                        then.run();
                    }
                });
    }

    private ListOffsetsRequestData request(long timestamp) {
        Map<String, ListOffsetsTopic> topics = new LinkedHashMap<>();
        asked.forEach((followed, position) -> {
            TopicPartition name = followed.partition().topicPartition();
            topics.computeIfAbsent(name.topic(), topic -> new ListOffsetsTopic().setName(topic))
                    .partitions()
                    .add(new ListOffsetsPartition()
                            .setPartitionIndex(name.partition())
                            .setCurrentLeaderEpoch(position.leaderEpoch())
                            .setTimestamp(timestamp));
        });
        return new ListOffsetsRequestData().setReplicaId(nodeId).setTopics(new ArrayList<>(topics.values()));
    }

    private void addOffsets(ListOffsetsResponseData answer, long timestamp) {
        boolean end = timestamp == ListOffsetsRequest.LATEST_TIMESTAMP;
        for (var topic : answer.topics()) {
            for (var partition : topic.partitions()) {
                TopicPartition name = new TopicPartition(topic.name(), partition.partitionIndex());
                LogRange before = ranges.getOrDefault(name, new LogRange(Errors.NONE, -1, -1));
                Errors error = Errors.forCode(partition.errorCode());
                ranges.put(
                        name,
                        new LogRange(
                                before.error() == Errors.NONE ? error : before.error(),
                                end ? before.start() : partition.offset(),
                                end ? partition.offset() : before.end()));
            }
        }
    }
}
