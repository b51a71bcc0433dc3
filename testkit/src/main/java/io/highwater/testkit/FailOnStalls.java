package io.highwater.testkit;

import io.highwater.broker.metrics.watch.Stall;
import io.highwater.broker.metrics.watch.StallWatch;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails each test during which a blocking call held up an event loop or a partition's lock, with the stack trace. CPU
 * time counts only with {@code -Dhighwater.test.cpuLimit=true}. For the tests of the broker itself, whose modules
 * register it.
 */
public final class FailOnStalls implements AfterEachCallback, AfterAllCallback {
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

    private static void fail() {
        List<Stall> found = new ArrayList<>();
        STALLS.drainTo(found);
        if (!found.isEmpty()) {
            throw new AssertionError("an event loop or a partition's lock was blocked: " + found);
        }
    }
}
