package io.highwater.cli.local;

import io.highwater.broker.boot.StartRefusedException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;

/** Finds out which ports of the loopback address are in use. */
public final class LocalPorts {
    /** Windows takes two seconds to report a refusal, while a listener on loopback accepts at once. */
    private static final int MAX_CONNECT_MS = 200;

    private LocalPorts() {}

    /** Refuses a demo or lesson whose ports are taken, before it writes anything. */
    public static void requireUnused(int basePort, int... offsets) {
        for (int offset : offsets) {
            if (listens(basePort + offset)) {
                throw new StartRefusedException("port " + (basePort + offset)
                        + " is in use: stop the program that has it, or use another --base-port");
            }
        }
    }

    public static boolean listens(int port) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(
                    new InetSocketAddress(InetAddress.getAllByName(ClusterFolder.HOST)[0], port), MAX_CONNECT_MS);
            return true;
        } catch (IOException refused) {
            return false;
        }
    }
}
