package io.highwater.broker.api.telemetry;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.BrokerVersions;
import io.highwater.broker.api.Client;
import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.api.Requests;
import io.highwater.broker.api.telemetry.store.TelemetryService;
import io.highwater.broker.metrics.Metrics;
import io.highwater.broker.metrics.TelemetryMetrics;
import io.highwater.broker.metrics.TestMetrics;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ImageBuilder;
import io.highwater.controlplane.ImageChanges;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.monitoring.TelemetryExporter;
import io.highwater.scheduling.Clock;
import io.highwater.wire.api.ListenerRole;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.PushTelemetryResponseData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** The telemetry of one broker behind its router, with a clock and timers that the test moves. */
final class TelemetryRoom implements AutoCloseable {
    static final int MAX_BYTES = 1 << 20;
    static final int MAX_SERIES = 3_000;

    final List<TelemetryExporter> exporters = new CopyOnWriteArrayList<>();
    final List<Runnable> timers = new CopyOnWriteArrayList<>();
    final AtomicLong nowMs = new AtomicLong();
    final Metrics metrics = new Metrics(1, TestMetrics.USUAL);

    private final Map<ConfigResource, Map<String, String>> subscriptions = new HashMap<>();
    private final TelemetryService service;
    private final RequestRouter router;
    private int connections;

    TelemetryRoom() {
        Clock clock = new Clock() {
            @Override
            public long wallMs() {
                return nowMs.get();
            }

            @Override
            public long monotonicMs() {
                return nowMs.get();
            }
        };
        service = new TelemetryService(MAX_BYTES, MAX_SERIES, () -> exporters, clock, (ms, task) -> timers.add(task));
        metrics.addTelemetry(new TelemetryMetrics(service::sample, service::series));
        RequestRouter.Builder routes = RequestRouter.builder(ListenerRole.BROKER);
        TelemetryApis.addTo(routes, service);
        router = routes.build(() -> new BrokerVersions("c", 1, Map.of(), Map.of(), -1));
    }

    void subscribe(String name, Map<String, String> settings) {
        subscriptions.put(new ConfigResource(ConfigResource.Type.CLIENT_METRICS, name), settings);
        ImageBuilder image = new ImageBuilder();
        subscriptions.forEach(image::config);
        service.onChange(ImageChanges.of(
                ClusterImage.empty(),
                image.build(),
                List.of(),
                List.of(),
                subscriptions.keySet(),
                Set.of(),
                false,
                false));
    }

    Connection connect(String clientId) {
        return new Connection(clientId);
    }

    /** The lines of a scrape that begin with that. */
    List<String> scraped(String prefix) {
        return TestMetrics.scrape(metrics)
                .lines()
                .filter(line -> line.startsWith(prefix))
                .toList();
    }

    long value(String series) {
        return Long.parseLong(scraped(series + " ").get(0).substring(series.length() + 1));
    }

    long lost(String reason) {
        return value("highwater_telemetry_lost_total{reason=\"" + reason + "\"}");
    }

    static PushTelemetryRequestData pushOf(GetTelemetrySubscriptionsResponseData subscription, byte[] payload) {
        return new PushTelemetryRequestData()
                .setClientInstanceId(subscription.clientInstanceId())
                .setSubscriptionId(subscription.subscriptionId())
                .setMetrics(ByteBuffer.wrap(payload));
    }

    static Errors errorOf(Future<@Nullable ApiMessage> push) {
        return Errors.forCode(((PushTelemetryResponseData) awaited(push)).errorCode());
    }

    private static ApiMessage awaited(Future<@Nullable ApiMessage> response) {
        return Objects.requireNonNull(response.toCompletionStage()
                .toCompletableFuture()
                .orTimeout(1, TimeUnit.MINUTES)
                .join());
    }

    @Override
    public void close() {
        metrics.close();
        service.close();
    }

    final class Connection {
        private final Promise<Void> closed = Promise.promise();
        private final Client client =
                Requests.client("c" + connections++, "PLAINTEXT", Authorizer.ALLOWS_EVERYTHING, closed.future());
        private final String clientId;

        private Connection(String clientId) {
            this.clientId = clientId;
        }

        GetTelemetrySubscriptionsResponseData get() {
            return get(Uuid.ZERO_UUID);
        }

        GetTelemetrySubscriptionsResponseData get(Uuid id) {
            return (GetTelemetrySubscriptionsResponseData)
                    awaited(send(new GetTelemetrySubscriptionsRequestData().setClientInstanceId(id)));
        }

        Errors push(PushTelemetryRequestData body) {
            return errorOf(send(body));
        }

        /** The first push of a new instance. */
        Errors push(byte[] payload) {
            return push(pushOf(get(), payload));
        }

        Future<@Nullable ApiMessage> send(ApiMessage body) {
            RequestHeaderData header =
                    new RequestHeaderData().setRequestApiKey(body.apiKey()).setClientId(clientId);
            return router.route(new ApiRequest(ApiKeys.forId(body.apiKey()), header, body, 0, client, 0, () -> {}));
        }

        void close() {
            closed.complete();
        }
    }
}
