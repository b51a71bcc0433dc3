package io.highwater.broker.security;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.ListenerEndpoint;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import javax.security.auth.Subject;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.network.Authenticator;
import org.apache.kafka.common.network.ChannelMetadataRegistry;
import org.apache.kafka.common.network.ConnectionMode;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.SaslChannelBuilder;
import org.apache.kafka.common.network.TransportLayer;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.authenticator.CredentialCache;
import org.apache.kafka.common.security.authenticator.SaslClientAuthenticator;
import org.apache.kafka.common.security.authenticator.SaslServerAuthenticator;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.jspecify.annotations.Nullable;

/**
 * The SASL mechanisms of one listener, for its server or for clients of it. Has the logins, callback handlers and JAAS
 * entries that Kafka's channel builder makes, and starts a {@link SaslExchange} for each connection. Any thread.
 */
public final class SaslLogins implements AutoCloseable {
    private final Builder builder;

    private SaslLogins(Builder builder, Map<String, Object> configs) {
        this.builder = builder;
        try {
            builder.configure(configs);
        } catch (KafkaException e) {
            // On SASL_SSL it loads the stores, too.
            throw StoreFailure.explained(e, configs);
        }
    }

    /**
     * For the connections that this listener accepts.
     *
     * @param users the SCRAM credentials
     * @param versions the response to ApiVersions for a version and the name of a client's software, as after the login
     * @throws RuntimeException if a mechanism cannot be used, for example because it has no JAAS entry
     */
    public static SaslLogins server(
            BrokerConfig config,
            ListenerEndpoint listener,
            CredentialCache users,
            DelegationTokenCache tokens,
            BiFunction<Short, String, ApiVersionsResponse> versions) {
        return server(listener, ListenerConfigs.of(config, listener.name()), users, tokens, versions);
    }

    /** The same with changed {@link ListenerConfigs}. */
    static SaslLogins server(
            ListenerEndpoint listener,
            Map<String, Object> configs,
            CredentialCache users,
            DelegationTokenCache tokens,
            BiFunction<Short, String, ApiVersionsResponse> versions) {
        ListenerName name = new ListenerName(listener.name());
        Map<String, JaasContext> contexts = new HashMap<>();
        if (configs.get(BrokerSecurityConfigs.SASL_ENABLED_MECHANISMS_CONFIG) instanceof List<?> mechanisms) {
            for (Object mechanism : mechanisms) {
                contexts.put((String) mechanism, JaasContext.loadServerContext(name, (String) mechanism, configs));
            }
        }
        return new SaslLogins(
                new Builder(
                        ConnectionMode.SERVER,
                        contexts,
                        listener.protocol(),
                        name,
                        null,
                        users,
                        tokens,
                        version -> versions.apply(version, SaslExchange.currentSoftware())),
                configs);
    }

    /**
     * For the connections of this broker to that listener of other nodes, with the user name and password that are in
     * the listener's JAAS entry.
     *
     * @param mechanism {@code sasl.mechanism.inter.broker.protocol} or {@code sasl.mechanism.controller.protocol}
     * @throws RuntimeException if the mechanism cannot be used, for example because it has no JAAS entry
     */
    public static SaslLogins client(BrokerConfig config, String listener, SecurityProtocol protocol, String mechanism) {
        ListenerName name = new ListenerName(listener);
        Map<String, Object> configs = ListenerConfigs.of(config, listener);
        Map<String, JaasContext> contexts = Map.of(mechanism, JaasContext.loadServerContext(name, mechanism, configs));
        return new SaslLogins(
                new Builder(ConnectionMode.CLIENT, contexts, protocol, name, mechanism, null, null, null), configs);
    }

    /**
     * Starts the login of one connection.
     *
     * @param id of the connection, for log lines
     * @param local this end. Give it a host name, or Kafka's classes ask the DNS for one
     * @param remote the other end, in the same way
     */
    public SaslExchange exchange(String id, InetSocketAddress local, InetSocketAddress remote) {
        AddressChannel addresses = new AddressChannel(local, remote);
        MemoryTransport transport = new MemoryTransport(addresses);
        SoftwareRegistry client = new SoftwareRegistry();
        return new SaslExchange(transport, client, () -> builder.authenticator(id, addresses, transport, client));
    }

    @Override
    public void close() {
        builder.close();
    }

    /**
     * Kafka's builder makes authenticators only together with a channel over a socket. This one gives it ours, and
     * keeps the authenticator.
     */
    private static final class Builder extends SaslChannelBuilder {
        private static final ThreadLocal<@Nullable TransportLayer> TRANSPORT = new ThreadLocal<>();
        private static final ThreadLocal<@Nullable Authenticator> MADE = new ThreadLocal<>();

        @SuppressWarnings("NullAway") // what only servers or only clients need is null for the other
        Builder(
                ConnectionMode mode,
                Map<String, JaasContext> contexts,
                SecurityProtocol protocol,
                ListenerName listener,
                @Nullable String clientMechanism,
                @Nullable CredentialCache users,
                @Nullable DelegationTokenCache tokens,
                @Nullable Function<Short, ApiVersionsResponse> versions) {
            super(
                    mode,
                    contexts,
                    protocol,
                    listener,
                    false,
                    clientMechanism,
                    users,
                    tokens,
                    null,
                    Time.SYSTEM,
                    new LogContext(),
                    versions);
        }

        Authenticator authenticator(
                String id, AddressChannel addresses, MemoryTransport of, ChannelMetadataRegistry client) {
            TRANSPORT.set(of);
            try {
                buildChannel(id, addresses.key(), NetworkReceive.UNLIMITED, null, client);
                Authenticator authenticator = MADE.get();
                if (authenticator == null) {
                    throw new IllegalStateException("no authenticator was made for " + id);
                }
                return authenticator;
            } finally {
                TRANSPORT.remove();
                MADE.remove();
            }
        }

        @Override
        protected TransportLayer buildTransportLayer(
                String id, SelectionKey key, SocketChannel channel, ChannelMetadataRegistry client) {
            TransportLayer given = TRANSPORT.get();
            if (given == null) {
                throw new IllegalStateException("not called by authenticator()");
            }
            return given;
        }

        @Override
        protected SaslServerAuthenticator buildServerAuthenticator(
                Map<String, ?> configs,
                Map<String, AuthenticateCallbackHandler> handlers,
                String id,
                TransportLayer of,
                Map<String, Subject> subjects,
                Map<String, Long> maxReauthMs,
                ChannelMetadataRegistry client) {
            SaslServerAuthenticator authenticator =
                    super.buildServerAuthenticator(configs, handlers, id, of, subjects, maxReauthMs, client);
            MADE.set(authenticator);
            return authenticator;
        }

        @Override
        protected SaslClientAuthenticator buildClientAuthenticator(
                Map<String, ?> configs,
                AuthenticateCallbackHandler handler,
                String id,
                String serverHost,
                String servicePrincipal,
                TransportLayer of,
                Subject subject) {
            SaslClientAuthenticator authenticator =
                    super.buildClientAuthenticator(configs, handler, id, serverHost, servicePrincipal, of, subject);
            MADE.set(authenticator);
            return authenticator;
        }
    }
}
