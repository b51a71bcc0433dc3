package io.highwater.coordination.pattern;

import io.highwater.scheduling.Threads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/**
 * Threads that can compile and match every pattern within the {@link PatternLimits}. RE2/J can need a stack frame for each
 * instruction. Only the part of a stack that is used takes memory. Any thread.
 */
public final class PatternThreads {
    /** A frame of the matcher has about half of these bytes. */
    public static final long STACK_BYTES = 256L * PatternLimits.MAX_SIZE;

    private PatternThreads() {}

    /** A daemon that is not started yet. */
    public static Thread create(String name, Runnable task) {
        return Threads.create(name, STACK_BYTES, task);
    }

    /** For a thread with the usual stack: waits while a new one does the work, and throws what that throws. */
    public static <T> T call(Supplier<T> work) {
        String name = Thread.currentThread().getName() + "-pattern";
        try {
            return CompletableFuture.supplyAsync(
                            work, task -> create(name, task).start())
                    .join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error fatal) {
                throw fatal;
            }
            throw e.getCause() instanceof RuntimeException thrown ? thrown : e;
        }
    }
}
