package io.highwater.itests.lifecycle;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * The model of one partition's log: the records that it must contain, and the range of its log start. For one thread.
 */
final class ExpectedLog {
    /** More transactions than are ever open in one log. Their markers can be far behind their records. */
    private static final int MAX_OPEN_TRANSACTIONS = 8;

    private final TopicPartition name;
    private final NavigableMap<Long, SentRecord> acknowledged = new TreeMap<>();

    /** All records that the log may contain, by id. A record without an acknowledgement may be missing. */
    private final Map<String, SentRecord> sent = new HashMap<>();

    /** Largest size of all records without an acknowledgement. */
    private long uncertainBytes;

    /** Lowest possible log start. */
    private long earliestStart;

    /** {@link #earliestStart} at the last clean shutdown: after a kill the log may begin there again. */
    private long storedStart;

    /** Highest possible log start: nothing behind it was deleted. */
    private long latestStart;

    /** Compaction may have reached the records below this offset. */
    private long compactedEnd;

    /** For each key, the offset of its newest visible record below {@link #compactedEnd}. */
    private final Map<String, Long> newest = new HashMap<>();

    private boolean tombstonesExpire;
    private boolean hasTransactions;
    private long firstRecordOffset;

    /** Whether an offset may have no record for consumers. */
    private boolean hasGaps;

    ExpectedLog(TopicPartition name) {
        this.name = name;
    }

    TopicPartition name() {
        return name;
    }

    long end() {
        return acknowledged.isEmpty() ? 0 : acknowledged.lastKey() + 1;
    }

    long latestStart() {
        return latestStart;
    }

    boolean hasTransactions() {
        return hasTransactions;
    }

    /** The offset behind so many percent of the acknowledged records. */
    long offsetAt(int percent) {
        return acknowledged.keySet().stream()
                .skip((long) acknowledged.size() * percent / 100)
                .findFirst()
                .orElse(end());
    }

    /** The last stable offset reaches this offset once the markers of all ended transactions are written. */
    long stableEnd() {
        return firstOpenOffset(0).orElse(end());
    }

    private Optional<Long> firstOpenOffset(long from) {
        return acknowledged.tailMap(from).entrySet().stream()
                .filter(entry -> entry.getValue().isInOpenTransaction())
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /**
     * The position that a consumer must reach. Compaction can remove all batches right before an open transaction;
     * then nothing moves a consumer up to the last stable offset.
     */
    long reachableEnd(long lastStableOffset) {
        if (firstOpenOffset(0).isEmpty()) {
            return lastStableOffset;
        }
        return acknowledged.headMap(lastStableOffset, false).descendingMap().entrySet().stream()
                .filter(entry -> !mayBeCompacted(entry.getKey(), entry.getValue()))
                .mapToLong(entry -> entry.getKey() + 1)
                .findFirst()
                .orElse(0);
    }

    /** Above 0 only in an aged log, whose first batch is far wider than any that a client can write. */
    long firstRecordOffset() {
        return firstRecordOffset;
    }

    /** The log holds only this record, the last of very many. */
    void onAged(long offset, SentRecord last) {
        firstRecordOffset = offset;
        onSent(last);
        onAcknowledged(offset, last);
        hasGaps = true;
    }

    void onSent(SentRecord one) {
        sent.put(one.id(), one);
        hasTransactions |= one.transaction() != null;
        hasGaps |= hasTransactions;
        uncertainBytes += one.maxBytes();
    }

    void onAcknowledged(long offset, SentRecord one) {
        SentRecord there = acknowledged.putIfAbsent(offset, one);
        if (there != null && !there.equals(one)) {
            throw new AssertionError(
                    "%s: %s and %s were both acknowledged at offset %d".formatted(name, there.id(), one.id(), offset));
        }
        if (!one.mayRepeat()) {
            uncertainBytes -= one.maxBytes();
        }
    }

    /** A DeleteRecords request was sent. */
    void onDeletionAsked(long offset) {
        latestStart = Math.max(latestStart, offset);
    }

    /**
     * The DeleteRecords request has succeeded. The records may only be readable again if a broker is killed before it
     * has checkpointed its log start.
     */
    void onDeleted(long offset) {
        earliestStart = Math.max(earliestStart, offset);
    }

    void onCleanShutdown() {
        storedStart = earliestStart;
    }

    void onKill() {
        earliestStart = storedStart;
    }

    /** An open transaction has written to a deleted log of this name, so this one may get its marker. */
    void onForeignMarker() {
        hasTransactions = true;
        hasGaps = true;
    }

    /** Compaction may have run, over all records so far. */
    void onCompaction(boolean removesTombstones) {
        hasGaps = true;
        tombstonesExpire |= removesTombstones;
        compactedEnd = end();
        acknowledged.forEach((offset, one) -> {
            if (one.isVisible()) {
                newest.put(one.key(), offset);
            }
        });
    }

    /** True also for an offset that no acknowledgement has named. */
    boolean mayBeCompacted(long offset) {
        SentRecord one = acknowledged.get(offset);
        return one == null || mayBeCompacted(offset, one);
    }

    private boolean mayBeCompacted(long offset, SentRecord one) {
        if (offset >= compactedEnd || one.isInOpenTransaction()) {
            return false;
        }
        // A record that may repeat can be overwritten by a copy that the model does not know.
        return !one.isVisible()
                || one.mayRepeat()
                || isOverwritten(offset, one)
                || (one.isTombstone() && tombstonesExpire);
    }

    private boolean isOverwritten(long offset, SentRecord one) {
        return offset < newest.getOrDefault(one.key(), offset);
    }

    /** Retention by time may have run: all records before the first one that is not expired may be deleted. */
    void onTimeRetention(long expiredBeforeMs) {
        long firstToStay = acknowledged.tailMap(latestStart).entrySet().stream()
                .filter(entry -> entry.getValue().timestampMs() >= expiredBeforeMs)
                .filter(entry -> !mayBeCompacted(entry.getKey(), entry.getValue()))
                .mapToLong(Map.Entry::getKey)
                .findFirst()
                .orElse(end());
        latestStart = Math.max(latestStart, firstToStay);
    }

    /** Retention by size may have run: at least this number of bytes is kept. */
    void onSizeRetention(long bytes) {
        long left = uncertainBytes + (hasTransactions ? MAX_OPEN_TRANSACTIONS * SentRecord.MARKERS_BYTES : 0);
        long start = end();
        for (Map.Entry<Long, SentRecord> entry : acknowledged.descendingMap().entrySet()) {
            if (left >= bytes) {
                break;
            }
            left += entry.getValue().maxBytes();
            start = entry.getKey();
        }
        if (left >= bytes) {
            latestStart = Math.max(latestStart, start);
        }
    }

    /**
     * Compares the log with the model. Records that were read must be there from now on, even without an
     * acknowledgement.
     *
     * @return the offsets of records that were read although the tombstone of their key was gone. That is right only
     *     if compaction removed both during the read, so a second read must not return them
     * @throws AssertionError with the first difference
     */
    Set<Long> check(ReadLog read, Coverage coverage) {
        checkStart(read);
        checkEnd(read);
        return checkRecords(read, coverage);
    }

    /** As {@link #check}, for a restored copy. There, the open transactions are aborted. */
    Set<Long> checkRestored(ReadLog read) {
        checkStart(read);
        if (read.end() < end()) {
            throw new AssertionError("%s: %d..%d was restored, but records were acknowledged up to %d"
                    .formatted(name, read.start(), read.end(), end()));
        }
        return checkRecords(read, new Coverage());
    }

    private Set<Long> checkRecords(ReadLog read, Coverage coverage) {
        Map<String, Long> seen = new HashMap<>();
        long next = read.start();
        for (ConsumerRecord<String, byte[]> one : read.records()) {
            if (hasGaps ? one.offset() < next : one.offset() != next) {
                throw new AssertionError("%s: offset %d follows %d".formatted(name, one.offset(), next - 1));
            }
            checkRecord(one, seen);
            next = one.offset() + 1;
        }
        return checkMissing(read, coverage);
    }

    private void checkStart(ReadLog read) {
        // Records without an acknowledgement may be deleted with the acknowledged ones before them.
        Long firstToStay = acknowledged.ceilingKey(latestStart);
        long latest =
                firstToStay != null ? firstToStay : uncertainBytes > 0 || hasTransactions ? read.end() : latestStart;
        if (read.start() < earliestStart || read.start() > latest) {
            throw new AssertionError("%s begins at %d, not between %d and %d; it ends at %d, expected is %d"
                    .formatted(name, read.start(), earliestStart, latest, read.end(), end()));
        }
        latestStart = Math.max(latestStart, read.start());
    }

    private void checkEnd(ReadLog read) {
        if (read.end() < stableEnd()) {
            throw new AssertionError("%s: %d..%d was read, but records were acknowledged up to %d"
                    .formatted(name, read.start(), read.end(), stableEnd()));
        }
        long open = firstOpenOffset(latestStart).orElse(Long.MAX_VALUE);
        if (read.end() > open) {
            throw new AssertionError("%s: the last stable offset is %d, but a transaction is open at %d"
                    .formatted(name, read.end(), open));
        }
    }

    private void checkRecord(ConsumerRecord<String, byte[]> one, Map<String, Long> seen) {
        String id = SentRecord.idOf(one);
        SentRecord expected = acknowledged.get(one.offset());
        SentRecord found = expected != null ? expected : sent.get(id);
        if (found == null || !found.id().equals(id)) {
            throw new AssertionError("%s has %s at offset %d, not %s"
                    .formatted(name, id, one.offset(), expected == null ? "nothing" : expected.id()));
        }
        if (!found.hasContentOf(one)) {
            throw new AssertionError("%s: %s at offset %d is damaged".formatted(name, id, one.offset()));
        }
        if (!found.isVisible()) {
            throw new AssertionError("%s: %s was read at offset %d, but belongs to %s"
                    .formatted(name, id, one.offset(), found.transaction()));
        }
        Long before = seen.put(id, one.offset());
        if (before != null && !found.mayRepeat()) {
            throw new AssertionError("%s has %s twice, at %d and %d".formatted(name, id, before, one.offset()));
        }
        if (expected == null) {
            acknowledged.put(one.offset(), found);
        }
    }

    private Set<Long> checkMissing(ReadLog read, Coverage coverage) {
        Set<Long> offsets = read.records().stream().map(ConsumerRecord::offset).collect(Collectors.toSet());
        Set<String> deletedKeys = new HashSet<>();
        acknowledged.subMap(read.start(), read.position()).forEach((offset, one) -> {
            if (!one.isVisible() || offsets.contains(offset)) {
                return;
            }
            if (!mayBeCompacted(offset, one)) {
                throw new AssertionError("%s: %d..%d was read without %s, which was acknowledged at %d"
                        .formatted(name, read.start(), read.end(), one, offset));
            }
            coverage.add(Coverage.Event.RECORD_COMPACTED);
            if (one.isTombstone() && !isOverwritten(offset, one)) {
                coverage.add(Coverage.Event.TOMBSTONE_EXPIRED);
                deletedKeys.add(one.key());
            }
        });
        return read.records().stream()
                .filter(one -> deletedKeys.contains(one.key()) && one.offset() < newest.getOrDefault(one.key(), 0L))
                .map(ConsumerRecord::offset)
                .collect(Collectors.toSet());
    }
}
