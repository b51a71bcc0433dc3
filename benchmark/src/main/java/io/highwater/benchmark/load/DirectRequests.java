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
final class DirectRequests {
    private DirectRequests() {}

    /** Sends one after the other on a new connection, and returns the errors in their responses. */
    static Set<Errors> send(MeasuredNode node, List<? extends AbstractRequest> requests) throws IOException {
        Set<Errors> errors = new HashSet<>();
        try (Socket socket = node.connect()) {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            for (AbstractRequest request : requests) {
                RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "benchmark", 0);
                ByteBuffer bytes = request.serializeWithHeader(header);
                ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + bytes.remaining());
                frame.putInt(bytes.remaining()).put(bytes);
                socket.getOutputStream().write(frame.array());
                ByteBuffer response = ByteBuffer.wrap(in.readNBytes(in.readInt()));
                errors.addAll(AbstractResponse.parseResponse(response, header)
                        .errorCounts()
                        .keySet());
            }
        }
        errors.remove(Errors.NONE);
        return errors;
    }
}
