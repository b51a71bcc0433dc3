package io.highwater.itests.limits;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/** A connection that reads only what it is told to. */
final class RawConnection implements Closeable {
    static final int CLOSED = -1;
    static final int SILENT = -2;

    private static final int TIMEOUT_MS = 120_000;

    private final Socket socket;
    private final DataInputStream in;

    /** Logs in with PLAIN. The password is the name. */
    RawConnection(int port, String user) throws IOException {
        this(new Socket(), port);
        call(new SaslHandshakeRequestData().setMechanism("PLAIN"), 1);
        call(
                new SaslAuthenticateRequestData()
                        .setAuthBytes(("\0" + user + "\0" + user).getBytes(StandardCharsets.UTF_8)),
                1);
    }

    /** Without a login. */
    RawConnection(Socket unconnected, int port) throws IOException {
        socket = unconnected;
        socket.setReceiveBufferSize(4 << 10);
        socket.setTcpNoDelay(true);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MS);
        in = new DataInputStream(socket.getInputStream());
    }

    @SuppressWarnings("TypeParameterUnusedInFormals")
    <A extends ApiMessage> A call(ApiMessage body, int version) throws IOException {
        send(frame(body, version));
        return receive(ApiKeys.forId(body.apiKey()), (short) version);
    }

    static ByteBuffer frame(ApiMessage body, int version) {
        RequestHeader header = new RequestHeader(ApiKeys.forId(body.apiKey()), (short) version, "raw", 1);
        ByteBuffer request = RequestUtils.serialize(header.data(), header.headerVersion(), body, (short) version);
        return ByteBuffer.allocate(Integer.BYTES + request.remaining())
                .putInt(request.remaining())
                .put(request)
                .flip();
    }

    /** If the node has closed the connection, the next read shows that. */
    void send(ByteBuffer frame) throws IOException {
        try {
            socket.getOutputStream().write(frame.array(), frame.arrayOffset(), frame.limit());
        } catch (SocketException closed) {
            socket.close();
        }
    }

    /** Null if the node has closed the connection. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    <A extends ApiMessage> A receive(ApiKeys api, short version) throws IOException {
        int sizeBytes = awaitSize(TIMEOUT_MS);
        if (sizeBytes == SILENT) {
            throw new SocketTimeoutException("no response to " + api.name);
        } else if (sizeBytes == CLOSED) {
            return null;
        }
        ByteBufferAccessor bytes = new ByteBufferAccessor(ByteBuffer.wrap(in.readNBytes(sizeBytes)));
        new ResponseHeaderData().read(bytes, api.responseHeaderVersion(version));
        ApiMessage answer = api.messageType.newResponse();
        answer.read(bytes, version);
        return (A) answer;
    }

    /** Reads only the size of the next response; or {@link #CLOSED} or {@link #SILENT}. */
    int awaitSize(int timeoutMs) throws IOException {
        try {
            socket.setSoTimeout(timeoutMs);
            return in.readInt();
        } catch (SocketTimeoutException e) {
            return SILENT;
        } catch (EOFException | SocketException e) {
            return CLOSED;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
