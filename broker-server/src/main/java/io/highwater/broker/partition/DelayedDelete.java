package io.highwater.broker.partition;

import io.highwater.broker.metrics.WaitMetrics;
import io.vertx.core.Promise;
import org.apache.kafka.common.protocol.Errors;

/** A DeleteRecords request that waits until the followers have deleted the records, too. */
final class DelayedDelete extends AwaitedOffset {
    private final PartitionLock lock;
    private final WaitMetrics metrics;
    private final Promise<DeleteRecordsOutcome> promise;

    /** @param promise completed with the result */
    DelayedDelete(PartitionLock lock, WaitMetrics metrics, long beforeOffset, Promise<DeleteRecordsOutcome> promise) {
        super(beforeOffset);
        this.lock = lock;
        this.metrics = metrics;
        this.promise = promise;
        metrics.deleteRecords().parked();
    }

    @Override
    void complete(Errors error) {
        metrics.deleteRecords().answered();
        promise.complete(
                error == Errors.NONE
                        ? new DeleteRecordsOutcome(
                                Errors.NONE, lock.ask(role -> role.asLeader().lowWatermark()))
                        : DeleteRecordsOutcome.refused(error));
    }

    @Override
    public void onPassed() {
        lock.expire(this);
    }
}
