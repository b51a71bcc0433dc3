package io.highwater.storage.segment;

import java.util.concurrent.atomic.AtomicInteger;

/** Counts the users of a segment's files: its owner and all readers. Any thread. */
final class Leases {
    private final AtomicInteger count = new AtomicInteger(1);

    /** Whether one of the leases is the owner's; set to false before the owner returns it. */
    private volatile boolean owned = true;

    /** Takes a lease; false if the last one was returned, after which there are no new ones. */
    boolean tryTake() {
        for (int held = count.get(); held > 0; held = count.get()) {
            if (count.compareAndSet(held, held + 1)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns a reader's lease.
     *
     * @return whether it was the last one, so that the files can be closed
     */
    boolean release() {
        int left = count.decrementAndGet();
        if (left < 0) {
            throw new IllegalStateException("a lease was returned twice");
        }
        return left == 0;
    }

    /** Returns the owner's lease if it is the last one; true also if an earlier call has done so. */
    boolean tryEnd() {
        return count.compareAndSet(1, 0) || count.get() == 0;
    }

    /** Returns the owner's lease; see {@link #release}. */
    boolean releaseAsOwner() {
        owned = false;
        return release();
    }

    /**
     * Whether only the owner has a lease at this moment. A reader that takes one later sees what was published before.
     */
    boolean hasNoReaders() {
        return count.get() == 1
                && owned; // in this order: after the owner has returned its lease, the last one is a reader's
    }

    /** Whether a reader has a lease, with or without the owner. */
    boolean hasReaders() {
        return count.get() > 0 && !hasNoReaders();
    }
}
