package io.highwater.broker.interleaving.schedule;

import io.highwater.broker.time.ManualClock;
import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;

/** Instrumented code calls these instead of the library methods of the same names. Time passes only in pauses. */
public final class JdkSubstitutes {
    private static final long WALL_MS = new ManualClock().wallMs();

    private static Random ids = new Random(0);

    private JdkSubstitutes() {}

    /** Ids decide the order in hash tables, and the names of files. */
    public static void seedIds(long seed) {
        ids = new Random(seed);
    }

    public static UUID randomUUID() {
        return new UUID(ids.nextLong(), ids.nextLong());
    }

    public static Uuid randomUuid() {
        return new Uuid(ids.nextLong(Long.MAX_VALUE), ids.nextLong());
    }

    public static long currentTimeMillis() {
        return WALL_MS;
    }

    public static long nanoTime() {
        return Tasks.nanos();
    }

    public static void parkNanos(long nanos) {
        Tasks.pause(nanos);
    }

    public static void sleep(long ms) {
        Tasks.pause(TimeUnit.MILLISECONDS.toNanos(ms));
    }

    /** A killed process loses nothing that it has written, so a sync would only cost time. */
    public static void force(FileChannel file, boolean withMetadata) throws IOException {
        if (!file.isOpen()) {
            file.force(withMetadata); // throws
        }
    }

    public static MappedByteBuffer force(MappedByteBuffer mapped) {
        return mapped;
    }

    /** The true answer depends on the machine's free memory. */
    public static boolean isLoaded(MappedByteBuffer mapped) {
        return true;
    }

    public static ExecutorService newSingleThreadExecutor(ThreadFactory factory) {
        return new ThreadlessPool(1, factory);
    }

    public static ExecutorService newFixedThreadPool(int threads, ThreadFactory factory) {
        return new ThreadlessPool(threads, factory);
    }

    public static ExecutorService newCachedThreadPool(ThreadFactory factory) {
        return new ThreadlessPool(Integer.MAX_VALUE, factory);
    }

    public static Executor delayedExecutor(long delay, TimeUnit unit) {
        return delayedExecutor(delay, unit, Runnable::run);
    }

    public static Executor delayedExecutor(long delay, TimeUnit unit, Executor executor) {
        return task -> Tasks.later(unit.toMillis(delay), () -> executor.execute(task));
    }

    public static <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, long timeout, TimeUnit unit) {
        return future;
    }

    public static <T> CompletableFuture<T> completeOnTimeout(
            CompletableFuture<T> future, T value, long timeout, TimeUnit unit) {
        return future;
    }
}
