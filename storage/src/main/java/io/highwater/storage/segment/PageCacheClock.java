package io.highwater.storage.segment;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Tells whether pages that were in memory at some moment may be taken to be there still. They age with time, and with
 * the bytes that the broker has written and loaded since, because those push them out. Any thread. Hot.
 */
public final class PageCacheClock {
    /** Pages count as cached for so long on an idle broker. */
    public static final long LIFE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** So about 240 MiB end their life at once. A smaller page cache can lose pages that still count as cached. */
    static final long NANOS_PER_BYTE = 4;

    private final LongSupplier nanos;
    private final AtomicLong bytes = new AtomicLong();

    /** @param nanos a monotonic clock */
    public PageCacheClock(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** In nanoseconds, from any origin. */
    public long now() {
        return nanos.getAsLong() + NANOS_PER_BYTE * bytes.get();
    }

    /** Whether pages that were in memory at an earlier {@link #now} still count as cached. */
    boolean isRecent(long then) {
        return now() - then < LIFE_NANOS;
    }

    /** So many bytes have entered the page cache. */
    void onCached(int sizeBytes) {
        bytes.addAndGet(sizeBytes);
    }
}
