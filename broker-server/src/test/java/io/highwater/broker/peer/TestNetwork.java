package io.highwater.broker.peer;

import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.net.Loopback;
import io.highwater.broker.security.Certificates;
import io.highwater.broker.time.SteppedClock;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PeerAddresses;
import io.highwater.scheduling.Clock;
import io.vertx.core.Vertx;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/** The name server and the time of connections to other brokers. */
public final class TestNetwork implements AutoCloseable {
    /** Resolves to 127.0.0.1, unless {@link #nextLookupIsDead} was called. */
    public static final String HOST = "peer.test";

    public final SteppedClock clock = new SteppedClock();
    private final Queue<InetAddress> oldAddresses = new ConcurrentLinkedQueue<>();
    private final List<Closeable> sockets = new ArrayList<>();

    public PeerConnector connector(Vertx vertx, LiveConfig config, Supplier<ClusterImage> image) {
        HostResolver hosts = new HostResolver(vertx, host -> {
            InetAddress old = oldAddresses.poll();
            return old == null ? InetAddress.getAllByName("127.0.0.1") : new InetAddress[] {old};
        });
        Certificates certificates = new Certificates(config.current(), Clock.SYSTEM);
        sockets.add(certificates::close);
        return new PeerConnector(vertx, config, certificates, image, PeerAddresses.NONE, hosts, clock);
    }

    /** The next lookup gives an address that ignores attempts to connect to this port. Needs Linux. */
    public void nextLookupIsDead(int port) throws IOException {
        // On an address from which other tests connect, one of their sockets may have this port.
        ServerSocket full = new ServerSocket(port, 1, Loopback.assume("127.77.0.2"));
        sockets.add(full);
        try {
            while (true) {
                Socket waiting = new Socket();
                sockets.add(waiting);
                waiting.connect(full.getLocalSocketAddress(), 100);
            }
        } catch (SocketTimeoutException queueIsFull) {
            oldAddresses.add(full.getInetAddress());
        }
    }

    @Override
    public void close() throws IOException {
        for (Closeable socket : sockets) {
            socket.close();
        }
    }
}
