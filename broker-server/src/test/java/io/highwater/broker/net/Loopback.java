package io.highwater.broker.net;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;

/** The loopback addresses other than 127.0.0.1. Linux has all of 127.0.0.0/8, but macOS does not, and IPv6 may be off. */
public final class Loopback {
    private Loopback() {}

    /** Returns the address for a socket, or skips the test if this machine lacks it. */
    public static InetAddress assume(String address) throws IOException {
        assumeTrue(has(address), "this machine lacks the loopback address " + address);
        return InetAddress.getByName(address);
    }

    /** For a test that is of use without the address too. */
    public static boolean has(String address) throws IOException {
        try (Socket socket = new Socket()) {
            socket.bind(new InetSocketAddress(InetAddress.getByName(address), 0));
            return true;
        } catch (SocketException missing) {
            return false;
        }
    }
}
