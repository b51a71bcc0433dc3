package io.highwater.broker.security;

import io.highwater.scheduling.Clock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.network.Authenticator;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.ReauthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalSerde;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * The login of one connection, for either end, by one of Kafka's authenticators. It has no socket: the owner passes in
 * each frame that arrives, and sends what comes back. Every method that takes a frame may wait for a plugin, and must
 * run on a worker thread. Used by one thread at a time.
 *
 * <p>After an {@link AuthenticationException} the login has failed. After another exception the connection is closed
 * at once, without a response.
 */
public final class SaslExchange implements AutoCloseable {
    /** Kafka's authenticator asks for the response to ApiVersions without saying for which client. */
    private static final ThreadLocal<SoftwareRegistry> CURRENT = ThreadLocal.withInitial(SoftwareRegistry::new);

    private final MemoryTransport transport;
    private final SoftwareRegistry client;
    private final Supplier<Authenticator> authenticators;
    private Authenticator authenticator;

    SaslExchange(MemoryTransport transport, SoftwareRegistry client, Supplier<Authenticator> authenticators) {
        this.transport = transport;
        this.client = client;
        this.authenticators = authenticators;
        this.authenticator = authenticators.get();
    }

    /** What a client sends first, with lengths in front. */
    public byte[] start() throws IOException {
        return proceed();
    }

    /**
     * A frame has arrived.
     *
     * @param frame without the length in front
     * @return the frames to send, with lengths in front; often none
     */
    public byte[] receive(ByteBuffer frame) throws IOException {
        transport.receive(frame);
        return proceed();
    }

    /**
     * A server has received the SaslHandshake of a client that is logged in: it logs in again.
     *
     * @param frame without the length in front
     * @return as {@link #receive}
     */
    public byte[] receiveAgain(ByteBuffer frame) throws IOException {
        return again(new NetworkReceive("", copy(frame)));
    }

    /** A client logs in again, while no response is due. Returns what it sends first. */
    public byte[] startAgain() throws IOException {
        return again(null);
    }

    @SuppressWarnings("NullAway") // a client has no frame to begin with
    private byte[] again(@Nullable NetworkReceive handshake) throws IOException {
        Authenticator previous = authenticator;
        authenticator = authenticators.get();
        authenticator.reauthenticate(new ReauthenticationContext(previous, handshake, Clock.SYSTEM.nanos()));
        return proceed();
    }

    private byte[] proceed() throws IOException {
        long before;
        do {
            before = transport.progress();
            if (!authenticator.complete()) {
                authenticate();
            }
        } while (transport.progress() != before);
        return transport.takeWritten();
    }

    private void authenticate() throws IOException {
        CURRENT.set(client);
        try {
            authenticator.authenticate();
        } finally {
            CURRENT.remove();
        }
    }

    /** The software name of the client whose login runs on this thread; empty if it has given none. */
    static String currentSoftware() {
        String name = CURRENT.get().clientInformation().softwareName();
        return name.equals(ClientInformation.UNKNOWN_NAME_OR_VERSION) ? "" : name;
    }

    private static ByteBuffer copy(ByteBuffer frame) {
        return ByteBuffer.allocate(frame.remaining()).put(frame).flip();
    }

    /** Whether the client is logged in. */
    public boolean isComplete() {
        return authenticator.complete();
    }

    /** What a server sends after a failed login, before it closes the connection. May be nothing. */
    public byte[] failure() {
        try {
            authenticator.handleAuthenticationFailure();
        } catch (IOException e) {
            throw new UncheckedIOException("memory cannot fail", e);
        }
        return transport.takeWritten();
    }

    /** Who has logged in. */
    public KafkaPrincipal principal() {
        return authenticator.principal();
    }

    /** For servers: the builder of the {@link #principal}. */
    public KafkaPrincipalSerde principalSerde() {
        return authenticator.principalSerde().orElseThrow();
    }

    /** For servers: when the session ends, {@link System#nanoTime()}; null if never. */
    public @Nullable Long sessionEndNanos() {
        return authenticator.serverSessionExpirationTimeNanos();
    }

    /** For clients: when to log in again, {@link System#nanoTime()}; null if never. */
    public @Nullable Long loginAgainNanos() {
        return authenticator.clientSessionReauthenticationTimeNanos();
    }

    /** Whether the client can log in again on the same connection. */
    public boolean clientCanRepeat() {
        return authenticator.connectedClientSupportsReauthentication();
    }

    /** The name and version of the client's software; {@link ClientInformation#EMPTY} if it has not sent them. */
    public ClientInformation software() {
        return client.clientInformation();
    }

    @Override
    public void close() {
        Utils.closeQuietly(authenticator, "an authenticator");
    }
}
