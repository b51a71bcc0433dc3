package io.highwater.itests.limits;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.highwater.broker.limits.memory.Pool;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Clients that hold as much real memory as they can for what a pool counts. They stay until this is closed. */
final class PoolFillers implements AutoCloseable {
    static final List<Pool> POOLS = List.of(
            Pool.FRAMES, Pool.REQUESTS, Pool.RESPONSES, Pool.HTTP, Pool.HTTP_REQUESTS, Pool.CONNECTIONS, Pool.LOGINS);

    /** Netty's pool has room for only one such frame in each of its chunks. */
    private static final int UPLOAD_BYTES = (2 << 20) + 1;

    private static final ByteBuffer UNFINISHED_UPLOAD =
            ByteBuffer.allocate(UPLOAD_BYTES).putInt(0, UPLOAD_BYTES);

    private static final byte[] UNFINISHED_HANDSHAKE =
            ByteBuffer.allocate(16_000).put(new byte[] {0x16, 3, 3, 0x40, 0}).array();

    private static final byte[] UNFINISHED_HTTP_REQUEST =
            ("GET /api/why?topic=" + "x".repeat(60_000)).getBytes(ISO_8859_1);

    private final BusyNode node;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Queue<Closeable> open = new ConcurrentLinkedQueue<>();

    PoolFillers(BusyNode node) {
        this.node = node;
    }

    /** Adds clients for about half of the pool. */
    void addSome(Pool pool) throws IOException {
        switch (pool) {
            case FRAMES -> repeat(32, () -> sendLater(logIn(), UNFINISHED_UPLOAD));
            case REQUESTS -> repeat(6, () -> sendLater(logIn(), RawConnection.frame(wideFetch(), 11)));
            case RESPONSES -> repeat(18, this::askForAllOffsets);
            case HTTP -> repeat(15, this::askOverHttp);
            case HTTP_REQUESTS -> repeat(75, () -> connect(2).getOutputStream().write(UNFINISHED_HTTP_REQUEST));
            case CONNECTIONS -> repeat(250, () -> connect(3).getOutputStream().write(UNFINISHED_HANDSHAKE));
            case LOGINS -> repeat(12, this::beginLargeLogin);
            default -> throw new IllegalArgumentException("nothing fills " + pool);
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    private static void repeat(int times, Step step) throws IOException {
        for (int i = 0; i < times; i++) {
            step.run();
        }
    }

    /** So often that the system's buffers do not take it all. */
    private void askForAllOffsets() throws IOException {
        RawConnection connection = logIn();
        var request = new OffsetFetchRequestData()
                .setGroupId(BusyNode.groupFor(ApiKeys.OFFSET_FETCH))
                .setTopics(null);
        repeat(3, () -> connection.send(RawConnection.frame(request, 5)));
    }

    private void askOverHttp() throws IOException {
        String request = "GET /api/groups HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer " + BusyNode.TOKEN;
        connect(2).getOutputStream().write((request + "\r\n\r\n").repeat(3).getBytes(ISO_8859_1));
    }

    private void beginLargeLogin() throws IOException {
        byte[] first = ("n,,n=" + BusyNode.SCRAM_USER + ",r=" + "x".repeat(200_000)).getBytes(UTF_8);
        Socket socket = connect(0);
        var unused = threads.submit(() -> {
            for (ByteBuffer frame : List.of(
                    RawConnection.frame(new SaslHandshakeRequestData().setMechanism("SCRAM-SHA-256"), 1),
                    RawConnection.frame(new SaslAuthenticateRequestData().setAuthBytes(first), 2))) {
                socket.getOutputStream().write(frame.array(), frame.arrayOffset(), frame.limit());
            }
            return socket;
        });
    }

    /** It waits for a partition without records. */
    private static FetchRequestData wideFetch() {
        var fetch =
                new FetchRequestData().setReplicaId(-1).setMaxWaitMs(3_600_000).setMinBytes(1 << 30);
        fetch.topics()
                .add(new FetchRequestData.FetchTopic()
                        .setTopic(BusyNode.TOPIC)
                        .setPartitions(IntStream.range(0, 9_000)
                                .mapToObj(index -> new FetchRequestData.FetchPartition().setPartition(index))
                                .toList()));
        return fetch;
    }

    private void sendLater(RawConnection connection, ByteBuffer frame) {
        var unused = threads.submit(() -> {
            connection.send(frame);
            return connection;
        });
    }

    private RawConnection logIn() throws IOException {
        RawConnection connection = new RawConnection(node.ports.get(0), BusyNode.ALL_RIGHTS);
        open.add(connection);
        return connection;
    }

    private Socket connect(int portIndex) throws IOException {
        Socket socket = new Socket();
        open.add(socket);
        socket.setReceiveBufferSize(4 << 10);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), node.ports.get(portIndex)));
        return socket;
    }

    @Override
    public void close() throws IOException {
        for (Closeable each : open) {
            each.close();
        }
        threads.shutdown();
    }
}
