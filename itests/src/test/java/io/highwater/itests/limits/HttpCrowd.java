package io.highwater.itests.limits;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Connections to an HTTP port that read no more than the heads of their answers. Closing hangs them all up. */
final class HttpCrowd implements AutoCloseable {
    /** In place of a status: the node has closed the connection. */
    static final int CLOSED = 0;

    private static final int TIMEOUT_MS = 90_000;
    private static final Pattern LENGTH = Pattern.compile("(?i)content-length: (\\d+)");

    private final int port;
    private final InetAddress address;
    private final List<Socket> sockets = new ArrayList<>();

    /** Of so many sockets the first byte has been read. */
    private int answered;

    /** @param bytes of the body; 0 if it is not announced */
    record Head(int status, long bytes) {}

    HttpCrowd(int port) {
        this(port, InetAddress.getLoopbackAddress());
    }

    /** From a loopback address of its own. */
    HttpCrowd(int port, InetAddress address) {
        this.port = port;
        this.address = address;
    }

    /** On a new connection. */
    Socket send(byte[] request) throws IOException {
        Socket socket = new Socket();
        sockets.add(socket);
        socket.setReceiveBufferSize(4 << 10);
        socket.setSoTimeout(TIMEOUT_MS);
        socket.bind(new InetSocketAddress(address, 0));
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        try {
            socket.getOutputStream().write(request);
        } catch (SocketException closedByNode) {
            // Its head tells.
        }
        return socket;
    }

    /** Waits until each connection has the head of an answer, or is closed. */
    List<Head> heads() throws IOException {
        List<Head> heads = new ArrayList<>();
        for (Socket each : sockets) {
            heads.add(head(each));
        }
        return heads;
    }

    /** The same, and hangs up after each head, which makes room for the answers that wait. */
    List<Head> headsInTurn() throws IOException {
        List<Head> heads = new ArrayList<>();
        for (Socket each : sockets) {
            try (each) {
                heads.add(head(each));
            }
        }
        return heads;
    }

    /** Whether each connection has the first byte of an answer, or is closed. False if one is silent for so long. */
    boolean isAnswered(int silentMs) throws IOException {
        for (; answered < sockets.size(); answered++) {
            Socket next = sockets.get(answered);
            next.setSoTimeout(silentMs);
            try {
                int unused = next.getInputStream().read();
            } catch (SocketTimeoutException silent) {
                return false;
            } catch (SocketException reset) {
                // Its head tells.
            } finally {
                next.setSoTimeout(TIMEOUT_MS);
            }
        }
        return true;
    }

    static Head head(Socket socket) throws IOException {
        StringBuilder text = new StringBuilder();
        try {
            InputStream stream = socket.getInputStream();
            byte[] piece = new byte[512];
            while (text.indexOf("\r\n\r\n") < 0) {
                int length = stream.read(piece);
                if (length < 0) {
                    return new Head(CLOSED, 0);
                }
                text.append(new String(piece, 0, length, ISO_8859_1));
            }
        } catch (SocketException reset) {
            return new Head(CLOSED, 0);
        }
        Matcher length = LENGTH.matcher(text);
        int status = text.indexOf(" ") + 1;
        return new Head(
                Integer.parseInt(text.substring(status, status + 3)),
                length.find() ? Long.parseLong(length.group(1)) : 0);
    }

    @Override
    public void close() throws IOException {
        for (Socket each : sockets) {
            each.close();
        }
    }
}
