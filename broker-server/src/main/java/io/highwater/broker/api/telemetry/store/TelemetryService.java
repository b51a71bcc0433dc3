package io.highwater.broker.api.telemetry.store;

import io.highwater.broker.metrics.ClientSeries;
import io.highwater.broker.metrics.TelemetryMetrics;
import io.highwater.controlplane.ImageChange;
import io.highwater.controlplane.ImageListener;
import io.highwater.controlplane.access.PluginFailure;
import io.highwater.controlplane.monitoring.TelemetryExporter;
import io.highwater.controlplane.monitoring.TelemetryPush;
import io.highwater.scheduling.Clock;
import io.highwater.storage.codec.CodecUnavailableException;
import io.highwater.storage.codec.Codecs;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;

/**
 * Answers the telemetry requests of one broker, from memory. While the cluster has no subscription, clients learn that at
 * once. All other requests wait for one of two threads; if their {@link WorkQueue} is full, the client is throttled. Any
 * thread.
 */
public final class TelemetryService implements ImageListener, AutoCloseable {
    private static final int THREADS = 2;

    private final int maxBytes;
    private final Clock clock;
    private final Losses losses;
    private final SeriesStore store;
    private final PluginExports plugins;
    private final ClientInstances instances = new ClientInstances();
    private final WorkQueue workers = new WorkQueue("telemetry", THREADS);
    private volatile Subscriptions subscriptions = new Subscriptions();

    /** Runs a short task later, on any thread. */
    @FunctionalInterface
    public interface Timer {
        void after(long delayMs, Runnable task);
    }

    /**
     * Starts no thread.
     *
     * @param maxBytes of a payload, as sent and decompressed
     * @param maxSeries of the built-in exporter; 0 turns it off
     * @param exporters the plugins that run at the time of the call
     */
    public TelemetryService(
            int maxBytes, int maxSeries, Supplier<List<TelemetryExporter>> exporters, Clock clock, Timer timer) {
        this.maxBytes = maxBytes;
        this.clock = clock;
        losses = new Losses(clock);
        store = new SeriesStore(maxSeries, losses);
        plugins = new PluginExports(exporters, timer, losses);
    }

    @Override
    public void onChange(ImageChange change) {
        for (ConfigResource resource : change.changedConfigs()) {
            if (resource.type() == ConfigResource.Type.CLIENT_METRICS) {
                subscriptions = new Subscriptions(change.after());
                return;
            }
        }
    }

    /** Whether there is a subscription or a plugin. */
    public boolean isWanted() {
        return !subscriptions.isEmpty() || !plugins.isEmpty();
    }

    /** Tells a client what to push. One without an instance id gets a new one. */
    public CompletableFuture<GetTelemetrySubscriptionsResponseData> subscribe(TelemetryClient client, Uuid instanceId) {
        Uuid id = instanceId.equals(Uuid.ZERO_UUID) ? Uuid.randomUuid() : instanceId;
        Subscriptions current = subscriptions;
        return current.isEmpty()
                ? CompletableFuture.completedFuture(subscription(client, id, current))
                : onWorker(
                        client,
                        0,
                        () -> subscription(client, id, subscriptions),
                        refusal(Errors.THROTTLING_QUOTA_EXCEEDED));
    }

    private GetTelemetrySubscriptionsResponseData subscription(TelemetryClient client, Uuid id, Subscriptions current) {
        ClientInstance instance = instance(client, id, current);
        Errors error = instance.onGet(clock.monotonicMs());
        if (error != Errors.NONE) {
            return refusal(error);
        }
        return new GetTelemetrySubscriptionsResponseData()
                .setClientInstanceId(id)
                .setSubscriptionId(instance.subscriptionId())
                .setRequestedMetrics(instance.subscription().prefixes())
                .setPushIntervalMs(instance.subscription().intervalMs())
                .setAcceptedCompressionTypes(Stream.of(
                                CompressionType.ZSTD, CompressionType.LZ4, CompressionType.GZIP, CompressionType.SNAPPY)
                        .filter(codec -> !Codecs.hasFailed(codec))
                        .map(codec -> codec.id)
                        .toList())
                .setTelemetryMaxBytes(maxBytes)
                .setDeltaTemporality(true);
    }

    private static GetTelemetrySubscriptionsResponseData refusal(Errors error) {
        return new GetTelemetrySubscriptionsResponseData().setErrorCode(error.code());
    }

    /**
     * Takes the metrics of a client. {@link PluginExports} says how long the result waits for plugins.
     *
     * @param body with a payload on the heap, which may be left out if it is above {@link #maxBytes}
     * @param sentBytes the size of the payload
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the inner future becomes the result
    public CompletableFuture<Errors> push(TelemetryClient client, PushTelemetryRequestData body, int sentBytes) {
        if (Uuid.RESERVED.contains(body.clientInstanceId())) {
            return CompletableFuture.completedFuture(Errors.INVALID_REQUEST);
        }
        return onWorker(
                        client,
                        body.metrics().remaining(),
                        () -> accept(client, body, sentBytes),
                        CompletableFuture.completedFuture(Errors.THROTTLING_QUOTA_EXCEEDED))
                .thenCompose(exported -> exported);
    }

    private CompletableFuture<Errors> accept(TelemetryClient client, PushTelemetryRequestData body, int sentBytes) {
        ClientInstance instance = instance(client, body.clientInstanceId(), subscriptions);
        Errors ofSize = sentBytes > maxBytes ? Errors.TELEMETRY_TOO_LARGE : Errors.NONE;
        Errors ofPayload = Payloads.isKnownCodec(body.compressionType()) ? ofSize : Errors.UNSUPPORTED_COMPRESSION_TYPE;
        Errors error = instance.onPush(body.subscriptionId(), body.terminating(), ofPayload, clock.monotonicMs());
        if (error == Errors.TELEMETRY_TOO_LARGE) {
            countTooLarge(client, "it");
        }
        return error != Errors.NONE || sentBytes == 0
                ? CompletableFuture.completedFuture(error)
                : export(client, body, instance.subscription());
    }

    private CompletableFuture<Errors> export(
            TelemetryClient client, PushTelemetryRequestData body, Subscription subscription) {
        TelemetryPush push;
        try {
            ByteBuffer data = Payloads.inflate(body.metrics(), body.compressionType(), maxBytes);
            if (data == null) {
                // After INVALID_RECORD, Java's clients would never push again.
                countTooLarge(client, "decompressed, it");
                return CompletableFuture.completedFuture(Errors.TELEMETRY_TOO_LARGE);
            }
            push = new TelemetryPush(
                    client.request(), body.clientInstanceId(), body.terminating(), subscription.intervalMs(), data);
            store.add(client, push, subscription, clock.monotonicMs());
        } catch (CodecUnavailableException e) {
            losses.add(Losses.Reason.CODEC_UNAVAILABLE, 1, client, String.valueOf(e.getMessage()));
            return CompletableFuture.completedFuture(Errors.UNKNOWN_SERVER_ERROR);
        } catch (IOException | RuntimeException | LinkageError e) {
            losses.add(Losses.Reason.INVALID_PAYLOAD, 1, client, "it cannot be read: " + PluginFailure.reason(e));
            return CompletableFuture.completedFuture(Errors.INVALID_RECORD);
        }
        return plugins.export(client, push);
    }

    private void countTooLarge(TelemetryClient client, String what) {
        losses.add(Losses.Reason.INVALID_PAYLOAD, 1, client, what + " is larger than telemetry.max.bytes=" + maxBytes);
    }

    private ClientInstance instance(TelemetryClient client, Uuid id, Subscriptions current) {
        long nowMs = clock.monotonicMs();
        ClientInstance instance = instances.find(id, current, nowMs);
        if (instance == null) {
            Subscription subscription = current.of(
                    client.properties(id),
                    name -> losses.add(
                            Losses.Reason.COSTLY_PATTERN,
                            1,
                            client,
                            "a pattern of the subscription " + name + " takes too many steps"));
            instance = new ClientInstance(id, current, subscription, nowMs);
            instances.put(id, instance, client);
        }
        return instance;
    }

    private <T> CompletableFuture<T> onWorker(TelemetryClient client, int sizeBytes, Supplier<T> task, T ifFull) {
        CompletableFuture<T> result = workers.offer(sizeBytes, task);
        if (result == null) {
            losses.add(Losses.Reason.QUEUE_FULL, 1, client, "too many telemetry requests are waiting");
            return CompletableFuture.completedFuture(ifFull);
        }
        return result;
    }

    /** The limit of a payload. */
    public int maxBytes() {
        return maxBytes;
    }

    /** What the built-in exporter has now. Not for event loops. */
    public List<ClientSeries> series() {
        return store.all(clock.monotonicMs());
    }

    /** For metrics. Not for event loops. */
    public TelemetryMetrics.Sample sample() {
        return new TelemetryMetrics.Sample(instances.count(clock.monotonicMs()), losses.byReason());
    }

    /** Does not wait for exporters. */
    @Override
    public void close() {
        workers.close();
        plugins.close();
    }
}
