package io.highwater.testkit;

import io.highwater.broker.boot.BoundPorts;
import io.highwater.broker.boot.Reason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * A loopback port of a broker that stays the same. It is reserved, so that no other cluster picks it. Where a bound
 * socket would {@link BoundPorts keep clients waiting}, clusters hold the UDP port of the same number instead.
 * One thread at a time.
 *
 * <p>It is below the ports that operating systems give to outgoing connections: one of these could take it in the moment
 * when a broker stops or starts.
 */
final class ReservedPort implements AutoCloseable {
    private static final int LOWEST = 15_000;
    private static final int HIGHEST = 32_767;
    private static final int MAX_PORT = 65_535;
    private static final int ATTEMPTS = 100;

    private final InetSocketAddress address;
    private @Nullable Socket holder;
    private @Nullable DatagramSocket claim;

    private ReservedPort(Socket holder) {
        this.holder = holder;
        this.address = new InetSocketAddress(holder.getLocalAddress(), holder.getLocalPort());
        if (!BoundPorts.ARE_HARMLESS) {
            unbind();
        }
    }

    /** Reserves any free port. */
    static ReservedPort free() {
        for (int attempt = 1; ; attempt++) {
            try {
                int port = ThreadLocalRandom.current().nextInt(LOWEST, HIGHEST + 1);
                InetSocketAddress address = resolve(TestListeners.LOOPBACK, port);
                return BoundPorts.ARE_HARMLESS ? new ReservedPort(bind(address, false)) : claimed(address);
            } catch (UncheckedIOException e) {
                if (attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    /** Claims first: the test of the TCP port could disturb the start of a broker that owns it. */
    private static ReservedPort claimed(InetSocketAddress address) {
        DatagramSocket claim;
        try {
            claim = new DatagramSocket(address);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot reserve port " + address.getPort(), e);
        }
        try {
            ReservedPort port = new ReservedPort(bind(address, false));
            port.claim = claim;
            return port;
        } catch (UncheckedIOException e) {
            claim.close();
            throw e;
        }
    }

    /** Reserves the port that a test has asked for; an empty host stands for all addresses. */
    static ReservedPort fixed(String host, int port) {
        if (port < 0 || port > MAX_PORT) {
            throw new IllegalArgumentException("a port is 0 to " + MAX_PORT + ", not " + port);
        }
        try {
            return new ReservedPort(bind(resolve(host.isEmpty() ? "0.0.0.0" : host, port), true));
        } catch (UncheckedIOException e) {
            throw new IllegalStateException(
                    "cannot listen on " + host + ":" + port + ": " + Reason.of(e.getCause() == null ? e : e.getCause())
                            + ". Another program or cluster may have the port; in Spring tests, that of an earlier"
                            + " class without @DirtiesContext",
                    e);
        }
    }

    private static InetSocketAddress resolve(String host, int port) {
        return new InetSocketAddress(host, port);
    }

    int number() {
        return address.getPort();
    }

    /** Lets the broker listen on the port. */
    void release() {
        unbind();
        reserve(); // this time with reuse, which a listener needs
    }

    /** Reserves the port again, when the broker no longer listens on it. */
    void reserve() {
        if (holder == null && BoundPorts.ARE_HARMLESS) {
            holder = bind(address, true);
        }
    }

    @Override
    public void close() {
        unbind();
        if (claim != null) {
            claim.close();
        }
    }

    private void unbind() {
        if (holder != null) {
            close(holder);
            holder = null;
        }
    }

    /** @param reused whether the port is free although there are ended connections, or other reservations of this kind */
    private static Socket bind(InetSocketAddress address, boolean reused) {
        // Bound, but not listening or connected: the system gives the port to no other program.
        Socket socket = new Socket();
        try {
            socket.setReuseAddress(reused);
            socket.bind(address);
            return socket;
        } catch (IOException e) {
            close(socket);
            throw new UncheckedIOException("cannot reserve port " + address.getPort(), e);
        }
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** On 127.0.0.1, which brokers advertise. The JDK's own loopback address is ::1 if it is told to prefer IPv6. */
    static InetSocketAddress address(int port) throws UnknownHostException {
        return new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), port);
    }
}
