package io.highwater.broker.disk;

import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** A disk whose syncs end when the test says so. */
public final class HeldSyncs implements DiskFaults {
    private final Semaphore begun = new Semaphore(0);
    private final Semaphore allowed = new Semaphore(0);
    private volatile @Nullable RuntimeException failure;

    @Override
    public void beforeSync() {
        begun.release();
        allowed.acquireUninterruptibly();
        RuntimeException thrown = failure;
        if (thrown != null) {
            throw thrown;
        }
    }

    /** Waits until so many more syncs have begun. */
    public void awaitBegun(int syncs) {
        begun.acquireUninterruptibly(syncs);
    }

    /** How many have begun beyond those that were awaited. */
    public int unexpected() {
        return begun.availablePermits();
    }

    public void allowOne() {
        allowed.release();
    }

    public void allowAll() {
        allowed.release(1_000_000);
    }

    public void failAll(RuntimeException cause) {
        failure = cause;
        allowAll();
    }
}
