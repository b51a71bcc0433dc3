package io.highwater.benchmark.fleet;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.TimeUnit;

/** A proxy that gives each connection a link of its own speed. A connection ends when either side closes it. */
final class SlowLinks implements AutoCloseable {
    /** Small, so that a node that does not read stops the link. */
    private static final int SOCKET_BUFFER_BYTES = 64 << 10;

    private static final int PORTION_BYTES = 16 << 10;
    private static final int BACKLOG = 1000;

    /** A link that stood still makes up for no more than this, which covers a thread that wakes late. */
    private static final long MAX_CATCH_UP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ServerSocket server = new ServerSocket();
    private final InetSocketAddress node;
    private final int bytesPerSecond;

    SlowLinks(InetSocketAddress own, InetSocketAddress node, int bytesPerSecond) throws IOException {
        this.node = node;
        this.bytesPerSecond = bytesPerSecond;
        server.setReceiveBufferSize(SOCKET_BUFFER_BYTES);
        server.bind(own, BACKLOG);
        new Thread(this::accept).start();
    }

    @Override
    public void close() throws IOException {
        server.close();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = server.accept();
                new Thread(() -> link(client)).start();
            }
        } catch (IOException closed) {
            // The round is over.
        }
    }

    private void link(Socket client) {
        try (client;
                Socket upstream = new Socket()) {
            upstream.setSendBufferSize(SOCKET_BUFFER_BYTES);
            upstream.connect(node);
            new Thread(() -> copy(upstream, client)).start();
            copy(client, upstream);
        } catch (IOException refused) {
            // The client counts the lost connection.
        }
    }

    private void copy(Socket from, Socket to) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            byte[] portion = new byte[PORTION_BYTES];
            long dueNanos = System.nanoTime();
            for (int read; (read = from.getInputStream().read(portion)) >= 0; ) {
                dueNanos = Math.max(dueNanos, System.nanoTime() - MAX_CATCH_UP_NANOS)
                        + TimeUnit.SECONDS.toNanos(read) / bytesPerSecond;
                TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
                to.getOutputStream().write(portion, 0, read);
            }
        } catch (IOException | InterruptedException ended) {
            // The client counts the lost connection, unless it has closed it.
        }
    }
}
