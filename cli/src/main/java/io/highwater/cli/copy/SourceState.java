package io.highwater.cli.copy;

import io.highwater.cli.transfer.BatchReader;
import io.highwater.cli.transfer.ClusterAccess;
import io.highwater.cli.transfer.LogBounds;
import io.highwater.cli.transfer.Step;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/** The ends of some topics and the offsets of their groups. If these stay the same, the topics' applications have stopped. */
record SourceState(List<LogBounds> logs, SortedMap<String, GroupOffsets> groups) {
    static SourceState read(ClusterAccess source, Collection<String> names) throws IOException, InterruptedException {
        SortedMap<String, TopicDescription> topics = new TreeMap<>(source.find(names));
        SortedMap<String, GroupOffsets> groups = GroupOffsets.read(source, group -> true, topics.keySet(), true);
        groups.values().removeIf(group -> group.offsets().isEmpty());
        return new SourceState(
                source.bounds(topics.values().stream()
                        .flatMap(topic -> ClusterAccess.partitionsOf(topic).stream())
                        .toList()),
                groups);
    }

    /** What shows that an application still runs, as a clause; null if nothing does. */
    @Nullable
    String changeSince(SourceState before) {
        Map<TopicIdPartition, LogBounds> earlier = CopySession.byPartition(before.logs);
        for (LogBounds log : logs) {
            LogBounds then = earlier.get(log.partition());
            if (then == null || then.highWatermark() != log.highWatermark()) {
                return log.partition().topicPartition() + " still gets records";
            } else if (log.hasOpenTransaction() || then.hasOpenTransaction()) {
                return log.partition().topicPartition() + " has an open transaction";
            }
        }
        for (var each : groups.entrySet()) {
            if (!each.getValue()
                    .offsets()
                    .equals(before.groups
                            .getOrDefault(each.getKey(), GroupOffsets.NONE)
                            .offsets())) {
                return "the group " + each.getKey() + " still commits offsets";
            }
        }
        return null;
    }

    /**
     * The same for a group that may be working on records which it has not committed. Members that have read everything do
     * no harm, and a stopped one can stay in its group until its session ends.
     */
    @Nullable
    String findReader(BatchReader reader) throws IOException, InterruptedException {
        for (var each : groups.entrySet()) {
            Map<TopicIdPartition, BatchReader.Range> unread = new LinkedHashMap<>();
            for (LogBounds log : each.getValue().hasMembers() ? logs : List.<LogBounds>of()) {
                OffsetAndMetadata offset =
                        each.getValue().offsets().get(log.partition().topicPartition());
                if (offset != null && offset.offset() < log.stable()) {
                    unread.put(log.partition(), new BatchReader.Range(offset.offset(), log.stable()));
                }
            }
            while (!unread.isEmpty()) { // markers and aborted records are nothing to read
                var chunks = reader.fetch(unread, Step.MAX_BYTES, IsolationLevel.READ_COMMITTED);
                if (chunks.values().stream().anyMatch(chunk -> !chunk.batches().isEmpty())) {
                    return "the group " + each.getKey() + " still has members, and records left to read";
                }
                chunks.forEach((partition, chunk) -> unread.computeIfPresent(
                        partition,
                        (same, range) ->
                                chunk.next() < range.to() ? new BatchReader.Range(chunk.next(), range.to()) : null));
            }
        }
        return null;
    }
}
