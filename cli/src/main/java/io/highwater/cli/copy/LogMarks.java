package io.highwater.cli.copy;

import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;

/**
 * An offset in each of some logs, with a leader epoch in which the log has reached it. A log that loses records gets others
 * at their offsets, but in a later epoch. So its leader can tell whether it still has them, as it tells a follower.
 */
record LogMarks(List<Long> offsets, List<Long> epochs) {
    /** Of a position that 0.10 has stored. */
    static final LogMarks NONE = new LogMarks(List.of(), List.of());

    /** @param offsets at most the ends of the logs */
    static LogMarks at(List<Long> offsets, List<LogBounds> logs) {
        return new LogMarks(
                offsets, logs.stream().map(log -> (long) log.leaderEpoch()).toList());
    }

    static LogMarks in(Map<String, List<Long>> entry, String name) {
        List<Long> offsets = entry.getOrDefault(name, List.of());
        List<Long> epochs = entry.getOrDefault(name + "-epochs", List.of());
        return offsets.size() == epochs.size() ? new LogMarks(offsets, epochs) : NONE;
    }

    Map<String, List<Long>> asFields(String name) {
        return Map.of(name, offsets, name + "-epochs", epochs);
    }

    /** The first of these partitions that has lost records below its mark, as a clause. */
    Optional<String> lossIn(List<TopicIdPartition> partitions, Predicate<TopicIdPartition> matters, Leaders leaders)
            throws IOException, InterruptedException {
        Map<TopicIdPartition, Integer> marked = new LinkedHashMap<>();
        for (int index = 0; index < Math.min(offsets.size(), partitions.size()); index++) {
            if (offsets.get(index) > 0 && epochs.get(index) >= 0 && matters.test(partitions.get(index))) {
                marked.put(partitions.get(index), index);
            }
        }
        if (marked.isEmpty()) {
            return Optional.empty();
        }
        String topic = partitions.getFirst().topic();
        Map<Integer, Long> ends = leaders.call("compare the leader epochs of " + topic, () -> {
            Map<Integer, Long> found = new HashMap<>();
            for (var leader : leaders.of(marked.keySet()).entrySet()) {
                var asked = new OffsetForLeaderTopic().setTopic(topic);
                leader.getValue()
                        .forEach(each -> asked.partitions()
                                .add(new OffsetForLeaderPartition()
                                        .setPartition(each.partition())
                                        .setLeaderEpoch(epochs.get(marked.getOrDefault(each, 0))
                                                .intValue())));
                var request = OffsetsForLeaderEpochRequest.Builder.forConsumer(
                        new OffsetForLeaderTopicCollection(List.of(asked).iterator()));
                var response = (OffsetForLeaderEpochResponseData) leaders.brokers.sendOnce(leader.getKey(), request);
                for (var end : response.topics().iterator().next().partitions()) {
                    Errors.forCode(end.errorCode()).maybeThrow();
                    found.put(end.partition(), end.endOffset());
                }
            }
            return found;
        });
        for (var each : marked.entrySet()) {
            long end = ends.getOrDefault(each.getKey().partition(), -1L);
            long mark = offsets.get(each.getValue());
            if (end >= 0 && end < mark) {
                return Optional.of(loss(each.getKey(), end, mark));
            }
        }
        return Optional.empty();
    }

    static String loss(TopicIdPartition partition, long from, long end) {
        return partition.topicPartition() + " has lost the offsets " + from + " to " + (end - 1);
    }
}
