package io.highwater.broker.replicas.fetcher;

import io.highwater.broker.partition.FollowerSide;
import io.highwater.broker.partition.Partition;
import io.highwater.replication.FetchPosition;
import io.highwater.scheduling.Backoff;
import io.vertx.core.Future;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The state of one partition in its fetcher: its position, the position that the leader knows, and whether it has to
 * wait. Used on the fetcher's event loop.
 */
final class FollowedPartition {
    /** See {@link #missFetch}. So much longer can a transaction's write take if its leader is a Kafka broker. */
    private static final int WATCHED_WAIT_MS = 20;

    private final Partition partition;

    private final FollowerSide side;
    private final Consumer<FollowedPartition> onChange;
    private final Runnable watcher = this::changed;

    /** Whether {@link #onChange} has been called since the last {@link #updatePosition}. */
    private final AtomicBoolean hasChanged = new AtomicBoolean();

    private @Nullable FetchPosition position;
    private @Nullable FetchPosition sentPosition;

    /**
     * How many syncs, truncations, questions for the leader's offsets and waits for {@link WaitingCopies} have not ended.
     * Until all have, the partition is not fetched.
     */
    private int pendingWork;

    /** How many fetches have gone without it since it became busy. */
    private int missedFetches;

    /** Whether the leader has committed records that are not here yet. Also true before the first response. */
    private boolean lagging = true;

    private long retryAtMs;
    private int failures;
    private Errors lastError = Errors.NONE;
    private boolean removed;

    private Future<?> diskWork = Future.succeededFuture();

    /** @param onChange called on any thread when its position changes, or it gets a reason to wait */
    FollowedPartition(Partition partition, Consumer<FollowedPartition> onChange) {
        this.partition = partition;
        this.side = partition.followerSide();
        this.onChange = onChange;
    }

    /** The partition was added to its fetcher. */
    void onAdded() {
        side.watch(watcher);
        changed();
    }

    private void changed() {
        if (hasChanged.compareAndSet(false, true)) {
            onChange.accept(this);
        }
    }

    Partition partition() {
        return partition;
    }

    Uuid topicId() {
        return partition.topicId();
    }

    int index() {
        return partition.topicPartition().partition();
    }

    /** Reads the current position. Returns whether to fetch from {@code leaderId}, now or later. */
    boolean updatePosition(int leaderId) {
        hasChanged.set(false);
        FetchPosition now = side.next();
        position = now == null || now.leaderId() != leaderId ? null : now;
        return position != null;
    }

    /** The position at the last {@link #updatePosition}. */
    FetchPosition position() {
        return Objects.requireNonNull(position);
    }

    /** The position in the last request, which the response is about; null before the first one. */
    @Nullable
    FetchPosition sentPosition() {
        return sentPosition;
    }

    void setSentPosition(FetchPosition now) {
        sentPosition = now;
    }

    /** The leader has sent its high watermark. */
    void updateLag(long leaderHighWatermark) {
        lagging = leaderHighWatermark > partition.logEndOffset();
        if (lagging) {
            changed();
        }
    }

    boolean isLagging() {
        return lagging;
    }

    boolean isPaused() {
        return side.isPaused();
    }

    boolean isBusy() {
        return pendingWork > 0;
    }

    /** As {@link #beginWork}, if the fetcher's long poll is ended after the work. */
    void beginWatchedWork() {
        beginWork();
        missedFetches = WATCHED_WAIT_MS;
    }

    /** {@link #endWork} must follow. */
    void beginWork() {
        pendingWork++;
        missedFetches = 0;
        changed();
    }

    /**
     * A fetch goes without this busy partition; returns how many ms it may wait. Kafka lets no request be called
     * back, so the partition would stand still for the rest of a long poll. The time grows, so that a slow disk costs few fetches.
     */
    int missFetch() {
        return ++missedFetches;
    }

    /** The latest append, flush or truncation that a disk worker has taken. */
    Future<?> diskWork() {
        return diskWork;
    }

    void setDiskWork(Future<?> work) {
        diskWork = work;
    }

    void endWork() {
        pendingWork--;
    }

    /** Ends a series of failures. */
    void succeeded() {
        failures = 0;
        retryAtMs = 0;
        lastError = Errors.NONE;
    }

    /**
     * Waits before the next attempt, longer after each failure.
     *
     * @return whether to log this: it is the first error of its kind
     */
    boolean failed(Errors error, long nowMs, Backoff backoff) {
        retryAtMs = nowMs + backoff.pauseMs(failures++);
        changed();
        boolean news = error != lastError;
        lastError = error;
        return news;
    }

    /** When to fetch again (monotonic time). */
    long retryAtMs() {
        return retryAtMs;
    }

    /** The partition was removed from its fetcher; late responses are ignored. */
    void onRemoved() {
        removed = true;
        side.unwatch(watcher);
    }

    boolean isRemoved() {
        return removed;
    }

    @Override
    public String toString() {
        return partition.topicPartition() + " from " + partition.logEndOffset();
    }
}
