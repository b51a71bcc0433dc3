package io.highwater.itests.backup;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.ProcessCluster;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * What a cluster has of {@link Tellers} and {@link BalanceJob}, as consumers with {@code read_committed} see it.
 *
 * @param state the newest record of each key in the changelog
 * @param offsets of the application's group
 */
record Books(
        List<Row> transfers,
        List<Row> repartitioned,
        List<Row> balances,
        Map<String, Row> state,
        Map<TopicPartition, Long> offsets) {

    /** No client may write meanwhile. */
    static Books of(ProcessCluster cluster) throws ExecutionException, InterruptedException {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        cluster.admin()
                .listConsumerGroupOffsets(BalanceJob.GROUP)
                .partitionsToOffsetAndMetadata()
                .get()
                .forEach((partition, committed) -> offsets.put(partition, committed.offset()));
        return new Books(
                read(cluster, Tellers.TOPIC),
                read(cluster, BalanceJob.REPARTITION),
                read(cluster, BalanceJob.OUTPUT),
                read(cluster, BalanceJob.CHANGELOG).stream().collect(toMap(Row::key, row -> row, (old, next) -> next)),
                offsets);
    }

    /** Each transfer is whole or absent, and the application has done exactly what its offsets say. */
    void assertConsistent() {
        assertThat(transfers.stream().map(Row::entry).collect(groupingBy(Entry::transfer)).values().stream()
                        .filter(sides -> sides.size() != 2
                                || sides.get(0).amount() + sides.get(1).amount() != 0))
                .as("transfers that are not whole")
                .isEmpty();
        List<Entry> consumed =
                transfers.stream().filter(this::isConsumed).map(Row::entry).toList();
        List<Entry> passedOn = Stream.concat(repartitioned.stream().filter(row -> !isConsumed(row)), balances.stream())
                .map(Row::entry)
                .toList();
        assertThat(missing(consumed, passedOn))
                .as("entries that the application has consumed and lost; offsets: %s", offsets)
                .isEmpty();
        assertThat(missing(passedOn, consumed))
                .as("entries that the application has passed on but not consumed; offsets: %s", offsets)
                .isEmpty();
        assertThat(passedOn.size()).as("entries passed on, with duplicates").isEqualTo(consumed.size());
        assertBalances();
    }

    /** Offsets and timestamps too. */
    void assertHas(List<Row> committed) {
        assertThat(missing(committed, transfers))
                .as("committed entries that are missing")
                .isEmpty();
    }

    void assertHasNoneOf(Set<String> aborted) {
        assertThat(transfers.stream().filter(row -> aborted.contains(row.key())))
                .as("aborted entries that are read")
                .isEmpty();
    }

    private void assertBalances() {
        Map<String, Long> sums = new HashMap<>();
        Map<String, String> newest = new HashMap<>();
        for (Row row : balances) {
            long sum = sums.merge(row.key(), (long) row.entry().amount(), Long::sum);
            assertThat(BalanceJob.balanceOf(row.value())).as("%s", row).isEqualTo(sum);
            newest.put(row.key(), row.value());
        }
        assertThat(state.values().stream().collect(toMap(Row::key, Row::value)))
                .as("the changelog")
                .isEqualTo(newest);
    }

    private boolean isConsumed(Row row) {
        return row.offset() < offsets.getOrDefault(row.partition(), 0L);
    }

    private static <T> Set<T> missing(Collection<T> expected, Collection<T> found) {
        Set<T> all = new HashSet<>(found);
        return expected.stream().filter(one -> !all.contains(one)).collect(toSet());
    }

    private static List<Row> read(ProcessCluster cluster, String topic) {
        return Clients.readCommitted(cluster.servers(), topic).stream()
                .map(Row::of)
                .sorted(Comparator.comparing((Row row) -> row.partition().partition())
                        .thenComparing(Row::offset))
                .toList();
    }
}
