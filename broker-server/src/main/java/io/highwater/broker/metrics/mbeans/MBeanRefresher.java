package io.highwater.broker.metrics.mbeans;

import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Threads;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread that keeps an {@link MBeanView} up to date: every second, and less often if it is large. */
final class MBeanRefresher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MBeanRefresher.class);
    private static final int BEANS_PER_SECOND = 10_000;
    private static final long MAX_PAUSE_SECONDS = 10;
    private static final long MAX_CLOSE_WAIT_MS = 5_000;

    private final MBeanView view;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread = Threads.create("highwater-mbeans", this::run);
    private boolean failing;

    /** The caller makes the first round, so that a reporter that starts next finds the metrics. */
    MBeanRefresher(MBeanView view) {
        this.view = view;
        refresh();
        thread.start();
    }

    private void run() {
        try {
            while (!closed.await(Math.min(MAX_PAUSE_SECONDS, 1 + view.size() / BEANS_PER_SECOND), TimeUnit.SECONDS)) {
                refresh();
            }
        } catch (InterruptedException e) {
            LOG.error("the thread that updates the MBeans was interrupted; they are removed", e);
        } finally {
            view.clear();
        }
    }

    private void refresh() {
        try {
            view.refresh(Clock.SYSTEM.nanos());
            failing = false;
        } catch (RuntimeException | LinkageError e) {
            if (!failing) {
                LOG.warn("the MBeans cannot be updated; they keep their values until this works again", e);
            }
            failing = true;
        }
    }

    /** Removes the MBeans. */
    @Override
    public void close() {
        closed.countDown();
        try {
            thread.join(MAX_CLOSE_WAIT_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
