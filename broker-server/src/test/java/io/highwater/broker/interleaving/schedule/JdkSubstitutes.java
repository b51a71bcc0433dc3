package io.highwater.broker.interleaving.schedule;

import io.highwater.broker.time.ManualClock;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Timers;
import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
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

    public static <T> CompletableFuture<T> orTimeout(Clock clock, CompletableFuture<T> future, long timeoutMs) {
        return future;
    }

    public static <T> CompletableFuture<T> completeOnTimeout(
            Clock clock, CompletableFuture<T> future, T value, long timeoutMs) {
        return future;
    }

    /** Only the first round runs. */
    public static Runnable every(Timers timers, long firstMs, long intervalMs, Runnable task) {
        return timers.after(firstMs, task);
    }
}
