package io.highwater.testkit;

import io.highwater.scheduling.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards the bytes of all connections between the brokers of a cluster, so that a test can stop them. There is one
 * listening socket for each pair of calling broker and called port, and one thread for all. After a cut, sockets are
 * not read in that direction: the bytes wait, as in a network that loses every packet, and the other side does not
 * notice the end of a connection.
 */
final class Relays implements AutoCloseable {
    /** Bytes that are moved at once. */
    private static final int CHUNK_BYTES = 256 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(Relays.class);
    private static final long CLOSE_WAIT_SECONDS = 10;

    private final NetworkLinks links;
    private final Selector selector;
    private final Thread thread;
    private final Map<Route, Integer> ports = new ConcurrentHashMap<>();
    private final Map<Integer, Integer> callerByLocalPort = new ConcurrentHashMap<>();
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private volatile boolean closing;

    // Used by the thread only.
    private final ByteBuffer chunk = ByteBuffer.allocateDirect(CHUNK_BYTES);
    private final Set<RelayedConnection> connections = new HashSet<>();
    private final Set<Integer> unreachable = new HashSet<>();
    private final List<ServerSocketChannel> servers = new ArrayList<>();

    /** From one broker to a port of another one. */
    private record Route(int caller, int called, InetSocketAddress target) {}

    /** Starts the thread; listening sockets are opened when they are needed. */
    Relays(NetworkLinks links) {
        this.links = links;
        try {
            this.selector = Selector.open();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        this.thread = Threads.create("highwater-testkit-relays", this::run);
        thread.start();
    }

    /**
     * The loopback port to which {@code caller} has to connect to reach {@code target}, a port of {@code called}. Any
     * thread.
     */
    int toward(int caller, int called, InetSocketAddress target) {
        return ports.computeIfAbsent(new Route(caller, called, target), this::open);
    }

    /** The broker whose connection comes from a local port; null if it is not a relayed connection. Any thread. */
    @Nullable
    Integer callerAt(int localPort) {
        return callerByLocalPort.get(localPort);
    }

    /** Called after a cut or heal. When it returns, the change applies to all further bytes. */
    void onLinksChanged() {
        await(() -> List.copyOf(connections).forEach(RelayedConnection::onLinks));
    }

    /** Called when a broker has ended. Ends its connections, and refuses new ones until {@link #onUp}. */
    void onDown(int node) {
        await(() -> {
            unreachable.add(node);
            List.copyOf(connections).forEach(connection -> connection.onDown(node));
        });
    }

    /** Called when a broker starts. */
    void onUp(int node) {
        await(() -> unreachable.remove(node));
    }

    @Override
    public void close() {
        closing = true;
        selector.wakeup();
        try {
            thread.join(TimeUnit.SECONDS.toMillis(CLOSE_WAIT_SECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private int open(Route route) {
        try {
            ServerSocketChannel server = ServerSocketChannel.open();
            server.bind(ReservedPort.address(0));
            server.configureBlocking(false);
            run(() -> {
                servers.add(server);
                server.register(selector, SelectionKey.OP_ACCEPT, route);
            });
            return server.socket().getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot open a relay for " + route, e);
        }
    }

    private interface SelectorTask {
        void run() throws IOException;
    }

    private void run(SelectorTask task) {
        tasks.add(() -> {
            try {
                task.run();
            } catch (IOException e) {
                LOG.warn("A relay has failed", e);
            }
        });
        selector.wakeup();
    }

    private void await(SelectorTask task) {
        if (closing) {
            return;
        }
        CountDownLatch done = new CountDownLatch(1);
        run(() -> {
            task.run();
            done.countDown();
        });
        try {
            if (!done.await(CLOSE_WAIT_SECONDS, TimeUnit.SECONDS) && !closing) {
                throw new IllegalStateException("the relays' thread does not respond");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    // ---- the thread

    private void run() {
        try {
            while (!closing) {
                selector.select(this::onReady);
                for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                    task.run();
                }
            }
        } catch (IOException | ClosedSelectorException e) {
            LOG.error("The relays between brokers have failed", e);
        } finally {
            List.copyOf(connections).forEach(RelayedConnection::reset);
            servers.forEach(Relays::closeQuietly);
            closeQuietly(selector);
        }
    }

    private void onReady(SelectionKey key) {
        if (key.attachment() instanceof Route route) {
            accept((ServerSocketChannel) key.channel(), route);
        } else if (key.attachment() instanceof RelayedConnection connection) {
            connection.onReady(key);
        }
    }

    private void accept(ServerSocketChannel server, Route route) {
        try {
            SocketChannel caller = server.accept();
            if (caller == null) {
                return;
            }
            RelayedConnection connection =
                    new RelayedConnection(this, route.caller, route.called, route.target, caller);
            connections.add(connection);
            if (unreachable.contains(route.called)) {
                connection.onDown(route.called);
            } else if (unreachable.contains(route.caller)) {
                connection.reset(); // its threads take a moment to end, and a heartbeat would unfence it
            } else {
                connection.onLinks();
            }
        } catch (IOException e) {
            LOG.warn("Cannot relay a connection of broker {} to broker {}", route.caller, route.called, e);
        }
    }

    // ---- for connections

    boolean isOpen(int from, int to) {
        return links.isOpen(from, to);
    }

    Selector selector() {
        return selector;
    }

    /** A shared buffer, empty; its content must be moved before the next use. */
    ByteBuffer chunk() {
        return chunk.clear();
    }

    void onConnecting(int caller, int localPort) {
        callerByLocalPort.put(localPort, caller);
    }

    void onClosed(RelayedConnection connection, int localPort) {
        connections.remove(connection);
        callerByLocalPort.remove(localPort);
    }

    static void closeQuietly(AutoCloseable what) {
        try {
            what.close();
        } catch (Exception e) {
            LOG.debug("Cannot close {}", what, e);
        }
    }
}
