package io.highwater.broker.boot;

import io.highwater.broker.api.BrokerVersions;
import io.highwater.broker.api.RequestInterceptor;
import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.api.configs.ConfigsServices;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.metrics.Metrics;
import io.highwater.broker.net.NetworkContext;
import io.highwater.broker.security.Certificates;
import io.highwater.broker.time.LoopClock;
import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.NodeIdentity;
import io.highwater.controlplane.access.PluginThreads;
import io.highwater.controlplane.monitoring.TelemetryExporters;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.ThreadPool;
import io.highwater.wire.api.ListenerRole;
import io.vertx.core.Vertx;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The parts that every node has, for all roles. */
record NodeParts(
        BrokerConfig config,
        LiveConfig live,
        NodeIdentity identity,
        Vertx vertx,
        Metrics metrics,
        NetworkContext network,
        ControlPlane controlPlane,
        Certificates certificates,
        TelemetryExporters exporters,
        Supplier<BrokerVersions> versions,
        NodeHost host) {

    Clock clock() {
        return host.clock();
    }

    /** Not on the disk workers: a wait must end even if they hang. */
    LoopClock timers() {
        return new LoopClock(vertx, clock());
    }

    /** For the handlers of settings on one kind of listener. */
    ConfigsServices configs(ListenerRole role) {
        return new ConfigsServices(
                live,
                controlPlane,
                network.longWork(),
                new ThreadPool("highwater-settings", 2, PluginThreads.MAX_WAITING),
                role);
    }

    /** Adds the host's interceptor to a router, and after it those of {@code inner} that are not null. */
    RequestRouter intercepted(RequestRouter router, @Nullable RequestInterceptor... inner) {
        return Stream.concat(
                        Stream.ofNullable(host.requests()), Stream.of(inner).filter(Objects::nonNull))
                .reduce((first, second) -> (request, loop, onward) ->
                        first.intercept(request, loop, () -> second.intercept(request, loop, onward)))
                .map(all -> router.intercepted(all, new EventLoops(vertx)::here))
                .orElse(router);
    }
}
