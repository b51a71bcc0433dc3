package io.highwater.broker.replicas.fetcher;

import io.highwater.broker.partition.FetcherAction;
import io.netty.channel.EventLoop;
import io.vertx.core.Future;
import java.util.function.BiConsumer;

/**
 * Holds a fetcher's next request back until the records of the last response are synced, so that one request reports
 * them all. Otherwise each partition would leave the fetch session and return with a request of its own. Used on the
 * fetcher's event loop.
 */
final class SyncRound {
    /** For so long after records that need no sync, nothing is held back: their producers would wait for others. */
    static final long AFTER_PLAIN_RECORDS_MS = 1_000;

    private final EventLoop loop;
    private final BiConsumer<FollowedPartition, Future<FetcherAction>> handOver;
    private final Runnable onEnd;
    private final SyncGroup syncs = new SyncGroup();
    private long mayWaitFromMs = Long.MIN_VALUE;

    /**
     * @param handOver gets each partition at the end of its round, whether or not its sync has ended
     * @param onEnd called after a round that has held the fetcher back
     */
    SyncRound(EventLoop loop, BiConsumer<FollowedPartition, Future<FetcherAction>> handOver, Runnable onEnd) {
        this.loop = loop;
        this.handOver = handOver;
        this.onEnd = onEnd;
    }

    /** The partition has got records that it syncs. */
    void add(FollowedPartition followed, Future<FetcherAction> outcome) {
        syncs.add(followed, outcome);
    }

    /** A partition has got records that it does not sync. */
    void onPlainRecords(long nowMs) {
        mayWaitFromMs = nowMs + AFTER_PLAIN_RECORDS_MS;
    }

    /** All partitions of the response have been added. */
    void begin(long nowMs) {
        if (syncs.isEmpty() || nowMs < mayWaitFromMs) {
            syncs.handOver(handOver);
        } else {
            syncs.whenSynced(loop, this::end);
        }
    }

    /** Whether no request may be sent now. */
    boolean holdsBack() {
        return !syncs.isEmpty();
    }

    private void end() {
        syncs.handOver(handOver);
        onEnd.run();
    }
}
