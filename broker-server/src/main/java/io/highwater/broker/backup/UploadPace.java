package io.highwater.broker.backup;

import io.highwater.broker.backup.store.BackupStore;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.RateBucket;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/** Keeps an upload within its rate and its share of the heap, and ends it when its session has ended. For the worker. */
final class UploadPace {
    /** A byte that is only compared costs the disk a read, and the store nothing. */
    private static final int COMPARED_PER_UPLOADED = 4;

    private static final long BUFFER_BYTES = (ObjectWriter.UPLOADS + 1L) * BackupStore.OBJECT_BYTES;
    private static final long PIECE_BYTES = 200;

    /** Unused quota is kept for this long. */
    private static final double BURST_SECONDS = 1;

    private final LongSupplier bytesPerSecond;
    private final long maxHeapBytes;
    private final Session session;
    private final AtomicLong uploadedBytes;
    private final Clock clock;
    private final RateBucket quota;
    private long pieces;

    interface Session {
        void checkNotEnded() throws TryAgainException;
    }

    /** @param bytesPerSecond 0 for no limit */
    UploadPace(LongSupplier bytesPerSecond, long maxHeapBytes, Session session, AtomicLong uploadedBytes, Clock clock) {
        this.bytesPerSecond = bytesPerSecond;
        this.maxHeapBytes = maxHeapBytes;
        this.session = session;
        this.uploadedBytes = uploadedBytes;
        this.clock = clock;
        this.quota = RateBucket.empty((double) bytesPerSecond.getAsLong(), BURST_SECONDS, clock.nanos());
    }

    Clock clock() {
        return clock;
    }

    void checkNotEnded() throws TryAgainException {
        session.checkNotEnded();
    }

    void beforeUpload(int bytes) throws TryAgainException {
        use(bytes);
        uploadedBytes.addAndGet(bytes);
    }

    void afterComparison(int bytes) throws TryAgainException {
        use(bytes / COMPARED_PER_UPLOADED);
    }

    /** So many more are kept in memory. */
    void onPieces(int count) throws IOException {
        pieces += count;
        if (BUFFER_BYTES + pieces * PIECE_BYTES > maxHeapBytes) {
            throw new IOException("its heap is too small: a backup may take " + Phrases.size(maxHeapBytes)
                    + " of it, and needs more for its buffers and " + pieces + " or more pieces of logs");
        }
    }

    /** Whether the pieces take over half of the heap that they may have. */
    boolean hasManyPieces() {
        return 2 * pieces * PIECE_BYTES > maxHeapBytes - BUFFER_BYTES;
    }

    /** The first bytes of an array, for the store. Any thread. */
    InputStream paced(byte[] bytes, int length) {
        return new PausingStream(bytes, length, bytesPerSecond.getAsLong());
    }

    private void use(int bytes) throws TryAgainException {
        checkNotEnded();
        for (long rate;
                (rate = bytesPerSecond.getAsLong()) > 0 && !quota.tryTake(bytes, (double) rate, clock.nanos()); ) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
            checkNotEnded();
        }
    }
}
