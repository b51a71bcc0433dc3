package io.highwater.broker.boot;

import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.ListenerEndpoint;
import io.highwater.broker.net.Listener;
import io.highwater.broker.security.Certificates;
import io.highwater.broker.security.ListenerSecurity;
import io.highwater.controlplane.access.Credentials;
import io.netty.util.concurrent.EventExecutor;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.requests.ApiVersionsResponse;

/**
 * A listener with its security, which it owns.
 *
 * @param config the settings that it was secured with
 */
record OpenListener(ListenerEndpoint endpoint, BrokerConfig config, Listener listener, ListenerSecurity security) {
    /** Max time for closing the sockets. */
    private static final long CLOSE_WAIT_MS = 10_000;

    /**
     * Loads certificates and login plugins.
     *
     * @throws StartRefusedException if they cannot be used
     */
    static ListenerSecurity secure(
            ListenerEndpoint endpoint, BrokerConfig config, RequestRouter router, NodeParts node) {
        Credentials credentials = node.controlPlane().credentials();
        return StartRefusedException.unlessSecured(
                endpoint.toString(),
                () -> ListenerSecurity.of(
                        config,
                        endpoint,
                        credentials.users(),
                        credentials.tokens(),
                        (version, software) -> new ApiVersionsResponse(router.versions(version, software))));
    }

    /** Secures a listener, whose port stays closed until {@link #start}. */
    static OpenListener of(
            ListenerEndpoint endpoint, int port, BrokerConfig config, RequestRouter router, NodeParts node) {
        ListenerSecurity security = secure(endpoint, config, router, node);
        Listener listener = new Listener(
                node.vertx(), NetworkSettings.listener(config, endpoint, port), router, node.network(), security);
        return new OpenListener(endpoint, config, listener, security);
    }

    Future<Integer> start(Certificates certificates) {
        security.keepUpToDate(certificates);
        return listener.start();
    }

    Future<Integer> startOn(EventExecutor loop, Certificates certificates) {
        security.keepUpToDate(certificates);
        return listener.start(List.of(loop));
    }

    /** @param reset whether connections end as they do when a process dies */
    void close(Certificates certificates, Waits waits, boolean reset) throws IOException {
        certificates.remove(endpoint.name());
        try (security) {
            waits.stopping(
                    () -> this + " to close",
                    (reset ? listener.abort() : listener.close()).toCompletionStage(),
                    CLOSE_WAIT_MS);
        }
    }

    @Override
    public String toString() {
        return "listener " + endpoint.name();
    }
}
