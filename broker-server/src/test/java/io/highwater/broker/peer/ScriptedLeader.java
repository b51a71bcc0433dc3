package io.highwater.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.RequestHeader;
import org.jspecify.annotations.Nullable;

/**
 * A leader that is controlled by the test: the test waits for each request and then gives the response. One connection
 * at a time.
 */
public final class ScriptedLeader implements AutoCloseable {
    private static final int TIMEOUT_MS = 20_000;

    private final ServerSocket server;
    private final short newestFetch;
    private final Login login;
    private @Nullable Socket socket;
    private RequestHeaderData asked = new RequestHeaderData();
    public int connections;

    /** What happens on a new connection before its first request. */
    public interface Login {
        void on(Socket accepted) throws IOException;
    }

    public ScriptedLeader(short newestFetch) throws IOException {
        this(newestFetch, new ServerSocket(0, 10, InetAddress.getLoopbackAddress()), accepted -> {});
    }

    public ScriptedLeader(short newestFetch, ServerSocket server, Login login) throws IOException {
        this.newestFetch = newestFetch;
        this.server = server;
        this.login = login;
        server.setSoTimeout(TIMEOUT_MS);
    }

    public ScriptedLeader() throws IOException {
        this(ApiKeys.FETCH.latestVersion());
    }

    public int port() {
        return server.getLocalPort();
    }

    public short version() {
        return asked.requestApiVersion();
    }

    public FetchRequestData nextFetch() throws IOException {
        return (FetchRequestData) next(ApiKeys.FETCH);
    }

    public ListOffsetsRequestData nextListOffsets() throws IOException {
        return (ListOffsetsRequestData) next(ApiKeys.LIST_OFFSETS);
    }

    public void answer(ApiMessage body) throws IOException {
        socket().getOutputStream().write(frame(body));
    }

    /** The bytes of a response to the last request. */
    public byte[] frame(ApiMessage body) {
        ApiKeys api = ApiKeys.forId(asked.requestApiKey());
        ResponseHeaderData header = new ResponseHeaderData().setCorrelationId(asked.correlationId());
        byte[] head = bytes(header, api.responseHeaderVersion(asked.requestApiVersion()));
        byte[] rest = bytes(body, asked.requestApiVersion());
        int sizeBytes = head.length + rest.length;
        return ByteBuffer.allocate(Integer.BYTES + sizeBytes)
                .putInt(sizeBytes)
                .put(head)
                .put(rest)
                .array();
    }

    /** Closes the connection without a response. */
    public void disconnect() throws IOException {
        socket().close();
        socket = null;
    }

    public ApiMessage next(ApiKeys wanted) throws IOException {
        ApiMessage body = read();
        while (asked.requestApiKey() == ApiKeys.API_VERSIONS.id) {
            answer(versions());
            body = read();
        }
        assertThat(asked.requestApiKey()).isEqualTo(wanted.id);
        return body;
    }

    /** The next request, also if it asks for the versions. */
    public ApiMessage read() throws IOException {
        if (socket == null) {
            Socket accepted = server.accept();
            accepted.setSoTimeout(TIMEOUT_MS);
            socket = accepted;
            connections++;
            login.on(accepted);
        }
        DataInputStream in = new DataInputStream(socket().getInputStream());
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        ByteBuffer bytes = ByteBuffer.wrap(frame);
        RequestHeader header = RequestHeader.parse(bytes);
        asked = header.data();
        ApiMessage body = header.apiKey().messageType.newRequest();
        body.read(new ByteBufferAccessor(bytes), header.apiVersion());
        return body;
    }

    private ApiVersionsResponseData versions() {
        ApiVersionsResponseData versions = new ApiVersionsResponseData();
        versions.apiKeys().add(range(ApiKeys.FETCH, newestFetch));
        versions.apiKeys().add(range(ApiKeys.LIST_OFFSETS, ApiKeys.LIST_OFFSETS.latestVersion()));
        versions.apiKeys().add(range(ApiKeys.ADD_PARTITIONS_TO_TXN, (short) 4));
        versions.apiKeys().add(range(ApiKeys.WRITE_TXN_MARKERS, ApiKeys.WRITE_TXN_MARKERS.latestVersion()));
        return versions;
    }

    private static ApiVersion range(ApiKeys api, short max) {
        return new ApiVersion().setApiKey(api.id).setMinVersion((short) 4).setMaxVersion(max);
    }

    private static byte[] bytes(Message message, short version) {
        ByteBuffer buffer = MessageUtil.toByteBufferAccessor(message, version).buffer();
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }

    public Socket socket() {
        return Objects.requireNonNull(socket);
    }

    @Override
    public void close() throws IOException {
        if (socket != null) {
            socket.close();
        }
        server.close();
    }
}
