package io.highwater.scheduling;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The thread of {@link Clock#after}, which all nodes of a JVM share. The JDK's own timer for futures belongs to the
 * common pool, where the application around a node can hold it up.
 */
final class SharedTimer {
    private static final long IDLE_SECONDS = 10;

    static final ScheduledExecutorService THREAD = create();

    private SharedTimer() {}

    private static ScheduledExecutorService create() {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, Threads.shared("highwater-timer"));
        timer.setRemoveOnCancelPolicy(true);
        timer.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
        return timer;
    }
}
