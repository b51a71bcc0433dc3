package io.highwater.benchmark.costs;

import io.highwater.benchmark.nodes.Poll;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.utils.Utils;

/** Sends requests as they are given. A client would take more time than the broker, and send other requests too. */
final class CostConnection implements AutoCloseable {
    /** A request that can be sent again and again. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Request(RequestHeader header, byte[] bytes) {
        /** In the newest stable version. */
        static Request of(ApiMessage body) {
            return of(body, ApiKeys.forId(body.apiKey()).latestVersion(false));
        }

        static Request of(ApiMessage body, int version) {
            var header = new RequestHeader(ApiKeys.forId(body.apiKey()), (short) version, "benchmark", 0);
            ByteBuffer bytes = RequestUtils.serialize(header.data(), header.headerVersion(), body, (short) version);
            ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + bytes.remaining());
            return new Request(
                    header, frame.putInt(bytes.remaining()).put(bytes).array());
        }
    }

    private final Socket socket;
    private final DataInputStream in;
    private byte[] received = new byte[0];

    CostConnection(Socket socket) throws IOException {
        this.socket = socket;
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    }

    AbstractResponse ask(ApiMessage body) throws Exception {
        return ask(Request.of(body));
    }

    /** Asks again after an error that may pass, as a client does, and fails on any other. */
    AbstractResponse ask(Request request) throws Exception {
        AtomicReference<AbstractResponse> response = new AtomicReference<>();
        Poll.until(request.header.apiKey() + " to succeed", () -> {
            send(request);
            response.set(receive(request));
            return true;
        });
        return Objects.requireNonNull(response.get());
    }

    void send(Request request) throws IOException {
        socket.getOutputStream().write(request.bytes);
    }

    /** Fails on errors other than the expected ones. The records of the response are valid until the next call. */
    AbstractResponse receive(Request request, Errors... expected) throws IOException, ExecutionException {
        int sizeBytes = in.readInt();
        if (received.length < sizeBytes) {
            received = new byte[2 * sizeBytes];
        }
        in.readFully(received, 0, sizeBytes);
        var response = AbstractResponse.parseResponse(ByteBuffer.wrap(received, 0, sizeBytes), request.header);
        for (Errors error : response.errorCounts().keySet()) {
            if (error != Errors.NONE && !List.of(expected).contains(error)) {
                throw new ExecutionException(error.exception(request.header.apiKey() + " failed with " + error));
            }
        }
        return response;
    }

    @Override
    public void close() {
        Utils.closeQuietly(socket, "a connection");
    }
}
