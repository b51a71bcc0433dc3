package io.highwater.broker.replicas.recovery.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.partition.FetchOutcome;
import io.highwater.broker.partition.FetchSpec;
import io.highwater.broker.partition.Isolation;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.recovery.sweep.Workload.Entry;
import io.highwater.storage.producer.TransactionMarker;
import io.highwater.storage.segment.AbortedTxn;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/** A consumer with read_committed that compares what it gets with what the producers know. For one read of the log. */
final class CommittedReader {
    private static final int FETCH_BYTES = 700;

    private final SimulatedCluster cluster;
    private final Workload workload;
    private final boolean isCompacted;
    private final NavigableMap<Long, Entry> read = new TreeMap<>();
    private long position;
    private String stoppedBy = "";

    CommittedReader(SimulatedCluster cluster, Workload workload, LogKind kind) {
        this.cluster = cluster;
        this.workload = workload;
        this.isCompacted = kind == LogKind.COMPACTED;
    }

    /** The read may stop at an error. Up to there, nothing is skipped, and no aborted record shows. */
    void assertRightSoFar() throws IOException {
        Partition leader = cluster.leader();
        position = Math.max(leader.logStartOffset(), workload.deletedBelow());
        while (fetch(leader)) {
            cluster.settle();
        }
        compare(workload.committed().subMap(workload.deletedBelow(), position));
    }

    void assertAllIsRead() throws IOException {
        assertRightSoFar();
        assertThat(position)
                .as("where the reader stops%s; %s", stoppedBy, cluster)
                .isGreaterThan(workload.committed().lastKey());
    }

    private boolean fetch(Partition leader) throws IOException {
        FetchOutcome outcome = leader.fetch(
                new FetchSpec(position, FETCH_BYTES, true, -1, -1, Isolation.LAST_STABLE_OFFSET, true, null));
        long before = position;
        stoppedBy = " with " + outcome.error();
        try {
            if (outcome.isRemote()) {
                consume(
                        cluster.store.read(leader, position),
                        cluster.store.aborted(leader, position, leader.log().localStartOffset()));
            } else if (outcome.error() == Errors.NONE) {
                consume(SimulatedPeers.take(outcome), outcome.aborted());
            }
        } catch (KafkaException e) {
            stoppedBy = " with " + e;
        }
        return position > before;
    }

    /** As Kafka's consumer: a transaction is skipped from its first offset to its producer's next abort marker. */
    private void consume(MemoryRecords records, List<AbortedTxn> aborted) {
        PriorityQueue<AbortedTxn> coming = new PriorityQueue<>(Comparator.comparingLong(AbortedTxn::firstOffset));
        coming.addAll(aborted);
        Set<Long> skipped = new HashSet<>();
        for (RecordBatch batch : records.batches()) {
            batch.ensureValid();
            while (!coming.isEmpty() && coming.peek().firstOffset() <= batch.lastOffset()) {
                skipped.add(coming.remove().producerId());
            }
            if (TransactionMarker.isAbort(batch)) {
                skipped.remove(batch.producerId());
            } else if (!batch.isControlBatch() && !(batch.isTransactional() && skipped.contains(batch.producerId()))) {
                for (Record record : batch) {
                    if (record.offset() >= position) {
                        read.put(record.offset(), Entry.of(record));
                    }
                }
            }
            position = Math.max(position, batch.nextOffset());
        }
    }

    /** No checksum covers an offset, so in a compacted log a record may have moved within a gap: only the order counts there. */
    private void compare(SortedMap<Long, Entry> expected) {
        if (!isCompacted) {
            if (!read.equals(expected)) {
                throw new AssertionError("the offsets " + differing(expected, read) + " are skipped, and "
                        + differing(read, expected) + " must not be read; " + cluster);
            }
            return;
        }
        Iterator<Entry> written = workload.committed().values().iterator();
        for (Entry entry : read.values()) {
            boolean isFound = false;
            while (!isFound && written.hasNext()) {
                isFound = written.next().equals(entry);
            }
            assertThat(isFound)
                    .as("%s is committed and in order; %s", entry, cluster)
                    .isTrue();
        }
        Map<String, Long> newest = new HashMap<>();
        workload.committed().forEach((offset, entry) -> newest.put(entry.key(), offset));
        Map<String, String> table = new HashMap<>();
        read.values().forEach(entry -> table.put(entry.key(), entry.value()));
        expected.forEach((offset, entry) -> {
            if (offset.equals(newest.get(entry.key())) && !Objects.equals(table.get(entry.key()), entry.value())) {
                throw new AssertionError("the key of " + entry + " at offset " + offset + " has the value "
                        + table.get(entry.key()) + "; " + cluster);
            }
        });
    }

    private static List<Long> differing(Map<Long, Entry> some, Map<Long, Entry> others) {
        return some.keySet().stream()
                .filter(offset -> !some.get(offset).equals(others.get(offset)))
                .toList();
    }
}
