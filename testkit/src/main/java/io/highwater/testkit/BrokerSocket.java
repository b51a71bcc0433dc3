package io.highwater.testkit;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.utils.Utils;

/** A connection to one broker, for requests that the admin client lacks. It repeats none. One thread at a time. */
final class BrokerSocket implements AutoCloseable {
    private final Socket socket;
    private final String clientId;

    BrokerSocket(TestBroker broker, String clientId) throws IOException {
        String address = broker.listeners().innerAddress();
        this.clientId = clientId;
        socket = new Socket(Utils.getHost(address), Utils.getPort(address));
        socket.setSoTimeout((int) Await.TIMEOUT.toMillis());
        socket.setTcpNoDelay(true);
    }

    AbstractResponse ask(ApiMessage body) throws IOException {
        return ask(body, ApiKeys.forId(body.apiKey()).latestVersion(false));
    }

    AbstractResponse ask(ApiMessage body, int version) throws IOException {
        return receive(send(body, version));
    }

    /** Does not wait for the response. */
    RequestHeader send(ApiMessage body, int version) throws IOException {
        var header = new RequestHeader(ApiKeys.forId(body.apiKey()), (short) version, clientId, 1);
        ByteBuffer bytes = RequestUtils.serialize(header.data(), header.headerVersion(), body, (short) version);
        socket.getOutputStream()
                .write(ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
                        .putInt(bytes.remaining())
                        .put(bytes)
                        .array());
        return header;
    }

    /** The response to the oldest request that has none. */
    AbstractResponse receive(RequestHeader header) throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        byte[] response = new byte[in.readInt()];
        in.readFully(response);
        return AbstractResponse.parseResponse(ByteBuffer.wrap(response), header);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
