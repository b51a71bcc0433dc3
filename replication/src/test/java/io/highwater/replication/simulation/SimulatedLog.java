package io.highwater.replication.simulation;

import io.highwater.replication.EpochEnd;
import io.highwater.replication.ReplicaLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;

/** One replica's log on a simulated disk. A power failure may remove records that are not flushed. */
final class SimulatedLog implements ReplicaLog {
    private final ArrayList<Entry> entries = new ArrayList<>();

    /** Start offset of each leader epoch; both ascend strictly. */
    private final TreeMap<Integer, Long> epochs = new TreeMap<>();

    /** Offsets of whole batches that cannot be read. Their entries stay, for the invariants. */
    private final TreeSet<Long> damaged = new TreeSet<>();

    /** First offset on disk. Records from here to {@link #logStartOffset} are deleted, but still on disk. */
    private long firstOffset;

    private long logStartOffset;

    /** All below it is flushed. */
    private long flushedTo;

    /** All below it was compared and is equal to the committed records; decreases when the log changes. */
    private long comparedTo;

    @Override
    public long logStartOffset() {
        return logStartOffset;
    }

    @Override
    public long logEndOffset() {
        return firstOffset + entries.size();
    }

    @Override
    public int latestEpoch() {
        return epochs.isEmpty() ? -1 : epochs.lastKey();
    }

    @Override
    public EpochEnd endOffsetFor(int epoch) {
        if (epoch == -1 || epochs.isEmpty() || epoch > epochs.lastKey()) {
            return EpochEnd.UNDEFINED;
        }
        Map.Entry<Integer, Long> next = epochs.higherEntry(epoch);
        if (next == null) {
            return new EpochEnd(epoch, logEndOffset());
        }
        Integer known = epochs.floorKey(epoch);
        return new EpochEnd(known == null ? epoch : known, next.getValue());
    }

    boolean isNew() {
        return logEndOffset() == 0;
    }

    Entry get(long offset) {
        return entries.get((int) (offset - firstOffset));
    }

    boolean has(long offset) {
        return offset >= logStartOffset && offset < logEndOffset();
    }

    List<Entry> read(long offset, long endOffset, int maxEntries) {
        int from = (int) (Math.max(offset, logStartOffset) - firstOffset);
        int to = (int) Math.min(endOffset - firstOffset, from + (long) maxEntries);
        return from >= to ? List.of() : List.copyOf(entries.subList(from, to));
    }

    /** Whole batches up to the end: at least one, then as many as fit into {@code maxEntries}. */
    List<Entry> readBatches(long offset, int maxEntries) {
        long endOffset = offset;
        for (long next = offset; next < logEndOffset() && (endOffset == offset || next < offset + maxEntries); next++) {
            endOffset = get(next).endsBatch() ? next + 1 : endOffset;
        }
        return read(offset, readableUpTo(offset, endOffset), Integer.MAX_VALUE);
    }

    /** From this offset to the end of its batch, damaged or not. */
    List<Entry> batchAt(long offset) {
        long last = offset;
        while (!get(last).endsBatch()) {
            last++;
        }
        return read(offset, last + 1, Integer.MAX_VALUE);
    }

    void damage(long offset) {
        LongStream.range(batchEndUpTo(offset), offset + batchAt(offset).size()).forEach(damaged::add);
    }

    void mend(long offset) {
        damaged.subSet(offset, offset + batchAt(offset).size()).clear();
    }

    boolean isDamaged(long offset) {
        return damaged.contains(offset);
    }

    /** -1 if none is. */
    long firstDamaged() {
        return damaged.isEmpty() ? -1 : damaged.first();
    }

    long endOfDamage(long offset) {
        return isDamaged(offset) ? endOfDamage(offset + 1) : offset;
    }

    /** Reads stop before damage. */
    long readableUpTo(long offset, long endOffset) {
        Long next = damaged.ceiling(offset);
        return next == null ? endOffset : Math.min(next, endOffset);
    }

    /**
     * The first offset at which it differs from {@code committed}. Deleted records count as equal.
     *
     * @param deletedBelow highest log start offset of a leader so far: a log that starts above it lacks records
     */
    long sameAs(List<Entry> committed, long deletedBelow) {
        if (logStartOffset > deletedBelow) {
            return deletedBelow;
        }
        comparedTo = Math.max(comparedTo, deletedBelow);
        while (comparedTo < committed.size() && has(comparedTo) && isSame(committed.get((int) comparedTo))) {
            comparedTo++;
        }
        return comparedTo;
    }

    private boolean isSame(Entry expected) {
        return expected.equals(Entry.DELETED) || expected.equals(get(comparedTo));
    }

    /** Everything from that offset on must be compared again. */
    void compareAgainFrom(long offset) {
        comparedTo = Math.min(comparedTo, offset);
    }

    void startEpoch(int epoch) {
        startEpoch(epoch, logEndOffset());
    }

    void append(Entry entry) {
        startEpoch(entry.leaderEpoch(), logEndOffset());
        entries.add(entry);
    }

    /** Removes everything from {@code wanted} on, including the whole batch that contains it. */
    void truncateTo(long wanted) {
        long offset = batchEndUpTo(wanted);
        if (offset <= logStartOffset) {
            restartAt(offset);
            return;
        }
        entries.subList((int) (offset - firstOffset), entries.size()).clear();
        epochs.values().removeIf(start -> start >= offset);
        damaged.tailSet(offset).clear();
        flushedTo = Math.min(flushedTo, offset);
        compareAgainFrom(offset);
    }

    private long batchEndUpTo(long wanted) {
        long offset = wanted;
        while (offset > logStartOffset && !get(offset - 1).endsBatch()) {
            offset--;
        }
        return offset;
    }

    void restartAt(long offset) {
        entries.clear();
        damaged.clear();
        epochs.clear();
        firstOffset = offset;
        logStartOffset = offset;
        flushedTo = offset;
        comparedTo = 0;
    }

    void raiseStart(long offset) {
        entries.subList(0, (int) (logStartOffset - firstOffset)).clear();
        damaged.headSet(offset).clear();
        firstOffset = logStartOffset;
        logStartOffset = offset;
        flushedTo = Math.max(flushedTo, offset);
        Integer covering = null;
        while (!epochs.isEmpty() && epochs.firstEntry().getValue() <= offset) {
            covering = epochs.pollFirstEntry().getKey();
        }
        if (covering != null) {
            epochs.put(covering, offset);
        }
    }

    /** The last log start offset was not checkpointed: the log begins where it did before. */
    void forgetStart() {
        logStartOffset = firstOffset;
    }

    long flushedTo() {
        return flushedTo;
    }

    void flushTo(long offset) {
        flushedTo = Math.max(flushedTo, offset);
    }

    void flush() {
        flushedTo = logEndOffset();
    }

    /** The power fails: some, all or none of the unflushed records are lost. */
    void loseUnflushed(Random random) {
        truncateTo(flushedTo + random.nextInt((int) (logEndOffset() - flushedTo) + 1));
    }

    void loseAllUnflushed() {
        truncateTo(flushedTo);
    }

    private void startEpoch(int epoch, long offset) {
        Map.Entry<Integer, Long> latest = epochs.lastEntry();
        if (latest != null && latest.getKey() == epoch && latest.getValue() <= offset) {
            return;
        }
        epochs.tailMap(epoch, true).clear();
        epochs.values().removeIf(start -> start >= offset);
        epochs.put(epoch, offset);
    }

    /** The records between two offsets as text for transcripts; made only when it is needed. */
    Object describe(long offset, long endOffset) {
        return new Range(this, offset, endOffset);
    }

    private record Range(SimulatedLog log, long offset, long endOffset) {
        @Override
        public String toString() {
            List<Entry> records = log.read(offset, endOffset, Integer.MAX_VALUE);
            if (records.isEmpty()) {
                return "nothing";
            }
            return records.size() <= 4
                    ? records + " at " + offset
                    : "[" + records.get(0) + " ... " + records.get(records.size() - 1) + "] at " + offset + ".."
                            + (offset + records.size() - 1);
        }
    }

    @Override
    public String toString() {
        return "[" + logStartOffset + ", " + logEndOffset() + ") " + entries;
    }
}
