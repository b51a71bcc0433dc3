package io.highwater.itests.lifecycle;

import io.highwater.testkit.TestBroker;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Utils;

/** A connection for requests that the Java client cannot be made to send. For one thread. */
final class RawConnection implements AutoCloseable {
    private static final int TIMEOUT_MS = 20_000;

    private final Socket socket;
    private int correlationId;

    RawConnection(TestBroker broker) throws IOException {
        socket = new Socket(Utils.getHost(broker.address()), Utils.getPort(broker.address()));
        socket.setSoTimeout(TIMEOUT_MS);
    }

    /**
     * Returns a response without errors.
     *
     * @throws RetriableException if it has an error after which a client sends the request again
     * @throws AssertionError if it has another one
     */
    <R extends AbstractResponse> R send(AbstractRequest request, Class<R> responseType) throws IOException {
        return send(request, responseType, Errors.NONE);
    }

    /** The same, but {@code passing} is thrown like a retriable error. */
    <R extends AbstractResponse> R send(AbstractRequest request, Class<R> responseType, Errors passing)
            throws IOException {
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "raw", correlationId++);
        ByteBuffer body = request.serializeWithHeader(header);
        socket.getOutputStream()
                .write(ByteBuffer.allocate(Integer.BYTES + body.remaining())
                        .putInt(body.remaining())
                        .put(body)
                        .array());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        AbstractResponse response = AbstractResponse.parseResponse(ByteBuffer.wrap(bytes), header);
        for (Errors error : response.errorCounts().keySet()) {
            if (error.exception() instanceof RetriableException retriable) {
                throw retriable;
            }
            if (error != Errors.NONE && error == passing) {
                throw error.exception();
            }
            if (error != Errors.NONE) {
                throw new AssertionError("%s has failed with %s: %s".formatted(request.apiKey(), error, response));
            }
        }
        return responseType.cast(response);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
