package io.highwater.cli.verify;

import io.highwater.broker.boot.Reason;
import io.highwater.storage.codec.CodecUnavailableException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Record;

/**
 * Reads the replicas of one partition side by side. Records with the same offset must be equal. Without compaction, no replica may lack one; with it, {@link KeyTable} decides.
 */
final class ReplicaComparison {
    private final List<ReplicaSource> replicas;
    private final boolean compacted;
    private final KeyTable keys;
    private final Differences differences = new Differences();

    ReplicaComparison(List<ReplicaSource> replicas, boolean compacted, int maxKeys) {
        this.replicas = replicas;
        this.compacted = compacted;
        this.keys = new KeyTable(replicas, maxKeys);
    }

    /** Ends where a replica cannot be read. */
    List<VerifyFinding> run(TopicPartition partition) {
        List<VerifyFinding> findings = new ArrayList<>();
        try {
            long endOffset = pass(true);
            while (keys.endPass(endOffset, differences)) {
                endOffset = pass(false);
            }
        } catch (ReplicaCursor.DamagedException e) {
            findings.add(
                    new VerifyFinding(VerifyFinding.Kind.DAMAGED, partition.toString(), e.offset, -1, Reason.of(e)));
        } catch (IOException | KafkaException | CodecUnavailableException e) {
            findings.add(VerifyFinding.unchecked(partition, e));
        }
        differences.finding(partition).ifPresent(findings::add);
        return findings;
    }

    /** Returns the offset up to which all replicas were read. */
    private long pass(boolean isFirst) throws IOException {
        List<ReplicaCursor> cursors = new ArrayList<>();
        try {
            for (ReplicaSource replica : replicas) {
                cursors.add(new ReplicaCursor(
                        replica,
                        compacted ? IsolationLevel.READ_COMMITTED : IsolationLevel.READ_UNCOMMITTED,
                        replica.localStartOffset()));
            }
            long endOffset =
                    cursors.stream().mapToLong(ReplicaCursor::endOffset).min().orElseThrow();
            while (true) {
                ReplicaCursor lowest = Collections.min(cursors, Comparator.comparingLong(ReplicaCursor::offset));
                if (lowest.offset() >= endOffset) {
                    return endOffset;
                }
                if (isFirst) {
                    compare(lowest, cursors);
                }
                advance(cursors, lowest.offset());
            }
        } finally {
            cursors.forEach(ReplicaCursor::close);
        }
    }

    private void compare(ReplicaCursor lowest, List<ReplicaCursor> cursors) {
        long offset = lowest.offset();
        for (ReplicaCursor other : cursors) {
            boolean lacks = other.offset() != offset;
            if (lacks ? !compacted && offset >= other.startOffset() : !areEqual(lowest.record(), other.record())) {
                differences.add(
                        offset,
                        () -> "broker " + other.brokerId()
                                + (lacks ? " lacks the record of" : " has another record than") + " broker "
                                + lowest.brokerId());
                return;
            }
        }
    }

    private void advance(List<ReplicaCursor> cursors, long offset) throws IOException {
        for (int i = 0; i < cursors.size(); i++) {
            ReplicaCursor cursor = cursors.get(i);
            if (cursor.offset() == offset) {
                if (compacted && cursors.size() > 1) {
                    keys.put(i, cursor.record());
                }
                cursor.advance();
            }
        }
    }

    private static boolean areEqual(Record one, Record other) {
        return one.timestamp() == other.timestamp()
                && Objects.equals(one.key(), other.key())
                && Objects.equals(one.value(), other.value())
                && Arrays.equals(one.headers(), other.headers());
    }
}
