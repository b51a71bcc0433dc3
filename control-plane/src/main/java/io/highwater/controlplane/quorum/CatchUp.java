package io.highwater.controlplane.quorum;

import io.highwater.controlplane.QuorumState;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a follower of the metadata log has caught up with a leader. Its own high watermark does not tell,
 * because it is never above the end of its own log. Any thread.
 */
final class CatchUp {
    private final long fetchTimeoutMs;
    private volatile @Nullable Contact contact;

    /** The last two high watermarks, because the newer one may be about to be applied. Guarded by this. */
    private final NavigableMap<Long, Long> nanosByHighWatermark = new TreeMap<>();

    /**
     * Responses of one leader without a long pause between them.
     *
     * @param firstHighWatermark not the latest one, which a busy follower is always a little behind
     */
    private record Contact(int leaderId, long firstHighWatermark, long lastNanos) {}

    CatchUp(long fetchTimeoutMs) {
        this.fetchTimeoutMs = fetchTimeoutMs;
    }

    /** A leader has answered a fetch. Its high watermark is negative until a majority follows it. One thread. */
    void onFetched(int leaderId, long highWatermark, long nowNanos) {
        onHighWatermark(highWatermark, nowNanos);
        Contact before = contact;
        if (highWatermark < 0) {
            contact = null;
        } else if (before != null && before.leaderId == leaderId && isRecent(before, nowNanos)) {
            contact = new Contact(leaderId, before.firstHighWatermark, nowNanos);
        } else {
            contact = new Contact(leaderId, highWatermark, nowNanos);
        }
    }

    /** The leader, which may be this node, has this high watermark now; negative if it has none. */
    synchronized void onHighWatermark(long highWatermark, long nowNanos) {
        if (highWatermark >= 0) {
            nanosByHighWatermark.put(highWatermark, nowNanos);
        }
        if (nanosByHighWatermark.size() > 2) {
            nanosByHighWatermark.pollFirstEntry();
        }
    }

    /** Since a leader last had no committed record after this offset; {@link Long#MAX_VALUE} if that is not known. */
    synchronized long msSinceUpToDate(long appliedOffset, long nowNanos) {
        Map.Entry<Long, Long> reached = nanosByHighWatermark.floorEntry(appliedOffset + 1);
        return reached == null
                ? Long.MAX_VALUE
                : Math.max(0, TimeUnit.NANOSECONDS.toMillis(nowNanos - reached.getValue()));
    }

    /** Why the follower has not caught up; null if it has. */
    @Nullable
    String whyBehind(long appliedOffset, long nowNanos) {
        Contact last = contact;
        if (last == null || !isRecent(last, nowNanos)) {
            return "no leader of the quorum answers it; a majority of the controllers must run and reach each other";
        }
        return appliedOffset + 1 >= last.firstHighWatermark
                ? null
                : "it has read the metadata log to offset " + appliedOffset + " of " + (last.firstHighWatermark - 1);
    }

    /** The leader that has answered within the fetch timeout, or {@link QuorumState#NONE}. */
    int recentLeader(long nowNanos) {
        Contact last = contact;
        return last != null && isRecent(last, nowNanos) ? last.leaderId : QuorumState.NONE;
    }

    private boolean isRecent(Contact last, long nowNanos) {
        return nowNanos - last.lastNanos < TimeUnit.MILLISECONDS.toNanos(fetchTimeoutMs);
    }
}
