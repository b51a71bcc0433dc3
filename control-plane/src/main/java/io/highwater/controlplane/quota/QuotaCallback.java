package io.highwater.controlplane.quota;

import io.highwater.controlplane.access.ClientRequest;
import io.highwater.controlplane.access.PluginFailure;
import io.highwater.controlplane.access.PluginThreads;
import io.highwater.scheduling.Clock;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.image.publisher.MetadataPublisher;
import org.apache.kafka.server.quota.ClientQuotaCallback;
import org.apache.kafka.server.quota.ClientQuotaType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The plugin of {@code client.quota.callback.class}, which decides who shares a quota and how large it is. It may wait,
 * so it is asked on {@link PluginThreads}. Any thread.
 */
public final class QuotaCallback implements AutoCloseable {
    public static final String SETTING = "client.quota.callback.class";

    private static final Logger LOG = LoggerFactory.getLogger(QuotaCallback.class);
    private static final long MIN_NANOS_BETWEEN_LINES = TimeUnit.MINUTES.toNanos(1);

    private final Plugin<ClientQuotaCallback> plugin;
    private final PluginThreads threads = new PluginThreads("quotas");
    private long lastLineNanos = Clock.SYSTEM.nanos() - MIN_NANOS_BETWEEN_LINES;

    /** Configures the plugin. Its own metrics go into {@code metrics}. */
    public QuotaCallback(ClientQuotaCallback callback, Map<String, ?> settings, Metrics metrics, boolean isBroker) {
        callback.configure(settings);
        plugin = Plugin.wrapInstance(callback, metrics, SETTING, "role", isBroker ? "broker" : "controller");
    }

    /** The instance of the plugin's class. */
    public Object instance() {
        return plugin.get();
    }

    /** Tells the plugin about the quotas and partitions in the metadata. */
    public MetadataPublisher publisher(String clusterId) {
        return new QuotaPublisher(plugin.get(), clusterId);
    }

    /** The question for the quotas of a request's client. It can be asked again, and does not keep the request. */
    public Question questionFor(ClientRequest request, Set<QuotaKind> kinds) {
        KafkaPrincipal principal = request.caller().principal();
        String clientId = request.clientId();
        Executor pool = threads.of(request);
        return () -> CompletableFuture.completedFuture(kinds)
                .thenApplyAsync(wanted -> limits(wanted, principal, clientId), pool)
                .whenComplete((limits, failure) -> {
                    if (failure != null) {
                        log(failure.getCause() == null ? failure : failure.getCause());
                    }
                });
    }

    /** Asks the plugin about one client. */
    @FunctionalInterface
    public interface Question {
        /** Completes with the kinds that are limited. Fails if the plugin does, or if too many wait for it. */
        CompletableFuture<Map<QuotaKind, QuotaLimit>> ask();
    }

    private Map<QuotaKind, QuotaLimit> limits(Set<QuotaKind> kinds, KafkaPrincipal principal, String clientId) {
        Map<QuotaKind, QuotaLimit> limits = new EnumMap<>(QuotaKind.class);
        for (QuotaKind kind : kinds) {
            ClientQuotaType type = ClientQuotaType.valueOf(kind.name());
            // No limit is cached here, but a plugin may update its own in this call.
            plugin.get().quotaResetRequired(type);
            Map<String, String> tags = plugin.get().quotaMetricTags(type, principal, clientId);
            Double perSecond = plugin.get().quotaLimit(type, tags);
            // Plugins also say "no limit" with the largest number.
            if (perSecond != null && perSecond < (double) Long.MAX_VALUE) {
                limits.put(kind, new QuotaLimit(QuotaOwner.of(tags), Math.max(0, perSecond)));
            }
        }
        return limits;
    }

    private synchronized void log(Throwable failure) {
        long nowNanos = Clock.SYSTEM.nanos();
        if (nowNanos - lastLineNanos >= MIN_NANOS_BETWEEN_LINES) {
            lastLineNanos = nowNanos;
            LOG.error(
                    "{} has failed, so connections keep their last quotas: {}",
                    SETTING,
                    PluginFailure.reason(failure),
                    failure);
        }
    }

    @Override
    public void close() {
        if (!(plugin.get() instanceof AutoCloseable)) {
            Utils.closeQuietly(plugin.get()::close, SETTING);
        }
        Utils.closeQuietly(plugin, SETTING);
    }
}
