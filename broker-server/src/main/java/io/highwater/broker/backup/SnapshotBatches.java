package io.highwater.broker.backup;

import io.highwater.broker.backup.store.Extent;
import io.highwater.storage.segment.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/** Reads checked batches of snapshots, from the disk or from tiered storage. For the worker. */
final class SnapshotBatches {
    private static final int READ_BYTES = 512 << 10;
    private static final long MAX_REMOTE_WAIT_MS = 60_000;

    /** A batch begins with its offset, length, epoch, format and checksum. */
    private static final int IDENTITY_BYTES = 21;

    private final ByteBuffer buffer = ByteBuffer.allocateDirect(READ_BYTES);
    private final UploadPace pace;

    SnapshotBatches(UploadPace pace) {
        this.pace = pace;
    }

    /** The next batches whose last offsets are in [from, to); empty if there are none. Valid until the next call. */
    ByteBuffer read(LeaderSnapshot log, long from, long to) throws IOException {
        if (from >= to) {
            return ByteBuffer.allocate(0);
        }
        pace.checkNotEnded();
        long localStart = log.records().localStartOffset();
        try {
            ByteBuffer remote = from < localStart ? readRemote(log, from, to) : null;
            return remote == null ? log.records().read(Math.max(from, localStart), to, buffer) : remote;
        } catch (TryAgainException e) {
            throw e;
        } catch (IOException | KafkaException e) {
            throw new TryAgainException(
                    "cannot read " + log.replica().topicPartition() + ": " + BackupSession.reasonOf(e));
        }
    }

    /** The offset behind the last of some batches. */
    static long endOffsetOf(ByteBuffer batches) {
        return BatchHeader.lastOffset(batches, positionOfLast(batches)) + 1;
    }

    /** What a piece that ends with these batches has as its {@code lastHeaderCrc}. */
    static int lastHeaderCrcOf(ByteBuffer batches) {
        return Extent.checksum(batches.slice(positionOfLast(batches), IDENTITY_BYTES));
    }

    private static int positionOfLast(ByteBuffer batches) {
        int last = 0;
        for (int at = 0; at < batches.limit(); at += BatchHeader.sizeInBytes(batches, at)) {
            last = at;
        }
        return last;
    }

    /** Null if all remote records from that offset on have been deleted. */
    private @Nullable ByteBuffer readRemote(LeaderSnapshot log, long from, long to) throws IOException {
        long deadlineMs = pace.clock().monotonicMs() + MAX_REMOTE_WAIT_MS;
        long localStart = log.records().localStartOffset();
        for (long offset = log.skipDeleted(from); offset < localStart; offset = log.skipDeleted(offset)) {
            if (log.replica().isGone() || pace.clock().monotonicMs() > deadlineMs) {
                throw new IOException("the tiered store has not delivered offset " + offset);
            }
            try {
                // The original must complete, to return its memory.
                CompletableFuture<Optional<MemoryRecords>> copy = log.replica()
                        .remote()
                        .copy(offset, READ_BYTES, localStart)
                        .copy();
                Optional<MemoryRecords> read = pace.clock()
                        .completeOnTimeout(copy, Optional.empty(), 1_000)
                        .join();
                if (read.isPresent() && read.get().sizeInBytes() > 0) {
                    return below(to, read.get().buffer());
                }
            } catch (CompletionException e) {
                if (log.skipDeleted(offset) == offset) {
                    throw new IOException(Errors.maybeUnwrapException(e).getMessage(), e);
                }
            }
            pace.checkNotEnded();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
        return null;
    }

    private static ByteBuffer below(long offset, ByteBuffer batches) {
        int size = 0;
        while (size < batches.limit() && BatchHeader.lastOffset(batches, size) < offset) {
            size += BatchHeader.sizeInBytes(batches, size);
        }
        return batches.slice(0, size);
    }
}
