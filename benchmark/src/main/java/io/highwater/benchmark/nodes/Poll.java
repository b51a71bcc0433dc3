package io.highwater.benchmark.nodes;

import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.RetriableException;

/** Waits for a condition, for a limited time. */
public final class Poll {
    public static final int MAX_SECONDS = 120;

    private Poll() {}

    /** An error of the admin client that may pass counts as "not yet". */
    public static void until(String what, Callable<Boolean> condition) throws Exception {
        long startNanos = System.nanoTime();
        Throwable lastError = null;
        while (System.nanoTime() - startNanos < TimeUnit.SECONDS.toNanos(MAX_SECONDS)) {
            try {
                if (condition.call()) {
                    return;
                }
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof RetriableException)) {
                    throw e;
                }
                lastError = e.getCause();
            }
            Thread.sleep(10);
        }
        throw new IOException("waited " + MAX_SECONDS + " s for " + what, lastError);
    }
}
