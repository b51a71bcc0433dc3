package io.highwater.benchmark.load;

import io.highwater.benchmark.nodes.MeasuredNode;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;

/** Sends requests without a client, where a client would need more of the shared cores than the broker. */
public final class DirectRequests {
    private DirectRequests() {}

    /** Sends one after the other on a new connection, and returns the errors in their responses. */
    static Set<Errors> send(MeasuredNode node, List<? extends AbstractRequest> requests) throws IOException {
        Set<Errors> errors = new HashSet<>();
        try (Socket socket = node.connect()) {
            for (AbstractRequest request : requests) {
                errors.addAll(AbstractResponse.parseResponse(ask(socket, request), header(request))
                        .errorCounts()
                        .keySet());
            }
        }
        errors.remove(Errors.NONE);
        return errors;
    }

    /** Returns the response with its header. */
    public static ByteBuffer ask(MeasuredNode node, AbstractRequest request) throws IOException {
        try (Socket socket = node.connect()) {
            return ask(socket, request);
        }
    }

    public static RequestHeader header(AbstractRequest request) {
        return new RequestHeader(request.apiKey(), request.version(), "benchmark", 0);
    }

    private static ByteBuffer ask(Socket socket, AbstractRequest request) throws IOException {
        ByteBuffer bytes = request.serializeWithHeader(header(request));
        ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + bytes.remaining());
        frame.putInt(bytes.remaining()).put(bytes);
        socket.getOutputStream().write(frame.array());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return ByteBuffer.wrap(in.readNBytes(in.readInt()));
    }
}
