package io.highwater.broker.disk;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the partitions of one request in their order. It begins on the caller's thread, and moves to the readers of a
 * log directory when a partition may wait for that disk. So a disk that hangs holds only its own threads. Hot.
 */
public final class ReadSequence<T> {
    private final List<T> partitions;
    private final Reader<T> reader;
    private final Workers workers;

    /** One thread at a time. */
    private int next;

    /** Reads one partition. */
    public interface Reader<T> {
        /** The disk that the read may wait for, or null. Is asked right before each {@link #read}, on its thread. */
        @Nullable
        DirectoryDisk diskFor(T partition);

        /** An exception ends the sequence. */
        void read(T partition);
    }

    /** Runs work on the readers of a log directory. */
    @FunctionalInterface
    public interface Workers {
        /** Fails if the work does, or cannot begin. */
        Future<?> run(DirectoryDisk disk, Runnable work);
    }

    private ReadSequence(List<T> partitions, Reader<T> reader, Workers workers) {
        this.partitions = partitions;
        this.reader = reader;
        this.workers = workers;
    }

    /** The future has succeeded already if no read needed a disk. Otherwise it completes on any thread. */
    public static <T> Future<Void> run(List<T> partitions, Reader<T> reader, Workers workers) {
        ReadSequence<T> sequence = new ReadSequence<>(partitions, reader, workers);
        DirectoryDisk needed = sequence.readWith(null);
        if (needed == null) {
            return Future.succeededFuture();
        }
        Promise<Void> done = Promise.promise();
        sequence.moveTo(needed, done);
        return done.future();
    }

    private void moveTo(DirectoryDisk disk, Promise<Void> done) {
        workers.run(disk, () -> {
                    DirectoryDisk needed = readWith(disk);
                    if (needed == null) {
                        done.complete();
                    } else {
                        moveTo(needed, done);
                    }
                })
                .onFailure(done::tryFail);
    }

    /** Reads until another disk is needed, and returns that; null at the end. */
    private @Nullable DirectoryDisk readWith(@Nullable DirectoryDisk own) {
        for (; next < partitions.size(); next++) {
            T partition = partitions.get(next);
            DirectoryDisk needed = reader.diskFor(partition);
            if (needed != null && !needed.equals(own)) {
                return needed;
            }
            reader.read(partition);
        }
        return null;
    }
}
