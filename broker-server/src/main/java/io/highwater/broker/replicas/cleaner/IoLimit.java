package io.highwater.broker.replicas.cleaner;

import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;

/** Shares {@code log.cleaner.io.max.bytes.per.second} among the cleaner threads. */
final class IoLimit {
    private final DoubleSupplier bytesPerSecond;

    /** Bytes that were taken and that the limit does not allow yet. Guarded by this. */
    private double owedBytes;

    /** When {@link #owedBytes} was right. Guarded by this. */
    private long paidAtNanos;

    /** @param bytesPerSecond the limit, which may change */
    IoLimit(DoubleSupplier bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
    }

    /** How long to wait before asking again; 0 if bytes may be taken now. */
    synchronized long waitMs(long nowNanos) {
        double rate = Math.max(1, bytesPerSecond.getAsDouble());
        double seconds = (nowNanos - paidAtNanos) / (double) TimeUnit.SECONDS.toNanos(1);
        owedBytes = Math.max(0, owedBytes - seconds * rate);
        paidAtNanos = nowNanos;
        return owedBytes == 0 ? 0 : 1 + (long) (owedBytes / rate * TimeUnit.SECONDS.toMillis(1));
    }

    /** Takes the bytes, however many. */
    synchronized void take(int bytes) {
        owedBytes += bytes;
    }
}
