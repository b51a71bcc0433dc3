package io.highwater.broker.cli.demo;

import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.cli.local.ClusterFolder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;

/** Refuses a demo or lesson whose ports are taken, before it writes anything. */
final class UnusedPorts {
    /** Windows takes two seconds to report a refusal, while a listener on loopback accepts at once. */
    private static final int MAX_CONNECT_MS = 200;

    private UnusedPorts() {}

    static void check(int basePort, int... offsets) {
        for (int offset : offsets) {
            if (accepts(basePort + offset)) {
                throw new StartRefusedException("port " + (basePort + offset)
                        + " is in use: stop the program that has it, or use another --base-port");
            }
        }
    }

    private static boolean accepts(int port) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(
                    new InetSocketAddress(InetAddress.getAllByName(ClusterFolder.HOST)[0], port), MAX_CONNECT_MS);
            return true;
        } catch (IOException refused) {
            return false;
        }
    }
}
