package io.highwater.broker.partition;

import io.highwater.scheduling.Deadlines;
import org.apache.kafka.common.protocol.Errors;

/**
 * Watches a write with acks=1 that waits like one with acks=all, because its leader may be replaced. Answers it
 * before its commit if the reason to hold it ends.
 */
final class HeldAcknowledgement extends Deadlines.Deadline {
    /** As often as the broker's health is judged. */
    private static final long LOOK_EVERY_MS = 100;

    private final DelayedProduce write;
    private final PartitionLock lock;
    private final PartitionServices services;

    HeldAcknowledgement(DelayedProduce write, PartitionLock lock, PartitionServices services) {
        this.write = write;
        this.lock = lock;
        this.services = services;
    }

    void lookLater() {
        services.deadlines().set(this, LOOK_EVERY_MS);
    }

    @Override
    public void onPassed() {
        if (write.promise().future().isComplete()) {
            return;
        }
        // Does not wait for the partition's lock, which an append to a hung disk may hold.
        long nowMs = services.clock().monotonicMs();
        Boolean holds = lock.askUnless(() -> true, role -> role.asLeader().holdsAcknowledgements(nowMs));
        if (holds == null || holds) {
            lookLater();
        } else if (lock.withdraw(write)) {
            services.deadlines().cancel(write);
            write.complete(Errors.NONE);
        }
    }
}
