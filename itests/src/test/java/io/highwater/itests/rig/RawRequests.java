package io.highwater.itests.rig;

import io.highwater.testkit.TestBroker;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;

/** Sends any request to one broker, without a client. */
public final class RawRequests {
    private static final int TIMEOUT_MS = 60_000;

    private RawRequests() {}

    /** Sends one request on a new connection and returns its response. */
    public static <R extends AbstractResponse> R ask(TestBroker broker, AbstractRequest request, Class<R> answerType) {
        return ask(broker.address(), request, answerType);
    }

    /** The same for any listener. */
    public static <R extends AbstractResponse> R ask(String address, AbstractRequest request, Class<R> answerType) {
        return ask(address, request, answerType, TIMEOUT_MS);
    }

    /** The same for a response that may take long. */
    public static <R extends AbstractResponse> R ask(
            String address, AbstractRequest request, Class<R> answerType, int timeoutMs) {
        int colon = address.lastIndexOf(':');
        String host = address.substring(0, colon);
        int port = Integer.parseInt(address.substring(colon + 1));
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "raw", 1);
        try (Socket socket = new Socket(host, port)) {
            socket.setSoTimeout(timeoutMs);
            ByteBuffer frame = request.serializeWithHeader(header);
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(frame.remaining());
            out.write(frame.array(), frame.arrayOffset() + frame.position(), frame.remaining());
            out.flush();
            DataInputStream in = new DataInputStream(socket.getInputStream());
            byte[] answer = new byte[in.readInt()];
            in.readFully(answer);
            return answerType.cast(AbstractResponse.parseResponse(ByteBuffer.wrap(answer), header));
        } catch (IOException e) {
            throw new UncheckedIOException("no answer to " + request.apiKey(), e);
        }
    }
}
