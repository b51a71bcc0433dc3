package io.highwater.broker.net;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.ObjectSerializationCache;

/** A blocking client with one connection, which sends exactly the given bytes. */
public final class WireClient implements AutoCloseable {
    static final String CLIENT_ID = "wire client";
    private static final int TIMEOUT_MS = 60_000;

    private final Socket socket;
    private final DataInputStream in;

    /** Connects to a port of this machine. */
    public WireClient(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    /** The same from another address of this machine, such as 127.0.0.2. Skips the test if there is none. */
    public WireClient(int port, String from) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port, Loopback.assume(from), 0));
    }

    WireClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MS);
        in = new DataInputStream(socket.getInputStream());
    }

    /** The address of this client in the log of the server. */
    String address() {
        return socket.getLocalAddress().getHostAddress() + ":" + socket.getLocalPort();
    }

    void send(int correlationId, ApiMessage body, int version) throws IOException {
        sendRaw(frame(correlationId, body, version));
    }

    void sendRaw(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    /** Reads one response, and checks its correlation id and size. */
    ApiMessage receive(int correlationId, ApiKeys api, int version) throws IOException {
        byte[] payload = new byte[in.readInt()];
        in.readFully(payload);
        ByteBufferAccessor accessor = new ByteBufferAccessor(ByteBuffer.wrap(payload));
        int actualId = new ResponseHeaderData(accessor, api.responseHeaderVersion((short) version)).correlationId();
        if (actualId != correlationId) {
            throw new AssertionError("response to request " + actualId + " instead of " + correlationId);
        }
        ApiMessage answer = api.messageType.newResponse();
        answer.read(accessor, (short) version);
        if (accessor.remaining() > 0) {
            throw new AssertionError(accessor.remaining() + " bytes left over");
        }
        return answer;
    }

    /** Reads one frame. */
    byte[] receiveRaw() throws IOException {
        byte[] payload = new byte[in.readInt()];
        in.readFully(payload);
        return payload;
    }

    /** Sends one request and reads the response. */
    public ApiMessage call(int correlationId, ApiMessage body, int version) throws IOException {
        send(correlationId, body, version);
        return receive(correlationId, ApiKeys.forId(body.apiKey()), version);
    }

    /** Whether there are unread bytes. */
    boolean hasUnread() throws IOException {
        return in.available() > 0;
    }

    /** Whether the server closes the connection. Ignores all data before that. */
    boolean isClosedByServer() throws IOException {
        try {
            while (in.read() >= 0) {
                // ignored
            }
            return true;
        } catch (EOFException | SocketException e) {
            return true;
        } catch (SocketTimeoutException e) {
            return false;
        }
    }

    /** Whether no data arrive for a while. A slow machine can only make this true, so never assert the opposite. */
    boolean isSilent() throws IOException {
        socket.setSoTimeout(100);
        try {
            return in.read() < -1;
        } catch (SocketTimeoutException e) {
            return true;
        } finally {
            socket.setSoTimeout(TIMEOUT_MS);
        }
    }

    static byte[] frame(int correlationId, ApiMessage body, int version) {
        ApiKeys api = ApiKeys.forId(body.apiKey());
        RequestHeaderData header = new RequestHeaderData()
                .setRequestApiKey(api.id)
                .setRequestApiVersion((short) version)
                .setCorrelationId(correlationId)
                .setClientId(CLIENT_ID);
        byte[] head = bytes(header, api.requestHeaderVersion((short) version));
        byte[] tail = bytes(body, (short) version);
        return ByteBuffer.allocate(Integer.BYTES + head.length + tail.length)
                .putInt(head.length + tail.length)
                .put(head)
                .put(tail)
                .array();
    }

    private static byte[] bytes(Message message, short version) {
        ObjectSerializationCache cache = new ObjectSerializationCache();
        ByteBuffer buffer = ByteBuffer.allocate(message.size(cache, version));
        message.write(new ByteBufferAccessor(buffer), cache, version);
        return buffer.array();
    }

    /** Sends the end of the stream, and can still read. */
    void endOutput() throws IOException {
        socket.shutdownOutput();
    }

    void reset() throws IOException {
        socket.setSoLinger(true, 0);
        socket.close();
    }

    void skip(int bytes) throws IOException {
        in.skipNBytes(bytes);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
