package io.highwater.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.PooledByteBufAllocator;
import io.netty.util.ResourceLeakDetector;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails a test class that has leaked a buffer since {@link #track}, with the places that used the buffer. It checks once
 * for a class, because that takes full garbage collections. JUnit loads this for all tests of the module.
 */
public final class BufferLeaks implements AfterAllCallback {
    private static final ResourceLeakDetector.Level USUAL_LEVEL = ResourceLeakDetector.getLevel();
    private static @Nullable LogLines reports;

    /** Tracks every buffer until the end of the test class. */
    static void track() {
        if (reports == null) {
            reports = new LogLines(ResourceLeakDetector.class.getName());
            ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
        }
    }

    @Override
    public void afterAll(ExtensionContext context) throws InterruptedException {
        if (reports == null) {
            return;
        }
        try (LogLines leaks = reports) {
            // One thread queues references, so those of the first collection are queued before any of the second.
            collect();
            collect();
            // The detector reports only when the next buffer is allocated.
            PooledByteBufAllocator.DEFAULT.directBuffer(16).release();
            assertThat(leaks.lines()).isEmpty();
        } finally {
            reports = null;
            ResourceLeakDetector.setLevel(USUAL_LEVEL);
        }
    }

    /** Returns when the JVM has begun to queue the references that a full collection has cleared. */
    private static void collect() throws InterruptedException {
        ReferenceQueue<Object> queue = new ReferenceQueue<>();
        WeakReference<Object> garbage = new WeakReference<>(new Object(), queue);
        System.gc();
        assertThat(queue.remove(TimeUnit.MINUTES.toMillis(1))).isSameAs(garbage);
    }
}
