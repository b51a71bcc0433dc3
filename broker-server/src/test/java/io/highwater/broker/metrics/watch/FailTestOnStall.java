package io.highwater.broker.metrics.watch;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails each test in which a blocking call held up an event loop or a partition's lock, with the stack trace. CPU time
 * counts only with {@code -Dhighwater.test.cpuLimit=true}. JUnit loads this extension for all tests of this module.
 */
public class FailTestOnStall implements AfterEachCallback, AfterAllCallback {
    private static final LinkedBlockingQueue<Stall> STALLS = new LinkedBlockingQueue<>(100);

    static {
        var unused = StallWatch.watchForBugs(Boolean.getBoolean("highwater.test.cpuLimit"), STALLS::offer);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        fail();
    }

    @Override
    public void afterAll(ExtensionContext context) {
        fail();
    }

    /** Ignores the stalls that a test has caused on purpose. */
    public static void forget() {
        STALLS.clear();
    }

    private static void fail() {
        List<Stall> found = new ArrayList<>();
        STALLS.drainTo(found);
        if (!found.isEmpty()) {
            throw new AssertionError("clients had to wait: " + found);
        }
    }
}
