package io.highwater.broker.boot;

import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.InvalidSettingException;
import io.highwater.broker.config.ListenerChanges;
import io.highwater.broker.config.ListenerEndpoint;
import io.highwater.controlplane.access.PluginThreads;
import io.highwater.scheduling.Backoff;
import io.highwater.scheduling.ThreadPool;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the listeners for clients and brokers as the settings have them. One whose security has changed is opened anew,
 * so its clients connect and log in again. Changes wait for files and plugins, and so have a thread of their own.
 */
final class BrokerListeners {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerListeners.class);

    private static final Backoff BACKOFF = new Backoff(250, 10_000);

    private final NodeParts node;
    private final RequestRouter router;
    private final Waits waits;
    private final Consumer<Map<ListenerEndpoint, BrokerConfig>> onChanged;
    private final Executor thread = ThreadPool.single("highwater-listeners", PluginThreads.MAX_WAITING);

    /** By name. Changed with the lock of this object. */
    private final Map<String, OpenListener> open = new ConcurrentHashMap<>();

    private boolean closed;

    /** Whether HTTP may have other users than those of the open listeners. */
    private boolean mustReport = true;

    /** @param onChanged gets all listeners of the node, each with its settings, at the start and after a change */
    BrokerListeners(
            NodeParts node,
            RequestRouter router,
            Waits waits,
            Consumer<Map<ListenerEndpoint, BrokerConfig>> onChanged) {
        this.node = node;
        this.router = router;
        this.waits = waits;
        this.onChanged = onChanged;
    }

    /** Opens all listeners. Only the file can stop the start: a stored setting is changed at a running node. */
    synchronized void start(ReservedPorts held) throws IOException {
        node.live().beforeChange((then, named) -> check(then));
        node.live().onSlowChange(this::followLater);
        for (ListenerEndpoint endpoint : node.config().brokerListeners()) {
            waits.starting(
                    () -> "the users and ACLs of listener " + endpoint.name(),
                    node.controlPlane().securityMetadata().loadedFor(endpoint.name()));
            OpenListener listener = ofFile(endpoint, held.port(endpoint.name()));
            held.release(endpoint.name());
            if (listener != null) {
                // Before the start, because a start that takes too long may still open the port.
                open.put(endpoint.name(), listener);
                waits.opening(listener.toString(), listener.start(node.certificates()));
            }
        }
        follow();
    }
    /**
     * Null if the listener stays closed. If it is advertised, the start waits for its stored settings: the broker must not lead partitions that clients cannot reach.
     */
    private @Nullable OpenListener ofFile(ListenerEndpoint endpoint, int port) throws IOException {
        int failures = 0;
        while (node.live().current().listeners().contains(endpoint)) {
            Set<String> stored = node.live().state().own().keySet();
            try {
                return secured(endpoint, port);
            } catch (StartRefusedException | InvalidSettingException e) {
                if (stored.stream().noneMatch(name -> ListenerChanges.secures(name, endpoint))) {
                    throw e;
                }
                if (node.config().advertisedBrokerListeners().stream()
                        .noneMatch(each -> each.name().equals(endpoint.name()))) {
                    return null;
                }
                report();
                LOG.error(
                        "the start waits for the stored settings of listener {}: {}. Restore what they need, or change them with kafka-configs --bootstrap-controller",
                        endpoint.name(),
                        e.getMessage());
            }
            pause(endpoint, BACKOFF.pauseMs(failures++));
            node.live().resolveAgain();
        }
        return null;
    }

    private void pause(ListenerEndpoint endpoint, long ms) throws IOException {
        waits.starting(
                () -> "the stored settings of listener " + endpoint.name() + " to load",
                node.timers().pause(ms).toCompletionStage());
    }

    private OpenListener secured(ListenerEndpoint endpoint, int port) {
        return OpenListener.of(endpoint, port, node.live().forListener(endpoint), router, node);
    }

    /** Tries the security and the port of each listener that a change would open. */
    private void check(BrokerConfig then) {
        BrokerConfig now = node.live().current();
        for (ListenerEndpoint endpoint : then.brokerListeners()) {
            if (!now.listeners().contains(endpoint) || ListenerChanges.needsReopening(endpoint, now, then)) {
                OpenListener.secure(endpoint, then, router, node).close();
                if (!now.listeners().contains(endpoint)
                        && open.values().stream()
                                .noneMatch(each -> each.listener().port() == endpoint.port())) {
                    ReservedPorts.of(List.of(endpoint)).close();
                }
            }
        }
    }

    /** Completes when no listener admits clients by older settings any more. */
    private CompletableFuture<Void> followLater(BrokerConfig now) {
        boolean isOutdated = open.values().stream()
                .anyMatch(each -> !now.listeners().contains(each.endpoint())
                        || ListenerChanges.needsReopening(each.endpoint(), each.config(), now));
        boolean isMissing = now.brokerListeners().stream().anyMatch(each -> !open.containsKey(each.name()));
        CompletableFuture<Void> followed = CompletableFuture.runAsync(this::follow, thread);
        return isOutdated || isMissing ? followed : CompletableFuture.completedFuture(null);
    }

    private synchronized void follow() {
        if (closed) {
            return;
        }
        BrokerConfig now = node.live().current();
        Map<String, OpenListener> before = Map.copyOf(open);
        for (OpenListener each : before.values()) {
            if (!now.listeners().contains(each.endpoint())) {
                close(each, false);
                LOG.info("closed listener {}", each.endpoint());
            }
        }
        for (ListenerEndpoint endpoint : now.brokerListeners()) {
            OpenListener old = open.get(endpoint.name());
            if (old == null || ListenerChanges.needsReopening(endpoint, old.config(), now)) {
                replace(old, endpoint);
            }
        }
        if (mustReport || !open.equals(before)) {
            mustReport = false;
            report();
        }
    }

    /** The old one stays if the new one cannot be secured. */
    private void replace(@Nullable OpenListener old, ListenerEndpoint endpoint) {
        OpenListener next = null;
        try {
            next = secured(
                    endpoint, old == null ? endpoint.port() : old.listener().port());
            if (old != null) {
                close(old, false);
            }
            open.put(endpoint.name(), next);
            waits.stopping(
                    () -> "listener " + endpoint + " to open",
                    next.start(node.certificates()).toCompletionStage(),
                    Waits.OPEN_SOCKET_MS);
            LOG.info(
                    "opened listener {} ({}) with its dynamic settings",
                    endpoint.at(endpoint.host(), next.listener().port()),
                    endpoint.protocol());
        } catch (IOException | RuntimeException e) {
            if (next != null) {
                close(next, false);
            }
            LOG.error(
                    "listener {} {} until the next change of settings: {}",
                    endpoint,
                    open.containsKey(endpoint.name()) ? "keeps its old security" : "is closed",
                    Reason.of(e));
        }
    }

    private void report() {
        Map<ListenerEndpoint, BrokerConfig> all = new LinkedHashMap<>();
        open.values().forEach(each -> all.put(each.endpoint(), each.config()));
        node.config().controllerListeners().forEach(each -> all.put(each, node.config()));
        try {
            onChanged.accept(all);
        } catch (RuntimeException e) {
            LOG.error("HTTP lacks the users of some listeners: {}", Reason.of(e));
        }
    }

    /** See {@link io.highwater.broker.net.Listener#turnClientsAway}. Any thread; takes no lock. */
    void turnClientsAway(boolean away) {
        open.values().forEach(each -> each.listener().turnClientsAway(away));
    }

    /** See {@link io.highwater.broker.net.Listener#disconnectClients}. Any thread; takes no lock. */
    void disconnectClients() {
        open.values().forEach(each -> each.listener().disconnectClients());
    }

    /** Closes all for good; with {@code reset} as the end of the process would. */
    synchronized void closeAll(boolean reset) {
        closed = true;
        List.copyOf(open.values()).forEach(each -> close(each, reset));
    }

    private void close(OpenListener listener, boolean reset) {
        open.remove(listener.endpoint().name());
        try {
            listener.close(node.certificates(), waits, reset);
        } catch (IOException | RuntimeException e) {
            LOG.warn("could not close {} cleanly", listener, e);
        }
    }
}
