package io.highwater.broker.partition;

import org.jspecify.annotations.Nullable;

/**
 * The fetches that wait for more records of one partition. Has its own lock, and calls nothing while it holds that.
 * Without waiting fetches, {@link #onProgress} is one volatile read.
 */
final class DelayedFetches {
    private static final Watcher[] NONE = {};

    private volatile int size;
    private @Nullable Watcher first;

    /** One fetch's interest in the partition. Its links are guarded by the list. */
    abstract static class Watcher {
        private @Nullable Watcher previous;
        private @Nullable Watcher next;
        private boolean linked;

        /** The partition may have changed. */
        abstract void check();

        /** Its role has changed. */
        abstract void wake();
    }

    void add(Watcher watcher) {
        synchronized (this) {
            watcher.next = first;
            if (first != null) {
                first.previous = watcher;
            }
            first = watcher;
            watcher.linked = true;
            size++;
        }
    }

    void remove(Watcher watcher) {
        synchronized (this) {
            if (!watcher.linked) {
                return;
            }
            watcher.linked = false;
            if (watcher.previous == null) {
                first = watcher.next;
            } else {
                watcher.previous.next = watcher.next;
            }
            if (watcher.next != null) {
                watcher.next.previous = watcher.previous;
            }
            watcher.next = null;
            watcher.previous = null;
            size--;
        }
    }

    /**
     * The partition has more records or a higher watermark: wakes the fetches that have enough bytes now. Must be
     * called without the partition's lock.
     */
    void onProgress() {
        if (size > 0) {
            for (Watcher watcher : all()) {
                watcher.check();
            }
        }
    }

    /** The role of the partition has changed: wakes all fetches. Must be called without the partition's lock. */
    void wakeAll() {
        for (Watcher watcher : all()) {
            watcher.wake();
        }
    }

    int size() {
        return size;
    }

    private Watcher[] all() {
        synchronized (this) {
            if (size == 0) {
                return NONE;
            }
            Watcher[] all = new Watcher[size];
            int at = 0;
            for (Watcher watcher = first; watcher != null; watcher = watcher.next) {
                all[at++] = watcher;
            }
            return all;
        }
    }
}
