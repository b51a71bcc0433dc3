package io.highwater.benchmark.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.junit.jupiter.api.Test;

class ReplayedRoundTest {
    private static final int LARGE_BYTES = 100_000;

    @Test
    void eachFaultIsCountedAndTheClientConnectsAgain() throws Exception {
        FaultCounts faults = new FaultCounts("test");
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            FutureTask<Boolean> node = new FutureTask<>(() -> failThreeTimes(server));
            new Thread(node).start();
            Map<String, Object> settings = Map.of("bootstrap.servers", "127.0.0.1:" + server.getLocalPort());
            Fleet.Round round = new ReplayedRound(settings, 1, index -> new Asker(), faults);

            round.run();
            round.finish();

            assertThat(faults.lostConnections()).isEqualTo(1);
            assertThat(faults.errors()).isEqualTo(2);
            assertThat(node.get()).isTrue();
        }
    }

    /** Closes, gives an error, gives a wrong size, and then serves. Returns whether the client then closed. */
    private static boolean failThreeTimes(ServerSocket server) throws IOException {
        server.accept().close();
        try (Socket socket = server.accept()) {
            answer(socket, Errors.INVALID_REQUEST);
        }
        boolean closed = false;
        for (int sizeBytes : new int[] {LARGE_BYTES - 1, LARGE_BYTES}) {
            try (Socket socket = server.accept()) {
                answer(socket, Errors.NONE);
                read(socket);
                write(socket, ByteBuffer.allocate(sizeBytes));
                closed = socket.getInputStream().read() < 0;
            }
        }
        return closed;
    }

    private static void answer(Socket socket, Errors error) throws IOException {
        ByteBuffer request = read(socket);
        RequestHeader header = RequestHeader.parse(request);
        var response = header.toResponseHeader();
        var body = new ApiVersionsResponseData().setErrorCode(error.code());
        write(socket, RequestUtils.serialize(response.data(), response.headerVersion(), body, header.apiVersion()));
    }

    private static ByteBuffer read(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return ByteBuffer.wrap(in.readNBytes(in.readInt()));
    }

    private static void write(Socket socket, ByteBuffer response) throws IOException {
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        out.writeInt(response.remaining());
        out.write(response.array(), response.arrayOffset(), response.remaining());
    }

    private static final class Asker implements ReplayedClient {
        private boolean isDone;

        @Override
        public ReplayedRequest nextRequest() {
            return new ReplayedRequest(MetadataRequest.Builder.allTopics().build());
        }

        @Override
        public boolean onResponse(int sizeBytes) {
            isDone = sizeBytes == LARGE_BYTES;
            return isDone;
        }

        @Override
        public boolean isDone() {
            return isDone;
        }
    }
}
