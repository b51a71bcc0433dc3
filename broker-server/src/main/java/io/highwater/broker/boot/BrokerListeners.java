package io.highwater.broker.boot;

import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.ListenerChanges;
import io.highwater.broker.config.ListenerEndpoint;
import io.highwater.controlplane.access.PluginThreads;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

    private final NodeParts node;
    private final RequestRouter router;
    private final Waits waits;
    private final Consumer<Map<ListenerEndpoint, BrokerConfig>> onChanged;
    private final Executor thread = PluginThreads.pool("listeners", 1);

    /** By name. Changed with the lock of this object. */
    private final Map<String, OpenListener> open = new ConcurrentHashMap<>();

    private boolean closed;

    /** @param onChanged gets all listeners of the node, each with its settings, if they are not those of the file */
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

    /** Opens all listeners. Only those of the file can stop the start: a stored setting is changed at a running node. */
    synchronized void start(ReservedPorts held) throws IOException {
        node.live().beforeChange((then, named) -> check(then));
        node.live().onChange(changed -> thread.execute(() -> follow(false)));
        BrokerConfig now = node.live().current();
        for (ListenerEndpoint endpoint : node.config().brokerListeners()) {
            waits.starting(
                    () -> "the users and ACLs of listener " + endpoint.name(),
                    node.controlPlane().securityMetadata().loadedFor(endpoint.name()));
            OpenListener listener =
                    now.listeners().contains(endpoint) ? ofFile(endpoint, held.port(endpoint.name()), now) : null;
            held.release(endpoint.name());
            if (listener != null) {
                // Before the start, because a start that takes too long may still open the port.
                open.put(endpoint.name(), listener);
                waits.opening(listener.toString(), listener.start(node.certificates()));
            }
        }
        follow(node.config().brokerListeners().stream()
                .anyMatch(each -> ListenerChanges.needsReopening(each, node.config(), now)));
    }

    private OpenListener ofFile(ListenerEndpoint endpoint, int port, BrokerConfig now) {
        try {
            return OpenListener.of(endpoint, port, now, router, node);
        } catch (StartRefusedException e) {
            if (now.ofThisBroker().isEmpty()) {
                throw e;
            }
            OpenListener listener = OpenListener.of(endpoint, port, node.config(), router, node);
            LOG.warn("{} has the settings of the file, not its dynamic ones: {}", listener, e.getMessage());
            return listener;
        }
    }

    /** Tries the security and the port of each listener that a change would open. */
    private void check(BrokerConfig then) {
        BrokerConfig now = node.live().current();
        for (ListenerEndpoint endpoint : then.brokerListeners()) {
            if (!now.listeners().contains(endpoint) || ListenerChanges.needsReopening(endpoint, now, then)) {
                OpenListener.secure(endpoint, then, router, node).close();
                if (open.values().stream().noneMatch(each -> each.listener().port() == endpoint.port())) {
                    ReservedPorts.of(List.of(endpoint)).close();
                }
            }
        }
    }

    private synchronized void follow(boolean hasChanged) {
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
                replace(old, endpoint, now);
            }
        }
        if (hasChanged || !open.equals(before)) {
            report();
        }
    }

    /** The old one stays if the new one cannot be secured. */
    private void replace(@Nullable OpenListener old, ListenerEndpoint endpoint, BrokerConfig now) {
        OpenListener next = null;
        try {
            next = OpenListener.of(
                    endpoint, old == null ? endpoint.port() : old.listener().port(), now, router, node);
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
