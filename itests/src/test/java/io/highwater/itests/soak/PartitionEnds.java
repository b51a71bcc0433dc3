package io.highwater.itests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/** Asks for the ends of all partitions of a {@link CutWorkload}, those of the state topics too. */
final class PartitionEnds {
    private static final List<TopicPartition> ALL = List.of(
            new TopicPartition(CutWorkload.TRANSACTIONS, 0),
            new TopicPartition(CutWorkload.OFFSETS, 0),
            new TopicPartition(EventFeed.EVENTS, 0),
            new TopicPartition(EventFeed.LATEST, 0),
            new TopicPartition(CountingJob.OUTPUT, 0),
            new TopicPartition(CountingJob.CHANGELOG, 0),
            new TopicPartition(PairWriter.TOPIC, 0),
            new TopicPartition(PairWriter.TOPIC, 1));

    private PartitionEnds() {}

    static Map<TopicPartition, Long> highWatermarks(Admin admin) {
        return ask(admin, IsolationLevel.READ_UNCOMMITTED);
    }

    /** Waits until every transaction that has written so far has ended. */
    static void awaitStable(Admin admin) {
        Map<TopicPartition, Long> ends = highWatermarks(admin);
        Conditions.await("read_committed reaches the end")
                .untilAsserted(() -> ask(admin, IsolationLevel.READ_COMMITTED)
                        .forEach((partition, stable) -> assertThat(stable)
                                .as("last stable offset of %s", partition)
                                .isGreaterThanOrEqualTo(ends.get(partition))));
    }

    private static Map<TopicPartition, Long> ask(Admin admin, IsolationLevel level) {
        Map<TopicPartition, OffsetSpec> latest =
                ALL.stream().collect(Collectors.toMap(partition -> partition, partition -> OffsetSpec.latest()));
        return Conditions.await("all partitions have a leader")
                .ignoreExceptions()
                .until(
                        () -> admin.listOffsets(latest, new ListOffsetsOptions(level))
                                .all()
                                .get(),
                        ends -> true)
                .entrySet()
                .stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, end -> end.getValue().offset()));
    }
}
