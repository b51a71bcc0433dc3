package io.highwater.benchmark.network;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** When each record of a trial was sent, answered and read. Times are milliseconds of one clock. Any thread. */
final class RecordTimes {
    /** A client flows while it is at most so far behind. */
    static final long FRESH_MS = 1500;

    private static final long NEVER = Long.MAX_VALUE;

    enum Writer {
        /** With {@code request.timeout.ms=3000}. */
        QUICK,
        DEFAULT,
        ACKS_ONE
    }

    private static final class Entry {
        final int id;
        final Writer writer;
        final int partition;
        final long sentMs;
        long answeredMs = NEVER;
        long readMs = NEVER;
        boolean isAcknowledged;

        Entry(int id, Writer writer, int partition, long sentMs) {
            this.id = id;
            this.writer = writer;
            this.partition = partition;
            this.sentMs = sentMs;
        }
    }

    private final int partitions;
    private final List<Entry> entries = new ArrayList<>();

    /** For each writer and partition, when the newest record that the reader has was sent. */
    private final long[] newestReadMs;

    RecordTimes(int partitions) {
        this.partitions = partitions;
        newestReadMs = new long[Writer.values().length * partitions];
        Arrays.fill(newestReadMs, Long.MIN_VALUE);
    }

    /** Returns the id of the record. */
    synchronized int onSent(Writer writer, int partition, long nowMs) {
        entries.add(new Entry(entries.size(), writer, partition, nowMs));
        return entries.size() - 1;
    }

    synchronized void onAnswered(int id, boolean isAcknowledged, long nowMs) {
        entries.get(id).answeredMs = nowMs;
        entries.get(id).isAcknowledged = isAcknowledged;
    }

    @SuppressWarnings("EnumOrdinal")
    synchronized void onRead(int id, long nowMs) {
        Entry entry = entries.get(id);
        entry.readMs = Math.min(entry.readMs, nowMs);
        int slot = entry.writer.ordinal() * partitions + entry.partition;
        newestReadMs[slot] = Math.max(newestReadMs[slot], entry.sentMs);
    }

    /** Whether fresh records of each writer reach the reader through each partition. A deposed leader only answers. */
    synchronized boolean flows(long nowMs) {
        return Arrays.stream(newestReadMs).allMatch(sentMs -> sentMs >= nowMs - FRESH_MS);
    }

    synchronized boolean isAllAnswered() {
        return entries.stream().allMatch(entry -> entry.answeredMs != NEVER);
    }

    /** Until the answer, also if that is an error. */
    synchronized long longestWaitMs(Writer writer, long sinceMs, long nowMs) {
        return answeredSince(sinceMs)
                .filter(entry -> entry.writer == writer)
                .mapToLong(entry -> Math.min(entry.answeredMs, nowMs) - entry.sentMs)
                .reduce(0, Math::max);
    }

    /** From the acknowledgement of a record with acks=all until the reader has it, or else until now. */
    synchronized long longestDelayMs(long sinceMs, long nowMs) {
        return answeredSince(sinceMs)
                .filter(entry -> entry.isAcknowledged && entry.writer != Writer.ACKS_ONE)
                .mapToLong(entry -> Math.min(entry.readMs, nowMs) - entry.answeredMs)
                .reduce(0, Math::max);
    }

    /** The acknowledged records that are not stored. A fault can also take those from just before it. */
    synchronized long lost(Writer writer, long sinceMs, Set<Integer> storedIds) {
        return answeredSince(sinceMs - FRESH_MS)
                .filter(entry -> entry.writer == writer && entry.isAcknowledged && !storedIds.contains(entry.id))
                .count();
    }

    synchronized long failed() {
        return entries.stream()
                .filter(entry -> entry.answeredMs != NEVER && !entry.isAcknowledged)
                .count();
    }

    private Stream<Entry> answeredSince(long sinceMs) {
        return entries.stream().filter(entry -> entry.answeredMs >= sinceMs);
    }
}
