package io.highwater.broker.boot;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** What this system does with a port that is bound, but not listened on. */
public final class BoundPorts {
    /**
     * Whether such a socket disturbs nobody, as on Linux: a listener can open beside it, and until then connections are
     * refused. macOS allows no such listener, and lets connections wait for their timeout. Only the first is quick to try.
     */
    public static final boolean ARE_HARMLESS = canListenWhileBound();

    private BoundPorts() {}

    private static boolean canListenWhileBound() {
        try (Socket bound = new Socket();
                ServerSocket listener = new ServerSocket()) {
            bound.setReuseAddress(true);
            bound.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            listener.bind(bound.getLocalSocketAddress());
            return true;
        } catch (IOException refused) {
            return false;
        }
    }
}
