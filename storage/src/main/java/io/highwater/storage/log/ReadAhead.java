package io.highwater.storage.log;

import io.highwater.storage.segment.CachedRange;
import io.highwater.storage.segment.LogSlice;
import io.highwater.storage.segment.PageCacheClock;
import io.highwater.storage.segment.SegmentLease;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Lets fast readers of old records do without workers. While one response is sent, a worker looks whether the next few are
 * in memory, and leaves a {@link CachedRange} here. It loads no batches: those of a catch-up of many partitions would be
 * evicted again before their turn. Any thread. Hot.
 */
public final class ReadAhead {
    /** Further readers at other offsets of the log use workers. */
    static final int MAX_RANGES = 4;

    /** A read is planned with a range only for so long. It thus has half of the range's life left to begin. */
    private static final long PLANNED_NANOS = PageCacheClock.LIFE_NANOS / 2;

    private static final long RENEWED_NANOS = PLANNED_NANOS / 2;
    private static final long NEVER = Long.MIN_VALUE;

    private final LogState state;
    private final PageCacheClock clock;

    /** Replaced under this object's lock. */
    private volatile List<Found> ranges = List.of();

    // By the clock. Threads that race for them cause at most a needless look.
    private volatile long lastReadAt = NEVER;

    /** When a look began that has not ended, or has found nothing. */
    private volatile long pausedAt = NEVER;

    private record Found(CachedRange range, int truncations) {}

    ReadAhead(LogState state, PageCacheClock clock) {
        this.state = state;
        this.clock = clock;
    }

    /**
     * Whether a fetch needs no worker, although its offset is not hot. One whose batches are due for a check does.
     *
     * @param committedOnly whether it asks for {@link LogView#abortedTransactions}, whose index is not looked at
     */
    public boolean covers(long fetchOffset, int maxBytes, boolean committedOnly) {
        return rangeFor(fetchOffset, maxBytes, PLANNED_NANOS) != null
                && !state.checks.watcher().isCheckDue()
                && !(committedOnly && state.segments.mayHaveAbortedFrom(fetchOffset));
    }

    /**
     * A fetch has got a slice, with this limit for the log.
     *
     * @return work for a thread that may wait for the disk, whose result means nothing; null if there is none
     */
    public @Nullable Callable<?> after(LogSlice slice, int maxBytes) {
        long fetchOffset = slice.fetchOffset();
        if (slice.isEmpty()
                || slice.sizeBytes() < maxBytes // it ends at the end of its segment, or of its response
                || maxBytes <= 0
                || maxBytes > CachedRange.MAX_READ_BYTES
                || state.reader.isHot(fetchOffset)) {
            return null;
        }
        long now = clock.now();
        boolean isFast = isWithin(lastReadAt, now, PLANNED_NANOS);
        lastReadAt = now;
        if (!isFast || isWithin(pausedAt, now, PLANNED_NANOS)) {
            return null;
        }
        CachedRange used = rangeFor(fetchOffset, maxBytes, RENEWED_NANOS);
        if (used != null ? !used.endsWith(slice) : others(fetchOffset, now).size() >= MAX_RANGES) {
            return null;
        }
        pausedAt = now;
        return () -> look(fetchOffset, maxBytes);
    }

    /** For a read that has leased this segment. Null unless it may use a range. */
    @Nullable
    CachedRange rangeIn(SegmentLease segment, long fetchOffset, int maxBytes) {
        CachedRange range = rangeFor(fetchOffset, maxBytes, PageCacheClock.LIFE_NANOS);
        return range != null && range.isOf(segment.condition()) ? range : null;
    }

    private @Nullable CachedRange rangeFor(long fetchOffset, int maxBytes, long maxAgeNanos) {
        for (Found found : ranges) {
            if (found.range.covers(fetchOffset, maxBytes)
                    && isWithin(found.range.foundAt(), clock.now(), maxAgeNanos)
                    && found.truncations == state.truncationVersion()
                    && state.damage.isEmpty()
                    && found.range.isOf(state.segments.conditionAt(fetchOffset))) {
                return found.range;
            }
        }
        return null;
    }

    private boolean look(long fetchOffset, int maxBytes) throws IOException {
        Found found = LogView.inOneState(state, view -> {
            int truncations = state.truncationVersion();
            SegmentLease segment = state.whyUnusable() == null ? view.segmentAt(fetchOffset) : null;
            CachedRange range = segment == null
                            || !state.damage.isEmpty()
                            || !segment.condition().isOpen()
                    ? null
                    : segment.findCached(fetchOffset, maxBytes);
            return range == null ? null : new Found(range, truncations);
        });
        if (found == null) {
            return false;
        }
        synchronized (this) {
            List<Found> kept = others(fetchOffset, clock.now());
            kept.add(0, found);
            ranges = List.copyOf(kept.subList(0, Math.min(kept.size(), MAX_RANGES)));
        }
        pausedAt = NEVER;
        return true;
    }

    /** The ranges that readers at other offsets may still use. */
    private List<Found> others(long fetchOffset, long now) {
        List<Found> kept = new ArrayList<>(ranges);
        kept.removeIf(
                found -> found.range.covers(fetchOffset, 0) || !isWithin(found.range.foundAt(), now, PLANNED_NANOS));
        return kept;
    }

    private static boolean isWithin(long then, long now, long nanos) {
        return then != NEVER && now - then < nanos;
    }
}
