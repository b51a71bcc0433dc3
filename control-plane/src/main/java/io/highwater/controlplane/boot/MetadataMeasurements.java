package io.highwater.controlplane.boot;

import io.highwater.controlplane.Measurement;
import io.highwater.controlplane.Measurement.Kind;
import io.highwater.controlplane.SteadyTime;
import io.highwater.controlplane.image.ImagePublisher;
import java.util.List;
import java.util.Map;

/** How far this node is in the metadata log, under the names of Kafka's {@code BrokerMetadataMetrics}. */
final class MetadataMeasurements {
    private static final String PREFIX = "kafka_server_brokermetadatametrics_";

    /** The library has this gauge too, but never sets it. */
    private static final String OF_CONTROLLER = "kafka_controller_kafkacontroller_ignoredstaticvoters";

    private static final String IGNORED_STATIC_VOTERS =
            "1 if controller.quorum.voters is set, but the quorum has written down who votes";

    private static final String LAG_OF_CONTROLLER = "kafka_controller_kafkacontroller_lastappliedrecordlagms";

    private static final String LAG =
            "Age of the last applied record, but at most the time since this node last knew that it had applied all records";

    private MetadataMeasurements() {}

    /**
     * Adds them to what the library measures.
     *
     * @param errors faults that the node has survived
     * @param maxLagMs since the node was last up to date. NoOp records are rarer than Kafka's, and the pause between
     *     two must not fire an alert that was written for Kafka
     */
    static void addTo(
            List<Measurement> all, ImagePublisher images, long errors, boolean ignoresStaticVoters, long maxLagMs) {
        long appliedMs = images.appliedRecordMs();
        all.add(gauge(
                "last_applied_record_timestamp",
                appliedMs,
                "When the controller wrote the last metadata record that this node has taken"));
        all.add(gauge(
                "last_applied_record_lag_ms",
                appliedMs < 0 ? 0 : Math.max(0, Math.min(maxLagMs, SteadyTime.INSTANCE.milliseconds() - appliedMs)),
                LAG));
        all.add(gauge(
                "last_applied_record_offset",
                images.image().offset(),
                "Offset of the last metadata record that this node has taken"));
        all.add(gauge(
                "metadata_load_error_count", errors, "What went wrong while metadata was taken, written or served"));
        all.add(gauge("metadata_apply_error_count", 0, "Always 0: counted among the errors of loading"));
        long ignores = ignoresStaticVoters ? 1 : 0;
        all.add(gauge("ignored_static_voters", ignores, IGNORED_STATIC_VOTERS));
        all.replaceAll(each -> each.name().equals(OF_CONTROLLER)
                ? Measurement.of(OF_CONTROLLER, Kind.GAUGE, Map.of(), (double) ignores, IGNORED_STATIC_VOTERS)
                : each);
        all.replaceAll(each -> each.name().equals(LAG_OF_CONTROLLER)
                ? Measurement.of(
                        LAG_OF_CONTROLLER, Kind.GAUGE, Map.of(), Math.min((double) maxLagMs, each.value()), LAG)
                : each);
    }

    private static Measurement gauge(String name, long value, String help) {
        return Measurement.of(PREFIX + name, Kind.GAUGE, Map.of(), (double) value, help);
    }
}
