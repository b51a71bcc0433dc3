package io.highwater.benchmark.load;

import io.highwater.benchmark.nodes.MeasuredNode;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;

/** Sends one request at a time, and never copies records in Java. Only an interrupt ends a wait. For one thread. */
final class DirectConnection implements AutoCloseable {
    /** A request that can be sent again and again, by any thread. */
    record Frame(RequestHeader header, ByteBuffer bytes) {
        static Frame of(AbstractRequest request) {
            RequestHeader header = DirectRequests.header(request);
            ByteBuffer body = request.serializeWithHeader(header);
            ByteBuffer bytes = ByteBuffer.allocateDirect(Integer.BYTES + body.remaining());
            return new Frame(header, bytes.putInt(body.remaining()).put(body).flip());
        }
    }

    private final SocketChannel channel;
    private ByteBuffer received = ByteBuffer.allocateDirect(Integer.BYTES);

    DirectConnection(MeasuredNode node) throws IOException {
        channel = node.openChannel();
    }

    /** Fails if the response has an error. Its records are valid until the next call. */
    AbstractResponse ask(Frame request) throws IOException {
        ByteBuffer bytes = request.bytes().duplicate();
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
        AbstractResponse response =
                AbstractResponse.parseResponse(read(read(Integer.BYTES).getInt()), request.header());
        Map<Errors, Integer> errors = response.errorCounts();
        if (!Set.of(Errors.NONE).containsAll(errors.keySet())) {
            throw new IOException(request.header().apiKey() + " failed: " + errors);
        }
        return response;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    private ByteBuffer read(int sizeBytes) throws IOException {
        if (received.capacity() < sizeBytes) {
            received = ByteBuffer.allocateDirect(2 * sizeBytes);
        }
        received.clear().limit(sizeBytes);
        while (received.hasRemaining()) {
            if (channel.read(received) < 0) {
                throw new EOFException("the node has closed a connection");
            }
        }
        return received.flip();
    }
}
