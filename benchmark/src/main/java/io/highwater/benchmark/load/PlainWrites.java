package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Turn;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/** Writes files without a broker. */
final class PlainWrites {
    private static final int BATCH_BYTES = 64 << 10;
    private static final long SYNC_EVERY_MS = 200;

    private static final int MAX_SYNCS_AT_ONCE = 64;

    private PlainWrites() {}

    /** The latencies of appending at a fixed rate to a file that another thread syncs: the best that this machine can do. */
    static Histogram floor(Path path, long bytesPerSecond, long ms) throws Exception {
        Histogram micros = Turn.latencies();
        ByteBuffer batch = random(BATCH_BYTES);
        ScheduledExecutorService syncs = Executors.newSingleThreadScheduledExecutor();
        try (FileChannel file = open(path)) {
            Future<?> syncing = syncs.scheduleWithFixedDelay(() -> sync(file), 0, SYNC_EVERY_MS, TimeUnit.MILLISECONDS);
            long startNanos = System.nanoTime();
            for (long dueNanos = 0;
                    dueNanos < ms * 1_000_000;
                    dueNanos += BATCH_BYTES * 1_000_000_000L / bytesPerSecond) {
                LockSupport.parkNanos(startNanos + dueNanos - System.nanoTime());
                file.write(batch.clear());
                micros.recordValue(Math.max(0, System.nanoTime() - startNanos - dueNanos) / 1000);
            }
            if (!syncing.cancel(false)) {
                syncing.get(); // it has failed
            }
            return micros;
        } finally {
            syncs.shutdown();
        }
    }

    /**
     * The latencies of {@link Orders} at a fixed rate, until each is appended and synced in all files of its partition.
     * The files stay in the directory for the next call.
     */
    static Histogram synced(Path directory, int partitions, int replicas, int perSecond, long ms) throws Exception {
        List<FileChannel> files = new ArrayList<>();
        ExecutorService threads = Executors.newFixedThreadPool(MAX_SYNCS_AT_ONCE);
        try {
            for (int i = 0; i < partitions * replicas; i++) {
                Path path = directory.resolve("synced-" + i);
                files.add(FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.APPEND));
            }
            for (int i = 0; i < MAX_SYNCS_AT_ONCE; i++) {
                threads.submit(() -> {}).get(); // starts a thread, so that no record waits for that
            }
            List<CompletableFuture<Long>> waits = new ArrayList<>();
            long startNanos = System.nanoTime();
            for (int number = 0; number * 1000L < perSecond * ms; number++) {
                long dueNanos = startNanos + number * 1_000_000_000L / perSecond;
                LockSupport.parkNanos(dueNanos - System.nanoTime());
                byte[] order = Orders.value(number);
                int first = number % partitions * replicas;
                var copies = files.subList(first, first + replicas).stream()
                        .map(file -> CompletableFuture.runAsync(() -> appendAndSync(file, order), threads));
                waits.add(CompletableFuture.allOf(copies.toArray(CompletableFuture<?>[]::new))
                        .thenApply(done -> Math.max(0, System.nanoTime() - dueNanos) / 1000));
            }
            Histogram micros = Turn.latencies();
            waits.forEach(wait -> micros.recordValue(wait.join()));
            return micros;
        } finally {
            threads.shutdownNow();
            for (FileChannel file : files) {
                file.close();
            }
        }
    }

    private static void appendAndSync(FileChannel file, byte[] bytes) {
        try {
            file.write(ByteBuffer.wrap(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        sync(file);
    }

    private static void sync(FileChannel file) {
        try {
            file.force(false);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ByteBuffer random(int bytes) {
        byte[] data = new byte[bytes];
        new Random(0).nextBytes(data);
        return ByteBuffer.allocateDirect(bytes).put(data);
    }

    private static FileChannel open(Path path) throws IOException {
        return FileChannel.open(
                path, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
    }
}
