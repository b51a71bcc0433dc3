package io.highwater.testkit;

import io.highwater.scheduling.Threads;
import java.util.concurrent.atomic.AtomicBoolean;

/** Shortens the first start in a JVM, unless {@code -Dhighwater.testkit.preload=false}. Any thread. */
final class FirstStart {
    private static final String ENABLED = "highwater.testkit.preload";
    private static final AtomicBoolean IS_PREPARED = new AtomicBoolean();

    private FirstStart() {}

    /** Returns at once. The earlier it is called, the more it saves. */
    static void prepare() {
        if (Switches.isOn(ENABLED) && !IS_PREPARED.getAndSet(true)) {
            aside(() -> {
                CompilerDirective.add(); // before that code gets hot
                ClassPreloading.START.begin();
            });
        }
    }

    /** The {@link ChildJvm} has no optimising compiler. */
    static void prepareInChild() {
        if (Switches.isOn(ENABLED) && !IS_PREPARED.getAndSet(true)) {
            ClassPreloading.START.begin();
        }
    }

    static void onServing() {
        if (Switches.isOn(ENABLED)) {
            ClassPreloading.FIRST_RECORD.begin();
        }
    }

    static void aside(Runnable work) {
        Threads.start("highwater-preload", work);
    }
}
