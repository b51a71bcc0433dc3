package io.highwater.benchmark.fleet;

import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts what went wrong for the clients of one product, and logs the causes. For any thread. */
public final class FaultCounts {
    private static final Logger LOG = LoggerFactory.getLogger(FaultCounts.class);

    private final String product;
    private final AtomicLong errors = new AtomicLong();
    private final AtomicLong lostConnections = new AtomicLong();

    FaultCounts(String product) {
        this.product = product;
    }

    void addErrors(long count, Object cause) {
        add(errors, count, "errors", cause);
    }

    void addLostConnections(long count, Object cause) {
        add(lostConnections, count, "lost connections", cause);
    }

    long errors() {
        return errors.get();
    }

    long lostConnections() {
        return lostConnections.get();
    }

    private void add(AtomicLong sum, long count, String what, Object cause) {
        if (count > 0) {
            sum.addAndGet(count);
            LOG.warn("{}: {} {}: {}", product, count, what, String.valueOf(cause));
        }
    }
}
