package io.highwater.broker.security;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.ListenerEndpoint;
import io.highwater.controlplane.access.PluginThreads;
import io.highwater.scheduling.ThreadPool;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.network.ChannelBuilders;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.authenticator.CredentialCache;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.SecurityUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How one listener encrypts its connections, and how it finds out who its clients are. Any thread; what may wait for a
 * plugin has to run on {@link #logins}.
 */
public final class ListenerSecurity implements AutoCloseable {
    /** At most one task for each connection that has ended. */
    private static final ThreadPool LATE_CLOSES = ThreadPool.single(
                    "highwater-login-closes", ThreadPool.LIMITED_BY_CALLER)
            .shared();

    private static final Logger LOG = LoggerFactory.getLogger(ListenerSecurity.class);

    private final String listener;
    private final @Nullable TlsEngines tls;
    private final @Nullable SaslLogins sasl;
    private final @Nullable Supplier<KafkaPrincipalBuilder> principals;
    private final int maxTokenBytes;
    private final long failureDelayMs;
    private final ExecutorService handshakes;
    private final ExecutorService logins;

    /** With neither encryption nor logins. */
    private ListenerSecurity(String listener) {
        this.listener = listener;
        this.tls = null;
        this.sasl = null;
        this.principals = null;
        this.maxTokenBytes = 0;
        this.failureDelayMs = 0;
        this.handshakes = threads("tls", 1);
        this.logins = threads("logins", 1);
    }

    private ListenerSecurity(
            ListenerEndpoint listener,
            @Nullable TlsEngines tls,
            @Nullable SaslLogins sasl,
            Map<String, Object> configs,
            long failureDelayMs) {
        this.listener = listener.name();
        this.tls = tls;
        this.sasl = sasl;
        this.principals = principalBuilders(configs);
        this.maxTokenBytes = Objects.requireNonNull(
                (Integer) configs.get(BrokerSecurityConfigs.SASL_SERVER_MAX_RECEIVE_SIZE_CONFIG));
        this.failureDelayMs = failureDelayMs;
        this.handshakes = threads(
                "tls",
                hasTlsPlugin()
                        ? PluginThreads.MAX_THREADS
                        : Runtime.getRuntime().availableProcessors());
        this.logins = threads("logins", PluginThreads.MAX_THREADS);
        if (tls != null) {
            LOG.info("listener {} has TLS by {}", listener.name(), tls.engine());
        }
    }

    /**
     * The security of a listener, as configured.
     *
     * @param users the SCRAM credentials
     * @param versions the response to ApiVersions in a version, for clients that have not logged in yet
     * @throws RuntimeException if a certificate, JAAS entry or plugin cannot be used
     */
    public static ListenerSecurity of(
            BrokerConfig config,
            ListenerEndpoint listener,
            CredentialCache users,
            DelegationTokenCache tokens,
            BiFunction<Short, String, ApiVersionsResponse> versions) {
        SecurityProtocol protocol = listener.protocol();
        if (protocol == SecurityProtocol.PLAINTEXT && !hasPrincipalBuilder(config)) {
            return new ListenerSecurity(listener.name());
        }
        SecurityUtils.addConfiguredSecurityProviders(config.raw());
        boolean encrypted = protocol == SecurityProtocol.SSL || protocol == SecurityProtocol.SASL_SSL;
        boolean hasLogin = protocol == SecurityProtocol.SASL_PLAINTEXT || protocol == SecurityProtocol.SASL_SSL;
        return new ListenerSecurity(
                listener,
                encrypted ? TlsEngines.server(config, listener) : null,
                hasLogin ? SaslLogins.server(config, listener, users, tokens, versions) : null,
                ListenerConfigs.of(config, listener.name()),
                config.getLong("connection.failed.authentication.delay.ms"));
    }

    private static boolean hasPrincipalBuilder(BrokerConfig config) {
        return config.raw().keySet().stream().anyMatch(name -> name.endsWith("principal.builder.class"));
    }

    /** Makes one builder for each connection, as Kafka does: a plugin need not be thread-safe. */
    static Supplier<KafkaPrincipalBuilder> principalBuilders(Map<String, Object> configs) {
        SslPrincipalMapper rules = SslPrincipalMapper.fromRules(
                (String) configs.get(BrokerSecurityConfigs.SSL_PRINCIPAL_MAPPING_RULES_CONFIG));
        Supplier<KafkaPrincipalBuilder> builders = () -> ChannelBuilders.createPrincipalBuilder(configs, null, rules);
        // A plugin that cannot be created stops the start.
        Utils.maybeCloseQuietly(builders.get(), "a principal builder");
        return builders;
    }

    private ExecutorService threads(String purpose, int count) {
        return new ThreadPool("highwater-" + purpose + "-" + listener, count, PluginThreads.MAX_WAITING);
    }

    /** Keeps the certificate of this listener up to date. */
    public void keepUpToDate(Certificates certificates) {
        if (tls != null) {
            certificates.add(listener, tls);
        }
    }

    /** Whether clients are anonymous and their connections are not encrypted, so that there is nothing to do. */
    public boolean isOpen() {
        return principals == null;
    }

    /** Whether {@link #tlsHandler} calls a plugin, so that it has to run on {@link #logins}. */
    public boolean hasTlsPlugin() {
        return tls != null && tls.mayWait();
    }

    /** The first handler of a new connection; null without encryption. */
    public @Nullable SslHandler tlsHandler(InetSocketAddress client) {
        return tls == null ? null : tls.handler(client.getAddress().getHostAddress(), client.getPort(), handshakes);
    }

    /** Null if clients do not log in with SASL. */
    public @Nullable SaslLogins sasl() {
        return sasl;
    }

    /** A new builder for a client that does not log in with SASL. The caller closes it, if it can be closed. */
    public KafkaPrincipalBuilder newPrincipalBuilder() {
        return Objects.requireNonNull(principals, "the listener is open").get();
    }

    /** {@code sasl.server.max.receive.size}. */
    public int maxTokenBytes() {
        return maxTokenBytes;
    }

    /** {@code connection.failed.authentication.delay.ms}. */
    public long failureDelayMs() {
        return failureDelayMs;
    }

    /** The threads that find out who a client is. */
    public ExecutorService logins() {
        return logins;
    }

    /** Closes the plugin of a connection on a login thread. If they take no more tasks, {@link #LATE_CLOSES} does. */
    public void closeLater(AutoCloseable plugin) {
        Runnable close = () -> Utils.closeQuietly(plugin, "a login plugin of " + listener);
        try {
            logins.execute(close);
        } catch (RejectedExecutionException e) {
            LATE_CLOSES.execute(close);
        }
    }

    @Override
    public void close() {
        handshakes.shutdownNow();
        logins.shutdownNow();
        if (sasl != null) {
            sasl.close();
        }
        if (tls != null) {
            tls.close();
        }
    }
}
