package io.highwater.testkit;

import io.highwater.broker.thread.Threads;
import java.util.concurrent.atomic.AtomicBoolean;

/** Shortens the first start in a JVM, unless {@code -Dhighwater.testkit.preload=false}. Any thread. */
final class FirstStart {
    private static final boolean IS_ON = !"false".equalsIgnoreCase(System.getProperty("highwater.testkit.preload"));
    private static final AtomicBoolean IS_PREPARED = new AtomicBoolean();

    private FirstStart() {}

    /** Returns at once. The earlier it is called, the more it saves. */
    static void prepare() {
        if (IS_ON && !IS_PREPARED.getAndSet(true)) {
            aside(() -> {
                CompilerDirective.add(); // before that code gets hot
                ClassPreloading.START.begin();
            });
        }
    }

    static void onServing() {
        if (IS_ON) {
            ClassPreloading.FIRST_RECORD.begin();
        }
    }

    static void aside(Runnable work) {
        Threads.create("highwater-preload", work).start();
    }
}
