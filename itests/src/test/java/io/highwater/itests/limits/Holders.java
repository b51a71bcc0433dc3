package io.highwater.itests.limits;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** Clients that make a node hold something for them. One whose connection ends connects again, until this is closed. */
final class Holders implements AutoCloseable {
    /** A slow client makes enough progress to count as alive. */
    private static final int SLOW_BYTES = 4 << 10;

    private static final long PAUSE_MS = 500;

    private final int port;
    private final @Nullable SSLSocketFactory tls;
    private final Manner manner;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final Set<Object> answered = ConcurrentHashMap.newKeySet();
    private final CountDownLatch closed = new CountDownLatch(1);

    /** What a client does after its request. */
    enum Manner {
        SILENT,
        SLOW,
        RESET
    }

    Holders(int port, @Nullable SSLSocketFactory tls, Manner manner) {
        this.port = port;
        this.tls = tls;
        this.manner = manner;
    }

    /** @param withheldBytes at the end of the request, which only a slow client sends */
    void add(ByteBuffer request, int withheldBytes) {
        Object client = new Object();
        threads.execute(() -> {
            do {
                Socket socket = new Socket();
                open.add(socket);
                try (socket) {
                    hold(client, socket, request.duplicate(), withheldBytes);
                } catch (IOException closedByEitherSide) {
                    open.remove(socket);
                }
            } while (pause());
        });
    }

    /** How many have got the first bytes of a response. */
    int answered() {
        return answered.size();
    }

    private void hold(Object client, Socket plain, ByteBuffer request, int withheldBytes) throws IOException {
        plain.setReceiveBufferSize(SLOW_BYTES);
        plain.setSoLinger(true, 0);
        plain.bind(new InetSocketAddress("127.0.0.2", 0)); // clients with one user and address count as one
        plain.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        if (closed.getCount() == 0) {
            return;
        }
        Socket socket = tls == null ? plain : tls.createSocket(plain, "localhost", port, false);
        send(socket, request, request.remaining() - withheldBytes);
        if (withheldBytes == 0) {
            if (socket.getInputStream().read() < 0) {
                return;
            }
            answered.add(client);
        }
        while (pause() && manner != Manner.RESET) {
            if (manner == Manner.SLOW && request.hasRemaining()) {
                send(socket, request, Math.min(SLOW_BYTES, request.remaining()));
            } else if (manner == Manner.SLOW && socket.getInputStream().readNBytes(SLOW_BYTES).length == 0) {
                return;
            }
        }
    }

    private static void send(Socket socket, ByteBuffer request, int bytes) throws IOException {
        socket.getOutputStream().write(request.array(), request.arrayOffset() + request.position(), bytes);
        request.position(request.position() + bytes);
    }

    /** False once this is closed. */
    private boolean pause() {
        try {
            return !closed.await(PAUSE_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        closed.countDown();
        for (Socket each : open) {
            each.close();
        }
        threads.shutdownNow();
        threads.close();
    }
}
