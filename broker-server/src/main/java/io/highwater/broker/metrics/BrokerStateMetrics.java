package io.highwater.broker.metrics;

import io.highwater.broker.inspection.HealthAnswer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * The state of the broker.
 *
 * @param state the code of the state
 */
public record BrokerStateMetrics(IntSupplier state, Supplier<HealthAnswer> health, IntSupplier failedCoordinators)
        implements SeriesSource {
    @Override
    public void writeTo(SeriesWriter out) {
        out.gauge(
                        "kafka_server_kafkaserver_brokerstate",
                        "0 not running, 1 starting, 2 opening its logs, 3 running, 6 leaving, 7 stopping")
                .sample((long) state.getAsInt());
        HealthAnswer now = health.get();
        out.gauge(
                        "highwater_broker_well",
                        "0 if a disk hangs, crawls or is full, or the broker is cut off or has handed over")
                .sample(now.isWell() ? 1L : 0L);
        out.gauge("highwater_broker_failed_coordinators", "Coordinators that could not load a partition of their topic")
                .sample((long) failedCoordinators.getAsInt());
        out.gauge("highwater_broker_unreachable_peers", "Brokers that this one should replicate with, and cannot")
                .sample((long) now.unreachable().size());
    }
}
