package io.highwater.tiering.access;

import java.util.function.LongSupplier;

/** A limit of bytes per second. Work begins while there is no debt, so a single piece may be of any size. Any thread. */
public final class ByteQuota {
    /** Unused quota is kept for this long. */
    private static final double BURST_SECONDS = 1;

    private final LongSupplier bytesPerSecond;
    private final LongSupplier nanos;
    private double debtBytes;
    private long updatedNanos;

    /** @param nanos a monotonic clock */
    public ByteQuota(LongSupplier bytesPerSecond, LongSupplier nanos) {
        this.bytesPerSecond = bytesPerSecond;
        this.nanos = nanos;
        this.updatedNanos = nanos.getAsLong();
    }

    /** Uses the bytes, unless earlier ones have not been paid off yet. */
    public synchronized boolean tryUse(long bytes) {
        long now = nanos.getAsLong();
        double rate = (double) bytesPerSecond.getAsLong();
        debtBytes = Math.max(-rate * BURST_SECONDS, debtBytes - rate * ((double) (now - updatedNanos) / 1e9));
        updatedNanos = now;
        if (debtBytes > 0) {
            return false;
        }
        use(bytes);
        return true;
    }

    /** Counts bytes whose size was not known before. */
    public synchronized void use(long bytes) {
        debtBytes += (double) bytes;
    }
}
