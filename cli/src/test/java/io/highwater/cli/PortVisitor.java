package io.highwater.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslAuthenticateResponse;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.security.scram.internals.ScramSaslClientProvider;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * A client that tries one thing on one connection to a port of this machine, so that a refusal needs no timeout.
 *
 * @param tls for encrypted ports
 * @param mechanism empty for no login
 */
record PortVisitor(SSLContext tls, String mechanism, String user, String password) {
    private static final int TIMEOUT_MS = 60_000;

    /** Whether it may create a topic, which brokers and controllers both answer. */
    boolean mayCreateTopic(int port, boolean isEncrypted) throws IOException {
        try (Socket socket = connect(port, isEncrypted)) {
            CreateTopicsRequestData create =
                    new CreateTopicsRequestData().setValidateOnly(true).setTimeoutMs(TIMEOUT_MS);
            create.topics()
                    .add(new CreateTopicsRequestData.CreatableTopic()
                            .setName("orders")
                            .setNumPartitions(1)
                            .setReplicationFactor((short) 1));
            return (mechanism.isEmpty() || logsIn(socket))
                    && ask(socket, new CreateTopicsRequest.Builder(create).build()) != null;
        } catch (EOFException | SocketException | SSLException closed) {
            return false;
        }
    }

    /** Whether the request reaches its route, which may want another method. */
    boolean mayGet(String path, int port, boolean isEncrypted) throws IOException {
        String login = Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8));
        try (Socket socket = connect(port, isEncrypted)) {
            socket.getOutputStream()
                    .write(("GET " + path + " HTTP/1.0\r\nHost: localhost\r\n"
                                    + (mechanism.isEmpty() ? "" : "Authorization: Basic " + login + "\r\n") + "\r\n")
                            .getBytes(UTF_8));
            return new String(socket.getInputStream().readNBytes("HTTP/1.0 200".length()), UTF_8)
                    .matches(".* (200|405)");
        }
    }

    private Socket connect(int port, boolean isEncrypted) throws IOException {
        InetAddress host = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
        Socket socket = isEncrypted ? tls.getSocketFactory().createSocket(host, port) : new Socket(host, port);
        socket.setSoTimeout(TIMEOUT_MS);
        socket.setTcpNoDelay(true);
        return socket;
    }

    private boolean logsIn(Socket socket) throws IOException {
        SaslHandshakeRequestData wanted = new SaslHandshakeRequestData().setMechanism(mechanism);
        if (ask(socket, new SaslHandshakeRequest.Builder(wanted).build()) == null) {
            return false;
        }
        if (mechanism.equals("OAUTHBEARER")) {
            return authenticate(socket, ("n,,\1auth=Bearer " + password + "\1\1").getBytes(UTF_8)) != null;
        }
        ScramSaslClientProvider.initialize();
        SaslClient client =
                Sasl.createSaslClient(new String[] {mechanism}, null, "kafka", "localhost", Map.of(), this::answer);
        byte[] challenge = new byte[0];
        while (challenge != null && !client.isComplete()) {
            byte[] token = client.evaluateChallenge(challenge);
            challenge = token == null ? challenge : authenticate(socket, token);
        }
        return challenge != null;
    }

    private void answer(Callback[] callbacks) {
        for (Callback callback : callbacks) {
            if (callback instanceof NameCallback asked) {
                asked.setName(user);
            } else if (callback instanceof PasswordCallback asked) {
                asked.setPassword(password.toCharArray());
            }
        }
    }

    private static byte @Nullable [] authenticate(Socket socket, byte[] token) throws IOException {
        SaslAuthenticateRequestData data = new SaslAuthenticateRequestData().setAuthBytes(token);
        return ask(socket, new SaslAuthenticateRequest.Builder(data).build()) instanceof SaslAuthenticateResponse answer
                ? answer.saslAuthBytes()
                : null;
    }

    /** Null if the response has an error. */
    private static @Nullable AbstractResponse ask(Socket socket, AbstractRequest request) throws IOException {
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "visitor", 1);
        byte[] frame = Utils.toArray(request.serializeWithHeader(header));
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        out.writeInt(frame.length);
        out.write(frame);
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] answer = new byte[in.readInt()];
        in.readFully(answer);
        AbstractResponse response = AbstractResponse.parseResponse(ByteBuffer.wrap(answer), header);
        return response.errorCounts().keySet().stream().allMatch(Errors.NONE::equals) ? response : null;
    }
}
