package io.highwater.cli.restore;

import io.highwater.broker.backup.store.BackupStore;
import io.highwater.broker.backup.store.Extent;
import io.highwater.broker.boot.Reason;
import io.highwater.cli.backup.BackupConsole;
import io.highwater.cli.transfer.ClusterAccess;
import io.highwater.cli.transfer.Leaders;
import io.highwater.scheduling.ThreadPool;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Works on a few partitions at once, and prints the progress. The first failure stops all. */
final class RestoreWorkers implements AutoCloseable {
    static final String CLIENT_ID = "highwater-restore";

    private static final int THREADS = 4;

    private final ExecutorService pool = new ThreadPool("highwater-restore", THREADS, THREADS);
    private final List<Worker> workers = new ArrayList<>();
    private final AtomicLong readBytes = new AtomicLong();
    private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
    private final BackupStore store;
    private final BackupConsole console;

    interface Task<T> {
        void run(T item, Worker worker) throws IOException, InterruptedException;
    }

    /** What one thread uses for all its partitions. */
    record Worker(Leaders leaders, CommittedRecords.PieceReader store) {}

    RestoreWorkers(BackupStore store, ClusterAccess cluster, BackupConsole console) {
        this.store = store;
        this.console = console;
        for (int i = 0; i < THREADS; i++) {
            ByteBuffer buffer = ByteBuffer.allocateDirect(BackupStore.OBJECT_BYTES);
            workers.add(new Worker(new Leaders(cluster, CLIENT_ID), piece -> read(piece, buffer)));
        }
    }

    /** @param progress makes a line from the size of what the tasks have read */
    <T> void forEach(Collection<T> items, UnaryOperator<String> progress, Task<T> task)
            throws IOException, InterruptedException {
        Queue<T> waiting = new ConcurrentLinkedQueue<>(items);
        CountDownLatch running = new CountDownLatch(THREADS);
        AtomicInteger done = new AtomicInteger();
        readBytes.set(0);
        for (Worker worker : workers) {
            pool.execute(() -> {
                try {
                    for (T item = waiting.poll(); item != null && failure.get() == null; item = waiting.poll()) {
                        task.run(item, worker);
                        done.incrementAndGet();
                    }
                } catch (IOException | InterruptedException | RuntimeException e) {
                    failure.compareAndSet(null, e);
                } finally {
                    running.countDown();
                }
            });
        }
        while (!running.await(1, TimeUnit.SECONDS)) {
            console.progress(progress.apply(Phrases.size(readBytes.get())));
        }
        if (done.get() < items.size()) {
            Exception first = failure.get();
            throw new IOException(first == null ? "a thread has died" : Reason.of(first), first);
        }
    }

    private ByteBuffer read(Extent piece, ByteBuffer buffer) throws IOException {
        readBytes.addAndGet(piece.size());
        if (failure.get() != null) {
            throw new IOException("another partition has failed");
        }
        return store.read(piece, buffer);
    }

    @Override
    public void close() {
        pool.shutdownNow();
        workers.forEach(worker -> worker.leaders.close());
    }
}
