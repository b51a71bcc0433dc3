package io.highwater.cli.transfer;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;

/**
 * An offset that a log has reached in a leader epoch. A log that loses records gets others at their offsets, but in a later
 * epoch. So its leader can tell whether it still has them, as it tells a follower.
 */
public record EpochMark(int epoch, long end) {
    /** Of a log that has no epochs, or of which nothing was read. */
    public static final EpochMark NONE = new EpochMark(RecordBatch.NO_PARTITION_LEADER_EPOCH, 0);

    public boolean isKnown() {
        return epoch >= 0;
    }

    /** Where the epoch of each known mark ends now. If a log lacks the epoch, the result is below the mark's end. */
    public static Map<TopicIdPartition, Long> epochEnds(Map<TopicIdPartition, EpochMark> marks, Leaders leaders)
            throws IOException, InterruptedException {
        List<TopicIdPartition> known = marks.keySet().stream()
                .filter(each -> marks.getOrDefault(each, NONE).isKnown())
                .toList();
        Map<TopicIdPartition, Long> ends = new HashMap<>();
        return known.isEmpty()
                ? ends
                : leaders.call(
                        "compare the leader epochs of " + known.getFirst().topic(), () -> {
                            leaders.ask(
                                    known,
                                    Duration.ZERO,
                                    asked -> {
                                        var topics = new OffsetForLeaderTopicCollection();
                                        asked.byTopic()
                                                .forEach((name, led) -> topics.add(new OffsetForLeaderTopic()
                                                        .setTopic(name)
                                                        .setPartitions(led.stream()
                                                                .map(each -> new OffsetForLeaderPartition()
                                                                        .setPartition(each.partition())
                                                                        .setLeaderEpoch(
                                                                                marks.getOrDefault(each, NONE).epoch))
                                                                .toList())));
                                        return OffsetsForLeaderEpochRequest.Builder.forConsumer(topics);
                                    },
                                    (asked, response) -> {
                                        for (var topic : ((OffsetForLeaderEpochResponseData) response).topics()) {
                                            for (var each : topic.partitions()) {
                                                TopicIdPartition partition =
                                                        asked.find(topic.topic(), Uuid.ZERO_UUID, each.partition());
                                                EpochMark mark = marks.getOrDefault(partition, NONE);
                                                if (asked.isAnswered(partition, each.errorCode())
                                                        && each.endOffset() >= 0) {
                                                    ends.put(
                                                            partition,
                                                            each.leaderEpoch() < mark.epoch
                                                                    ? Math.min(each.endOffset(), mark.end - 1)
                                                                    : each.endOffset());
                                                }
                                            }
                                        }
                                    });
                            return ends;
                        });
    }
}
