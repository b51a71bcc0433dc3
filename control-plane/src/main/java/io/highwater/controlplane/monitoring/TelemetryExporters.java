package io.highwater.controlplane.monitoring;

import io.highwater.controlplane.access.PluginRequests;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.telemetry.ClientTelemetry;
import org.apache.kafka.server.telemetry.ClientTelemetryContext;
import org.apache.kafka.server.telemetry.ClientTelemetryExporter;
import org.apache.kafka.server.telemetry.ClientTelemetryExporterProvider;
import org.apache.kafka.server.telemetry.ClientTelemetryPayload;
import org.apache.kafka.server.telemetry.ClientTelemetryReceiver;
import org.jspecify.annotations.Nullable;

/** Those of the running {@link MetricReporters} that take the metrics of clients. Any thread. */
public final class TelemetryExporters {
    private final Map<String, TelemetryExporter> byClass = new ConcurrentHashMap<>();

    /** Those that run now. An exporter is the same object until its reporter stops; then it ignores pushes. */
    public List<TelemetryExporter> current() {
        return List.copyOf(byClass.values());
    }

    /** Null if the reporter has neither of Kafka's interfaces. With both, the newer one counts, as in Kafka. */
    @SuppressWarnings("removal") // plugins for Kafka before 4.2 have only ClientTelemetry
    static @Nullable ClientTelemetryExporter exporterOf(MetricsReporter reporter) {
        if (reporter instanceof ClientTelemetryExporterProvider provider) {
            return Objects.requireNonNull(provider.clientTelemetryExporter(), "clientTelemetryExporter() is null");
        }
        if (reporter instanceof ClientTelemetry older) {
            ClientTelemetryReceiver receiver =
                    Objects.requireNonNull(older.clientReceiver(), "clientReceiver() is null");
            return (context, payload) -> receiver.exportMetrics(context.authorizableRequestContext(), payload);
        }
        return null;
    }

    void add(String className, ClientTelemetryExporter plugin) {
        byClass.put(className, new TelemetryExporter() {
            @Override
            public void export(TelemetryPush push) {
                if (equals(byClass.get(className))) {
                    plugin.exportMetrics(
                            new Context(push.intervalMs(), PluginRequests.of(push.request())),
                            new Payload(
                                    push.instanceId(),
                                    push.terminating(),
                                    "OTLP",
                                    push.data().duplicate()));
                }
            }

            @Override
            public String toString() {
                return className;
            }
        });
    }

    void remove(String className) {
        byClass.remove(className);
    }

    private record Context(int pushIntervalMs, AuthorizableRequestContext authorizableRequestContext)
            implements ClientTelemetryContext {}

    private record Payload(Uuid clientInstanceId, boolean isTerminating, String contentType, ByteBuffer data)
            implements ClientTelemetryPayload {}
}
