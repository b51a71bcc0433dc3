package io.highwater.broker.security;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.ListenerEndpoint;
import io.highwater.controlplane.pem.PemEngineFactory;
import io.highwater.scheduling.Clock;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.io.File;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SecurityConfig;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.network.ConnectionMode;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.apache.kafka.common.security.ssl.SslFactory;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts connections with the key and truststore of one listener, for its server or for clients of it. New stores
 * hold for new connections. Any thread.
 */
public final class TlsEngines implements AutoCloseable {
    static {
        refuseRenegotiation();
    }

    private static final List<String> FILES =
            List.of(SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG, SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG);

    /** Files are read as a whole, so a larger one could fill the heap. */
    private static final long MAX_FILE_BYTES = 16 << 20;

    private final ConnectionMode mode;
    private final Supplier<SslFactory> factories;
    private final Map<String, Object> configs;
    private final boolean mayWait;
    private volatile Engines current;

    /** The ones before. They are still open, because another thread may be making an engine. */
    private @Nullable Engines previous;

    /**
     * Clients of TLS 1.2 could have the JDK make handshakes all the time. To be called before the first use of TLS in
     * the JVM, because the JDK reads the property only once.
     */
    public static void refuseRenegotiation() {
        System.setProperty("jdk.tls.rejectClientInitiatedRenegotiation", "true");
    }

    /**
     * @param boringSsl null if the factory's engines encrypt
     * @param choice see {@link #engine}
     * @param stores null if a plugin has them
     * @param chains read once, because a keystore in a hardware token may wait
     */
    private record Engines(
            SslFactory factory,
            @Nullable ListenerStores stores,
            @Nullable SslContext boringSsl,
            String choice,
            List<X509Certificate> chains) {
        Engines(SslFactory factory, @Nullable ListenerStores stores, @Nullable SslContext boringSsl, String choice) {
            this(
                    factory,
                    stores,
                    boringSsl,
                    choice,
                    ListenerStores.chains(factory.sslEngineFactory().keystore()));
        }
    }

    private TlsEngines(ConnectionMode mode, Supplier<SslFactory> factories, Map<String, Object> configs) {
        this.mode = mode;
        this.factories = factories;
        this.configs = configs;
        this.mayWait = hasPlugin() || configs.get(SecurityConfig.SECURITY_PROVIDERS_CONFIG) != null;
        this.current = engines(configs);
    }

    /**
     * For the connections that this listener accepts.
     *
     * @throws org.apache.kafka.common.KafkaException if the stores cannot be used
     */
    public static TlsEngines server(BrokerConfig config, ListenerEndpoint listener) {
        return of(ConnectionMode.SERVER, config, listener.name(), listener.protocol());
    }

    /**
     * For the connections of this broker to that listener of other nodes.
     *
     * @throws org.apache.kafka.common.KafkaException if the stores cannot be used
     */
    static TlsEngines client(BrokerConfig config, String listener) {
        return of(
                ConnectionMode.CLIENT,
                config,
                listener,
                config.listenerProtocols().get(listener));
    }

    private static TlsEngines of(
            ConnectionMode mode, BrokerConfig config, String listener, @Nullable SecurityProtocol protocol) {
        String clientAuth = clientAuthOverride(config, listener, protocol);
        boolean isOfBrokers = listener.equals(config.interBrokerListenerName());
        boolean isChecked = (isOfBrokers && mode == ConnectionMode.SERVER)
                || ((isOfBrokers || config.controllerListenerNames().contains(listener))
                        && trustsItself(config, listener, clientAuth));
        return new TlsEngines(
                mode, () -> new SslFactory(mode, clientAuth, isChecked), ListenerConfigs.of(config, listener));
    }

    /**
     * Whether the stores of a listener fit together, so that new ones must, too. Kafka demands it only of the listener
     * that brokers call.
     */
    private static boolean trustsItself(BrokerConfig config, String listener, @Nullable String clientAuth) {
        SslFactory factory = new SslFactory(ConnectionMode.SERVER, clientAuth, true);
        try {
            factory.configure(ListenerConfigs.of(config, listener));
            factory.close();
            return true;
        } catch (KafkaException e) {
            return false;
        }
    }

    /** On SASL_SSL, clients need no certificate unless {@code ssl.client.auth} is set for this very listener. */
    private static @Nullable String clientAuthOverride(
            BrokerConfig config, String listener, @Nullable SecurityProtocol protocol) {
        String own = new ListenerName(listener).configPrefix() + BrokerSecurityConfigs.SSL_CLIENT_AUTH_CONFIG;
        return protocol == SecurityProtocol.SASL_SSL && !config.raw().containsKey(own) ? "none" : null;
    }

    private Engines engines(Map<String, Object> with) {
        SslFactory factory = factories.get();
        try {
            factory.configure(with);
        } catch (KafkaException e) {
            // Kafka's trial handshake fails with the key of another certificate, and does not say so.
            checkStores(with);
            throw StoreFailure.explained(e, with);
        }
        if (hasPlugin()) {
            return new Engines(
                    factory,
                    null,
                    null,
                    factory.sslEngineFactory().getClass().getName() + ", because ssl.engine.factory.class is set");
        }
        ListenerStores stores = new ListenerStores(factory.sslEngineFactory(), with);
        stores.checkKeys();
        BoringSslRules rules = BoringSslRules.ofJvm();
        Optional<String> objection = mode == ConnectionMode.CLIENT
                ? Optional.of("other nodes may have keys that BoringSSL refuses")
                : rules.objection(with, factory.sslEngineFactory());
        if (objection.isPresent()) {
            return new Engines(factory, stores, null, "the JDK, because " + objection.get());
        }
        try {
            SslContext context = BoringSslContexts.like(factory.createSslEngine("", 0), stores, rules.forbidsSha1());
            return new Engines(
                    factory, stores, context, "BoringSSL, because it needs less CPU and keeps these settings");
        } catch (SSLException e) {
            return new Engines(factory, stores, null, "the JDK, because BoringSSL cannot be used: " + e.getMessage());
        }
    }

    /** Names the cause if the stores of these settings cannot be used. A plugin has stores of its own. */
    private void checkStores(Map<String, Object> with) {
        if (!hasPlugin()) {
            ListenerStores.read(with).checkKeys();
        }
    }

    private boolean hasPlugin() {
        return configs.get(SslConfigs.SSL_ENGINE_FACTORY_CLASS_CONFIG) instanceof Class<?> type
                && type != DefaultSslEngineFactory.class
                && type != PemEngineFactory.class;
    }

    /** Whether {@link #handler} calls a plugin, so that it must not run on an event loop. */
    boolean mayWait() {
        return mayWait;
    }

    /** Which engine encrypts new connections, and why; for log lines. */
    public String engine() {
        return current.choice;
    }

    /**
     * The first handler of a new connection.
     *
     * @param host the other end: for a client the name that must be in the server's certificate
     * @param workers for what takes long in a handshake, such as signatures
     */
    public SslHandler handler(String host, int port, Executor workers) {
        Engines engines = current;
        SslHandler handler = engines.boringSsl == null
                ? new SslHandler(engines.factory.createSslEngine(host, port), workers)
                : engines.boringSsl.newHandler(PooledByteBufAllocator.DEFAULT, host, port, workers);
        // Both ends have a limit of their own for all of a login.
        handler.setHandshakeTimeoutMillis(0);
        return handler;
    }

    /**
     * Checks whether {@link #update} would accept this configuration. Reads files.
     *
     * @throws ConfigException if not
     */
    public void check(Map<String, Object> newConfigs) {
        checkFiles(newConfigs);
        if (current.factory.sslEngineFactory().shouldBeRebuilt(newConfigs)) {
            checkStores(newConfigs);
        }
        validate(newConfigs, Clock.SYSTEM.now());
    }

    /** Kafka's rules for a change, except where they leave no way to the new stores. */
    private void validate(Map<String, Object> newConfigs, Instant now) {
        try {
            current.factory.validateReconfiguration(newConfigs);
        } catch (ConfigException e) {
            if (!isFailedHandshake(e) || !(hasExpired(now) || addsAuthority(withStoresOf(newConfigs)))) {
                throw e;
            }
            engines(withStoresOf(newConfigs)).factory.close(); // the new stores must fit each other
        }
    }

    /** If so, each handshake with the stores in use fails. */
    private boolean hasExpired(Instant now) {
        List<X509Certificate> shown = certificates(current.factory);
        return !shown.isEmpty()
                && shown.stream().allMatch(one -> one.getNotAfter().toInstant().isBefore(now));
    }

    /**
     * Uses the stores of this configuration, if they are other ones or their files have changed. Reads files.
     *
     * @return whether they have
     * @throws ConfigException if they cannot be used, or if Kafka allows no such change; the old ones remain
     */
    public boolean update(Map<String, Object> newConfigs) {
        return update(newConfigs, Clock.SYSTEM.now());
    }

    synchronized boolean update(Map<String, Object> newConfigs, Instant now) {
        SslFactory factory = current.factory;
        Map<String, Object> next = withStoresOf(newConfigs);
        checkFiles(next);
        if (!factory.sslEngineFactory().shouldBeRebuilt(next)) {
            return false;
        }
        checkStores(next);
        validate(newConfigs, now);
        Engines replacement = engines(next);
        Instant start = start(replacement.factory);
        if (start.isAfter(now)) {
            replacement.factory.close();
            throw new ConfigException("the new certificate is not valid before " + start);
        }
        Instant end = end(replacement.factory);
        if (end.isBefore(now) && end.isBefore(end(factory))) {
            replacement.factory.close();
            throw new ConfigException("the new certificate is valid until " + end + " only, and the old one longer");
        }
        use(replacement, next);
        return true;
    }

    /** Kafka compares the names first, and then tries a handshake between old and new stores. It gives no cause. */
    private static boolean isFailedHandshake(ConfigException refusal) {
        return String.valueOf(refusal.getMessage()).contains("javax.net.ssl.");
    }

    /**
     * Kafka would accept such a truststore alone, and then a certificate of the added authority. With files, the user
     * cannot go back to take these two steps, because the old certificate has been overwritten.
     */
    private boolean addsAuthority(Map<String, Object> next) {
        ListenerStores old = current.stores;
        if (old == null) {
            return false;
        }
        Set<Certificate> before = old.authorities();
        Set<Certificate> after = ListenerStores.read(next).authorities();
        return !before.isEmpty() && after.containsAll(before) && after.size() > before.size();
    }

    /** As {@link #update}, for stores that the listener has accepted: it does not matter how they differ from these. */
    synchronized boolean adopt(Map<String, Object> newConfigs) {
        Map<String, Object> next = withStoresOf(newConfigs);
        checkFiles(next);
        if (!current.factory.sslEngineFactory().shouldBeRebuilt(next)) {
            return false;
        }
        use(engines(next), next);
        return true;
    }

    private Map<String, Object> withStoresOf(Map<String, Object> newConfigs) {
        Map<String, Object> next = new HashMap<>(configs);
        for (String name : current.factory.reconfigurableConfigs()) {
            next.put(name, newConfigs.get(name));
        }
        return next;
    }

    private void use(Engines replacement, Map<String, Object> itsConfigs) {
        if (previous != null) {
            previous.factory.close();
        }
        previous = current;
        current = replacement;
        configs.putAll(itsConfigs);
    }

    /**
     * Refuses missing files, for which Kafka's factory logs a stack trace each time it is asked, and those that cannot
     * be a store, such as {@code /dev/zero}, which has no end.
     */
    private static void checkFiles(Map<String, Object> configs) {
        for (String name : FILES) {
            if (configs.get(name) instanceof String file) {
                checkFile(new File(file));
            }
        }
    }

    static void checkFile(File store) {
        if (!store.exists()) {
            throw new ConfigException(store + " does not exist");
        }
        if (!store.isFile() || store.length() == 0 || store.length() > MAX_FILE_BYTES) {
            throw new ConfigException(store + " is not a file of 1 to " + MAX_FILE_BYTES + " bytes");
        }
    }

    /** The certificates in the keystore: name and end of each, for log lines. */
    public String describe() {
        String text = certificates(current.factory).stream()
                .map(certificate -> certificate.getSubjectX500Principal() + " until "
                        + certificate.getNotAfter().toInstant())
                .collect(Collectors.joining(", "));
        return text.isEmpty() ? "none" : text;
    }

    /** The certificates that new connections get, with the authorities in their chains. */
    List<X509Certificate> chains() {
        return current.chains;
    }

    /** The stores in use; empty if a plugin has them. */
    Optional<ListenerStores> stores() {
        return Optional.ofNullable(current.stores);
    }

    /** When all certificates are valid. */
    private static Instant start(SslFactory factory) {
        return certificates(factory).stream()
                .map(certificate -> certificate.getNotBefore().toInstant())
                .max(Comparator.naturalOrder())
                .orElse(Instant.MIN);
    }

    /** When the first of the certificates ends. */
    private static Instant end(SslFactory factory) {
        return certificates(factory).stream()
                .map(certificate -> certificate.getNotAfter().toInstant())
                .min(Comparator.naturalOrder())
                .orElse(Instant.MAX);
    }

    private static List<X509Certificate> certificates(SslFactory factory) {
        List<X509Certificate> all = new ArrayList<>();
        KeyStore store = factory.sslEngineFactory().keystore();
        try {
            for (String alias : store == null ? Collections.<String>emptyList() : Collections.list(store.aliases())) {
                if (store.isKeyEntry(alias) && store.getCertificate(alias) instanceof X509Certificate certificate) {
                    all.add(certificate);
                }
            }
        } catch (KeyStoreException e) {
            throw new IllegalStateException("the store was loaded before", e);
        }
        return all;
    }

    @Override
    public void close() {
        current.factory.close();
    }
}
