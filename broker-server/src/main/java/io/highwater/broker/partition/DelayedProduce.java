package io.highwater.broker.partition;

import io.highwater.broker.metrics.Metrics;
import io.highwater.scheduling.Clock;
import io.vertx.core.Promise;
import org.apache.kafka.common.protocol.Errors;

/** A write with acks=all, or with a {@link HeldAcknowledgement}, that is in the leader's log, and waits until it is committed. */
final class DelayedProduce extends AwaitedOffset {
    private final PartitionLock lock;
    private final Clock clock;
    private final AppendOutcome outcome;
    private final int leaderEpoch;
    private final Metrics metrics;
    private final long appendedNanos;
    private final long parkedAtMs;
    private final Promise<AppendOutcome> promise = Promise.promise();

    /** @param nowMs monotonic */
    DelayedProduce(
            PartitionLock lock, AppendOutcome outcome, int leaderEpoch, Metrics metrics, long nowMs, Clock clock) {
        this.clock = clock;
        super(outcome.nextOffset());
        this.lock = lock;
        this.appendedNanos = clock.nanos();
        this.outcome = outcome;
        this.leaderEpoch = leaderEpoch;
        this.metrics = metrics;
        this.parkedAtMs = nowMs;
        metrics.waits().produce().parked();
    }

    /** Offset of its first record. */
    long baseOffset() {
        return outcome.baseOffset();
    }

    /** When it began to wait, monotonic. */
    long parkedAtMs() {
        return parkedAtMs;
    }

    Promise<AppendOutcome> promise() {
        return promise;
    }

    @Override
    void complete(Errors error) {
        if (error == Errors.REQUEST_TIMED_OUT) {
            metrics.waits().produce().expired();
        } else {
            metrics.waits().produce().answered();
        }
        if (error == Errors.NONE) {
            metrics.replicas().committed(clock.nanos() - appendedNanos);
        }
        promise.complete(error == Errors.NONE ? outcome : unconfirmed(error));
    }

    private AppendOutcome unconfirmed(Errors error) {
        return new AppendOutcome.Unconfirmed(
                error,
                leaderEpoch,
                outcome.baseOffset(),
                outcome.nextOffset(),
                outcome.logAppendTimeMs(),
                outcome.logStartOffset());
    }

    @Override
    public void onPassed() {
        lock.expire(this);
    }
}
