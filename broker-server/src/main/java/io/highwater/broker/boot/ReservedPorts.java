package io.highwater.broker.boot;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.ListenerEndpoint;
import io.highwater.controlplane.Hosts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reserves the ports of all listeners at the beginning of the start, until each listener opens its port. So a port that
 * is in use is found before anything is written to disk, and the number of a free port is known before it is
 * advertised. Nobody can connect to a reserved port. Main thread only.
 */
final class ReservedPorts implements AutoCloseable {
    /** The name of the HTTP port among those of the listeners. */
    static final String HTTP = "highwater.http.port";

    private final Map<String, Socket> reserved = new LinkedHashMap<>();

    private ReservedPorts() {}

    /**
     * Reserves the ports of all listeners, and that of HTTP if it is enabled.
     *
     * @throws StartRefusedException if a port is not available; then none is reserved
     */
    static ReservedPorts of(BrokerConfig config) {
        ReservedPorts ports = of(config.listeners());
        try {
            if (config.http().port() >= 0) {
                ports.reserve(
                        HTTP, HTTP + ": ", config.http().host(), config.http().port());
            }
            return ports;
        } catch (StartRefusedException e) {
            ports.close();
            throw e;
        }
    }

    static ReservedPorts of(List<ListenerEndpoint> listeners) {
        ReservedPorts ports = new ReservedPorts();
        try {
            for (ListenerEndpoint each : listeners) {
                ports.reserve(each.name(), each.name() + "://", each.host(), each.port());
            }
            return ports;
        } catch (StartRefusedException e) {
            ports.close();
            throw e;
        }
    }

    /** The port of each listener, by its name. */
    Map<String, Integer> byListener() {
        Map<String, Integer> ports = new LinkedHashMap<>();
        reserved.forEach((name, socket) -> ports.put(name, socket.getLocalPort()));
        return ports;
    }

    /** The port of a listener. */
    int port(String listener) {
        return socket(reserved.get(listener), listener).getLocalPort();
    }

    /** Releases a port and returns it. The caller must open it immediately. */
    int release(String listener) {
        Socket socket = socket(reserved.remove(listener), listener);
        int port = socket.getLocalPort();
        close(socket);
        return port;
    }

    @Override
    public void close() {
        reserved.values().forEach(ReservedPorts::close);
        reserved.clear();
    }

    private void reserve(String name, String prefix, String host, int port) {
        // Bound but not listening. With reuse, because connections of a former process may still be in the state
        // TIME_WAIT.
        Socket socket = new Socket();
        try {
            socket.setReuseAddress(true);
            socket.bind(host.isEmpty() ? new InetSocketAddress(port) : new InetSocketAddress(host, port));
            reserved.put(name, socket);
            if (port != 0 && !BoundPorts.ARE_HARMLESS) {
                socket.close(); // clients know this port, and must be refused at once
            }
        } catch (IOException | IllegalArgumentException e) {
            close(socket);
            throw new StartRefusedException(
                    "cannot listen on " + prefix + Hosts.withPort(host, port) + ": " + Reason.of(e), e);
        }
    }

    private static Socket socket(@Nullable Socket socket, String listener) {
        if (socket == null) {
            throw new IllegalStateException("no port is reserved for " + listener);
        }
        return socket;
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
