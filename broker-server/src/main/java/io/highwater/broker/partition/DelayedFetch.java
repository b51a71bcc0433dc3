package io.highwater.broker.partition;

import io.highwater.scheduling.Deadlines;
import io.highwater.storage.log.AvailableBytes;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A fetch that has found too few bytes. It waits until its partitions have more, one of them changes its role, or its
 * time is over. Then it calls its owner once, which reads again. One thread calls {@link #watch} and then {@link
 * #park}; any thread can wake it.
 */
public final class DelayedFetch extends Deadlines.Deadline {
    /**
     * How long a new high watermark waits for records in the same response. Otherwise a busy partition would need twice
     * as many fetches. That also holds for a light load, with a few records each tenth of a second.
     */
    private static final long WATERMARK_WAIT_MS = 100;

    /** The same if consumers may read from followers, and so wait for it. Producers linger for 5 ms by default. */
    private static final long AWAITED_WATERMARK_WAIT_MS = 20;

    private final int minBytes;
    private final Deadlines deadlines;
    private final OnReady onReady;
    private final Watched[] watched;
    private final AtomicBoolean done = new AtomicBoolean();
    private final AtomicBoolean shortened = new AtomicBoolean();

    /** The sum of all partitions, so that news of one cost the same however many there are. */
    private final AtomicLong availableBytes = new AtomicLong();

    private int count;
    private long watermarkWaitMs = WATERMARK_WAIT_MS;

    /** Goes on with the fetch. */
    @FunctionalInterface
    public interface OnReady {
        /**
         * The fetch must read again.
         *
         * @param expired whether its time is over
         */
        void onReady(boolean expired);
    }

    /**
     * A fetch of at most {@code partitions} partitions.
     *
     * @param minBytes fewer are not worth a response
     * @param onReady called once, on any thread, without locks; must be quick
     */
    public DelayedFetch(int partitions, int minBytes, Deadlines deadlines, OnReady onReady) {
        this.minBytes = minBytes;
        this.deadlines = deadlines;
        this.onReady = onReady;
        this.watched = new Watched[partitions];
    }

    /** Counts the bytes that {@code partition} has from {@code fetchOffset} on, at most {@code maxBytes}. */
    public void watch(Partition partition, long fetchOffset, Isolation isolation, int maxBytes) {
        watch(partition, partition.role(), fetchOffset, isolation, maxBytes, Long.MAX_VALUE);
    }

    /**
     * The same for a follower that knows {@code knownHighWatermark}. A higher one is sent very soon, if the follower
     * has the records below it.
     *
     * @param role of the partition before the read; any other ends the wait
     */
    public void watch(
            Partition partition,
            RoleView role,
            long fetchOffset,
            Isolation isolation,
            int maxBytes,
            long knownHighWatermark) {
        watched[count++] = new Watched(partition, role, fetchOffset, isolation, maxBytes, knownHighWatermark);
    }

    /** Before {@link #park}: consumers may read from this follower. */
    public void hurryWatermarks() {
        watermarkWaitMs = AWAITED_WATERMARK_WAIT_MS;
    }

    /** Starts to wait. May call its owner before it returns, if there are enough bytes now. */
    public void park(long maxWaitMs) {
        watermarkWaitMs = Math.min(watermarkWaitMs, maxWaitMs);
        deadlines.set(this, maxWaitMs);
        for (int i = 0; i < count; i++) {
            watched[i].partition.delayedFetches().add(watched[i]);
        }
        // Records and roles that came after the read, and before this fetch was added, have not woken it.
        for (int i = 0; i < count && !done.get(); i++) {
            if (watched[i].hasNewRole()) {
                wake();
            }
            watched[i].check();
        }
        if (done.get()) {
            // The thread that has answered it may have removed it before it was added to all partitions.
            unlink();
        }
    }

    /** Ends the wait, if it has not ended yet. Any thread, after {@link #park}. */
    public void wake() {
        answer(false);
    }

    /** Whether it has found no records. One that has some waits for more, so that its batches get no smaller. */
    public boolean isIdle() {
        return availableBytes.get() == 0;
    }

    @Override
    public void onPassed() {
        answer(!shortened.get());
    }

    private void answerIfEnough(Watched changed) {
        if (availableBytes.get() >= minBytes) {
            answer(false);
        } else if (changed.hasNewWatermark() && !shortened.getAndSet(true)) {
            deadlines.cancel(this);
            deadlines.set(this, watermarkWaitMs);
        }
    }

    private void answer(boolean expired) {
        if (done.compareAndSet(false, true)) {
            deadlines.cancel(this);
            unlink();
            onReady.onReady(expired);
        }
    }

    private void unlink() {
        for (int i = 0; i < count; i++) {
            watched[i].partition.delayedFetches().remove(watched[i]);
        }
    }

    /** One of its partitions. */
    private final class Watched extends DelayedFetches.Watcher {
        private final Partition partition;
        private final RoleView role;
        private final long fetchOffset;
        private final Isolation isolation;
        private final int maxBytes;
        private final long knownHighWatermark;
        private final @Nullable AvailableBytes counter;
        private final AtomicBoolean awaitsReader = new AtomicBoolean();
        private volatile int countedBytes;

        Watched(
                Partition partition,
                RoleView role,
                long fetchOffset,
                Isolation isolation,
                int maxBytes,
                long knownHighWatermark) {
            this.partition = partition;
            this.role = role;
            this.fetchOffset = fetchOffset;
            this.isolation = isolation;
            this.maxBytes = maxBytes;
            this.knownHighWatermark = knownHighWatermark;
            this.counter = minBytes <= 1 ? null : partition.log().availableFrom(fetchOffset);
        }

        boolean hasNewRole() {
            return partition.role().differsInLeader(role);
        }

        boolean hasNewWatermark() {
            return knownHighWatermark < Math.min(partition.highWatermark(), fetchOffset);
        }

        @Override
        void check() {
            check(false);
        }

        private void check(boolean mayWait) {
            if (!done.get()) {
                int bytes = partition.reads().availableBytes(fetchOffset, isolation, maxBytes, counter, mayWait);
                count(bytes == AvailableBytes.COLD ? 1 : bytes);
                if (bytes == AvailableBytes.COLD && !awaitsReader.getAndSet(true)) {
                    partition.onReader(Executors.callable(this::checkCold)).onFailure(refused -> wake());
                }
                answerIfEnough(this);
            }
        }

        private void checkCold() {
            awaitsReader.set(false);
            check(true);
        }

        @Override
        void wake() {
            answer(false);
        }

        /** The count never falls, because of two threads the one with the older measurement may store it last. */
        private void count(int bytes) {
            if (bytes > countedBytes) {
                synchronized (this) {
                    int more = Math.max(0, bytes - countedBytes);
                    availableBytes.addAndGet(more);
                    countedBytes += more;
                }
            }
        }
    }
}
