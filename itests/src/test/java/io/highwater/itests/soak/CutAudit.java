package io.highwater.itests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Clients;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Reads what a {@link CutWorkload} has written with {@code read_committed}, while it goes on. For one thread. */
final class CutAudit {
    private final SoakCluster cluster;
    private final Admin admin;
    private final CutWorkload workload;

    /** No cut so far was allowed to lose plain records. */
    private boolean isExact = true;

    private long lostRecords;

    CutAudit(SoakCluster cluster, Admin admin, CutWorkload workload) {
        this.cluster = cluster;
        this.admin = admin;
        this.workload = workload;
    }

    /** From now on, records and offsets may be missing if they are neither flushed nor of a transaction. */
    void allowLoss() {
        isExact = false;
    }

    /** Acknowledged records that the last check did not find. Of the compacted topic, those with a key of their own. */
    long lostRecords() {
        return lostRecords;
    }

    /** Before the group has a member again, whose commits would hide a loss. */
    void checkOffsets(Map<TopicPartition, Long> acknowledged) throws Exception {
        if (isExact) {
            Map<TopicPartition, OffsetAndMetadata> stored = admin.listConsumerGroupOffsets(GroupReader.GROUP)
                    .partitionsToOffsetAndMetadata()
                    .get();
            acknowledged.forEach((partition, offset) -> assertThat(stored)
                    .as("the group's offsets, of which %d was acknowledged", offset)
                    .hasEntrySatisfying(
                            partition, one -> assertThat(one.offset()).isGreaterThanOrEqualTo(offset)));
        }
    }

    /** @param event the job must commit this event or a later one */
    void checkRecords(long event) throws IOException {
        Set<Long> events = workload.feed.acknowledgedEvents();
        Set<String> keys = workload.feed.acknowledgedKeys();
        Map<String, PairWriter.Outcome> outcomes = Map.copyOf(workload.outcomes);
        PartitionEnds.awaitStable(admin);

        assertThat(lostEvents(events)).as("flushed records that are lost").isEmpty();
        assertThat(lostPairs(outcomes))
                .as("records of acknowledged commits that are lost")
                .isEmpty();
        List<String> lost = lostKeys(keys);
        lostRecords = lost.size();
        if (isExact) {
            assertThat(lost).as("acknowledged records that are lost").isEmpty();
        }
        checkMarkers();
        checkJob(event);
    }

    private List<String> lostEvents(Set<Long> acknowledged) {
        List<Long> found = values(EventFeed.EVENTS).stream().map(Long::valueOf).toList();
        assertThat(found).as("events").isSorted().doesNotHaveDuplicates();
        Set<Long> missing = new TreeSet<>(acknowledged);
        found.forEach(missing::remove);
        return missing.stream().map(number -> "event " + number).toList();
    }

    private List<String> lostKeys(Set<String> acknowledged) {
        Set<String> missing = new TreeSet<>(acknowledged);
        read(EventFeed.LATEST).forEach(one -> missing.remove(one.key()));
        return List.copyOf(missing);
    }

    private List<String> lostPairs(Map<String, PairWriter.Outcome> outcomes) {
        Map<String, Integer> found = new HashMap<>();
        values(PairWriter.TOPIC).forEach(transaction -> found.merge(transaction, 1, Integer::sum));
        assertThat(found.keySet())
                .as("transactions that are read, but were never committed")
                .filteredOn(one -> workload.outcomes.get(one) == PairWriter.Outcome.NEVER_COMMITTED)
                .isEmpty();
        List<String> lost = new ArrayList<>();
        outcomes.forEach((transaction, outcome) -> {
            int records = found.getOrDefault(transaction, 0);
            assertThat(records).as("records of %s", transaction).isLessThanOrEqualTo(2);
            if (outcome == PairWriter.Outcome.COMMITTED) {
                IntStream.range(records, 2).forEach(missing -> lost.add(transaction));
            } else if (outcome == PairWriter.Outcome.UNKNOWN) {
                assertThat(records).as("records of %s", transaction).isIn(0, 2);
            }
        });
        return lost;
    }

    /** A reader cannot see whose marker has committed a record, so this looks at the files. */
    private void checkMarkers() throws IOException {
        for (int partition = 0; partition < 2; partition++) {
            Path replica = SoakCluster.replica(cluster.node(1), PairWriter.TOPIC + "-" + partition);
            Map<Long, Set<String>> openByProducer = new HashMap<>();
            new StoredLog(replica).recordsBelow(Long.MAX_VALUE).forEach((offset, record) -> {
                Set<String> open = openByProducer.computeIfAbsent(record.producerId(), id -> new TreeSet<>());
                switch (record.value()) {
                    case "COMMIT" -> {
                        assertThat(open)
                                .as("transactions that the marker at offset %d of %s commits", offset, replica)
                                .hasSizeLessThanOrEqualTo(1);
                        open.clear();
                    }
                    case "ABORT" -> open.clear();
                    default -> open.add(record.value());
                }
            });
        }
    }

    private void checkJob(long event) {
        List<String> output = new ArrayList<>();
        Conditions.await("the Streams job commits").until(() -> {
            output.clear();
            output.addAll(values(CountingJob.OUTPUT));
            return output.stream().anyMatch(value -> CountingJob.eventOf(value) >= event);
        });
        assertThat(workload.job.deaths()).as("stream threads that have died").isEmpty();
        for (int number = 0; number < output.size(); number++) {
            assertThat(output.get(number)).as("output of the job").isEqualTo(CountingJob.exactValue(number));
        }
        assertThat(values(CountingJob.CHANGELOG))
                .as("the changelog")
                .allMatch(value -> value.equals(CountingJob.exactValue(CountingJob.eventOf(value))));
    }

    private List<String> values(String topic) {
        return read(topic).stream().map(ConsumerRecord::value).toList();
    }

    private List<ConsumerRecord<String, String>> read(String topic) {
        return Clients.readAll(
                cluster.servers(), topic, CutWorkload.clientSettings("isolation.level", "read_committed"));
    }
}
