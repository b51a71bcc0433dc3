package io.highwater.itests.rig;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails the first test class that leaves half of the heap in use. Other classes follow in the same JVM, in no fixed order,
 * and their nodes refuse new state if the heap is almost full. JUnit finds it as a service.
 */
public final class FailOnKeptHeap implements AfterAllCallback {
    private static boolean hasFailed;

    @Override
    public void afterAll(ExtensionContext context) {
        long maxBytes = Runtime.getRuntime().maxMemory() / 2;
        if (hasFailed || usedBytes() <= maxBytes) {
            return;
        }
        System.gc();
        long keptBytes = usedBytes();
        if (keptBytes > maxBytes) {
            hasFailed = true;
            throw new AssertionError((keptBytes >> 20) + " MiB of heap are in use after " + context.getDisplayName()
                    + ": does a static field keep them?");
        }
    }

    private static long usedBytes() {
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
