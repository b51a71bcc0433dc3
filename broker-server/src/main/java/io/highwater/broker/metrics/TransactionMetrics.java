package io.highwater.broker.metrics;

import io.highwater.coordination.runtime.CoordinatorMetric;
import io.highwater.coordination.txn.RetriedTransactions;
import io.highwater.scheduling.Clock;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/** The transaction coordinator, and what the leaders of partitions ask coordinators. Any thread. */
public final class TransactionMetrics implements SeriesSource {
    private static final String VERIFICATION = "kafka_server_addpartitionstotxnmanager_verification";
    private static final String MARKERS = "kafka_coordinator_transaction_transactionmarkerchannelmanager_";
    private static final String COORDINATOR = "kafka_server_transaction_coordinator_metrics_";
    private static final double NANOS_PER_MS = 1e6;

    private final Histogram verificationNanos = new Histogram();
    private final LongAdder verificationFailures = new LongAdder();
    private volatile Supplier<Collection<CoordinatorMetric>> coordinator = List::of;
    private volatile Supplier<RetriedTransactions> retried = () -> RetriedTransactions.NONE;

    TransactionMetrics() {}

    /**
     * Sets the sources of this broker's coordinator.
     *
     * @param newCoordinator its metrics
     * @param newRetried the transactions that it cannot complete at the moment
     */
    public void watch(
            Supplier<Collection<CoordinatorMetric>> newCoordinator, Supplier<RetriedTransactions> newRetried) {
        coordinator = newCoordinator;
        retried = newRetried;
    }

    /**
     * A coordinator was asked whether partitions are in a transaction.
     *
     * @param nanos until the answer, with all retries
     * @param refused the number of partitions that are not, or for which there was no answer
     */
    public void verified(long nanos, int refused) {
        verificationNanos.record(nanos);
        verificationFailures.add(refused);
    }

    @Override
    public void writeTo(SeriesWriter out) {
        out.family(
                VERIFICATION + "timems",
                "summary",
                "Milliseconds that the first records of a transaction in a partition waited for its coordinator, over"
                        + " the last one to two minutes");
        verificationNanos.write(out, NANOS_PER_MS, Clock.SYSTEM.nanos());
        out.gauge(VERIFICATION + "failurerate_count", "Partitions whose coordinator refused records or did not answer")
                .sample(verificationFailures.sum());
        RetriedTransactions now = retried.get();
        out.gauge(
                        MARKERS + "unknowndestinationqueuesize",
                        "Ended transactions that have not reached all partitions at the first attempt")
                .sample((long) now.markers());
        out.gauge(
                        MARKERS + "logappendretryqueuesize",
                        "Ended transactions whose completion could not be written to the log yet")
                .sample((long) now.records());
        writeLoadTime(out, "max", "Longest time");
        writeLoadTime(out, "avg", "Average time");
    }

    /** Over the last minute, as the library measures it: NaN if nothing was loaded. */
    private void writeLoadTime(SeriesWriter out, String which, String help) {
        double value = coordinator.get().stream()
                .filter(each -> each.name().equals("partition-load-time-" + which))
                .mapToDouble(CoordinatorMetric::value)
                .findFirst()
                .orElse(Double.NaN);
        out.gauge(
                        COORDINATOR + "partition_load_time_" + which,
                        help + " to load a partition of __transaction_state, in milliseconds")
                .sample(value);
    }
}
