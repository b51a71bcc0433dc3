package io.highwater.broker.backup;

import java.io.ByteArrayInputStream;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Gives the store an object in slices, with pauses. Otherwise its thread would keep a core for milliseconds, while an
 * event loop waits for that core.
 */
final class PausingStream extends ByteArrayInputStream {
    private static final int SLICE_BYTES = 256 << 10;

    /** The stream is so many times as fast as the backup, because a store may read it twice. */
    private static final int SPEED_FACTOR = 4;

    private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final long pauseNanos;

    /** @param bytesPerSecond the rate of the backup; 0 for no pauses */
    PausingStream(byte[] bytes, int length, long bytesPerSecond) {
        super(bytes, 0, length);
        long sliceNanos = bytesPerSecond == 0 ? 0 : TimeUnit.SECONDS.toNanos(SLICE_BYTES) / bytesPerSecond;
        pauseNanos = Math.min(MAX_PAUSE_NANOS, sliceNanos / SPEED_FACTOR);
    }

    @Override
    public synchronized int read(byte[] into, int offset, int length) {
        int slice = pos / SLICE_BYTES;
        int read = super.read(into, offset, length);
        LockSupport.parkNanos((pos / SLICE_BYTES - slice) * pauseNanos);
        return read;
    }
}
