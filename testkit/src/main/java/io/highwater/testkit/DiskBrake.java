package io.highwater.testkit;

import io.highwater.broker.disk.DiskFaults;
import io.highwater.broker.metrics.watch.ThreadActivity;
import io.highwater.scheduling.Clock;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Makes the threads of a broker wait where they would wait for its disks. Any thread. */
final class DiskBrake implements DiskFaults {
    private final CountDownLatch released = new CountDownLatch(1);
    private final long endNanos = Clock.SYSTEM.nanos() + TestBroker.LONGEST_PAUSE.toNanos();
    private final long writeNanos;
    private final long syncNanos;

    DiskBrake(Duration eachWrite, Duration eachSync) {
        this.writeNanos = eachWrite.toNanos();
        this.syncNanos = eachSync.toNanos();
    }

    @Override
    public void beforeWrite() {
        await(writeNanos);
    }

    @Override
    public void beforeSync() {
        await(syncNanos);
    }

    void release() {
        released.countDown();
    }

    private void await(long nanos) {
        ThreadActivity.waitsOnPurpose(true);
        try {
            var unused = released.await(Math.min(nanos, endNanos - Clock.SYSTEM.nanos()), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            ThreadActivity.waitsOnPurpose(false);
        }
    }
}
