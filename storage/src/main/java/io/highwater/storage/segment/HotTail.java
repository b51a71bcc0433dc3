package io.highwater.storage.segment;

import org.jspecify.annotations.Nullable;

/**
 * Knows which part at the end of a segment was written just now, and is therefore in memory. Two marks follow the
 * appends, and expire by the {@link PageCacheClock}. Each append stays hot for at least half of that clock's life, or
 * of {@link #BYTES}. Written by the segment's owner, read by any thread. Hot.
 */
final class HotTail {
    /** Largest part that counts as hot. */
    static final int BYTES = 16 << 20;

    /** What a consumer usually fetches at once. With more, a catch-up of many small logs would count as near their ends. */
    private static final int NEAR_BYTES = 1 << 20;

    private final PageCacheClock clock;

    private volatile @Nullable Mark older;
    private volatile @Nullable Mark newer;

    /** Two more marks, which never expire: see {@link #isNear}. */
    private volatile long nearOffset = Long.MAX_VALUE;

    private long nextNearOffset = Long.MAX_VALUE;
    private int nextNearPosition = -NEAR_BYTES;

    /**
     * Where an append began.
     *
     * @param slot the number of entries that the offset index had before it
     * @param writtenAt by the clock
     */
    record Mark(long offset, int position, int slot, long writtenAt) {}

    HotTail(PageCacheClock clock) {
        this.clock = clock;
    }

    /** Called after an append that began at this offset, position and slot of the offset index. */
    void appended(long offset, int position, int slot, int sizeBytes) {
        clock.onCached(sizeBytes);
        long now = clock.now();
        Mark last = newer;
        if (last == null
                || position - last.position >= BYTES / 2
                || now - last.writtenAt >= PageCacheClock.LIFE_NANOS / 2) {
            older = last;
            newer = new Mark(offset, position, slot, now);
        }
        if (position - NEAR_BYTES >= nextNearPosition) {
            nearOffset = Math.min(offset, nextNearOffset);
            nextNearOffset = offset;
            nextNearPosition = position;
        }
    }

    /** Called after a truncation: nothing is hot until the next append. */
    void truncated() {
        older = null;
        newer = null;
        nearOffset = Long.MAX_VALUE;
        nextNearOffset = Long.MAX_VALUE;
        nextNearPosition = -NEAR_BYTES;
    }

    /** Whether an offset is among the last one to two {@link #NEAR_BYTES} that were appended, however long ago. */
    boolean isNear(long offset) {
        return offset >= nearOffset;
    }

    /** A mark at or before an offset; null unless everything from there on is hot. */
    @Nullable
    Mark beforeOffset(long offset) {
        Mark last = newer;
        Mark mark = last != null && offset < last.offset ? older : last;
        return mark != null && offset >= mark.offset && clock.isRecent(mark.writtenAt) ? mark : null;
    }

    /** The same for a position. */
    @Nullable
    Mark beforePosition(long position) {
        Mark last = newer;
        Mark mark = last != null && position < last.position ? older : last;
        return mark != null && position >= mark.position && clock.isRecent(mark.writtenAt) ? mark : null;
    }
}
