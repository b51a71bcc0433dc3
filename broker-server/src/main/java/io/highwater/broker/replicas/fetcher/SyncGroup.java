package io.highwater.broker.replicas.fetcher;

import io.highwater.broker.partition.FetcherAction;
import io.netty.channel.EventLoop;
import io.vertx.core.Future;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * The partitions that sync the records of one response. They return to the fetcher together, so that one request reports
 * them all. Used on the fetcher's event loop.
 */
final class SyncGroup {
    /** After this, the others go on without the partitions that still wait. */
    static final long MAX_WAIT_MS = 100;

    private final Map<FollowedPartition, Future<FetcherAction>> syncs = new LinkedHashMap<>();

    void add(FollowedPartition followed, Future<FetcherAction> outcome) {
        followed.setDiskWork(outcome);
        syncs.put(followed, outcome);
    }

    boolean isEmpty() {
        return syncs.isEmpty();
    }

    /** Runs the task once, on the loop, when all syncs have ended or the time is over. */
    void whenSynced(EventLoop loop, Runnable task) {
        ScheduledFuture<?> timer = loop.schedule(task, MAX_WAIT_MS, TimeUnit.MILLISECONDS);
        Future.join(List.copyOf(syncs.values()))
                .onComplete(all -> loop.execute(() -> {
                    if (timer.cancel(false)) {
                        task.run();
                    }
                }));
    }

    /** Gives up all partitions, whether or not their syncs have ended. */
    void handOver(BiConsumer<FollowedPartition, Future<FetcherAction>> next) {
        syncs.forEach(next);
        syncs.clear();
    }
}
