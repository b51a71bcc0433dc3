package io.highwater.broker.config;

import io.highwater.controlplane.Hosts;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** Where a node answers HTTP, and to whom. By default, HTTP is never more open than the listeners for clients. */
public record HttpConfig(BrokerConfig config) {
    public static final String LOGIN_REQUIRED = "highwater.http.login.required";
    public static final String METRICS_TOKEN_FILE = "highwater.http.metrics.token.file";

    public static final String HOST = "highwater.http.host";

    /** Whether a visitor without a login gets only the health checks: as set, or else if a listener needs a login. */
    public boolean isLoginRequired() {
        return config.isSet(LOGIN_REQUIRED)
                ? config.getBoolean(LOGIN_REQUIRED)
                : clientListeners().anyMatch(each -> needsLogin(each) && !hidesNothing(each));
    }

    /** The login of brokers hides nothing from a local program that may do everything at the first listener. */
    private boolean hidesNothing(ListenerEndpoint listener) {
        return listener.name().equals(securityListener())
                && Hosts.isLocalhost(host())
                && !hasAuthorizer()
                && clientListeners().limit(1).noneMatch(this::needsLogin);
    }

    /**
     * Whether a client certificate is a login. HTTP trusts the authorities of {@link #securityListener}, but these may
     * sign certificates for servers only, or for a whole company, while the listeners ask for passwords.
     */
    public boolean takesCertificates() {
        return clientListeners()
                .anyMatch(each -> each.protocol() == SecurityProtocol.SSL
                        && !clientAuth(each).equalsIgnoreCase("none")
                        && truststore(each.name()).equals(truststore(securityListener())));
    }

    /** Whether the node has ACLs. */
    public boolean hasAuthorizer() {
        return !Objects.requireNonNullElse(config.getString("authorizer.class.name"), "")
                .isEmpty();
    }

    /** The address for HTTP that reaches as far as the listeners. May ask a name server. */
    String hostBesideListeners() {
        return clientListeners().allMatch(each -> isLoopback(each.host())) ? "127.0.0.1" : "0.0.0.0";
    }

    /** Whether only programs on this machine reach that host. May ask a name server. */
    public static boolean isLoopback(String host) {
        try {
            return !host.isEmpty() && InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false;
        }
    }

    /** Clients can use the inter-broker listener too. The clients of a dedicated controller are the brokers. */
    private Stream<ListenerEndpoint> clientListeners() {
        return (config.isBroker() ? config.brokerListeners() : config.listeners()).stream();
    }

    private boolean needsLogin(ListenerEndpoint listener) {
        return switch (listener.protocol()) {
            case PLAINTEXT -> false;
            case SSL -> clientAuth(listener).equalsIgnoreCase("required");
            case SASL_PLAINTEXT, SASL_SSL -> true;
        };
    }

    private String clientAuth(ListenerEndpoint listener) {
        return ofListener(listener.name(), Listeners.CLIENT_AUTH, "none");
    }

    private List<String> truststore(String listener) {
        return List.of(
                ofListener(listener, "ssl.truststore.location", ""),
                ofListener(listener, "ssl.truststore.certificates", ""));
    }

    private String ofListener(String listener, String name, String otherwise) {
        String own = config.rawValue(Listeners.prefixOf(listener) + name);
        return Objects.requireNonNullElse(own == null ? config.rawValue(name) : own, otherwise)
                .strip();
    }

    /** {@code highwater.http.host}, without the brackets that an IPv6 address may have there. */
    public String host() {
        return Hosts.plain(Objects.requireNonNull(config.getString(HOST)));
    }

    /** {@code highwater.http.port}: -1 means no HTTP, 0 any free port. */
    public int port() {
        return config.getInt("highwater.http.port");
    }

    /** The listener whose certificate and users also hold for HTTP: the one on which other nodes call this one. */
    public String securityListener() {
        return config.isBroker()
                ? config.interBrokerListenerName()
                : config.controllerListenerNames().get(0);
    }

    /** Whether HTTP has a certificate of its own, or that of {@link #securityListener}. */
    public boolean isEncrypted() {
        return config.isSet("highwater.http.tls.certificate") || hasListenerCertificate();
    }

    /** Whether {@link #securityListener} is encrypted. */
    public boolean hasListenerCertificate() {
        SecurityProtocol protocol = config.listenerProtocols().get(securityListener());
        return protocol == SecurityProtocol.SSL || protocol == SecurityProtocol.SASL_SSL;
    }

    /**
     * The address for other brokers; empty without HTTP. The host is empty if it listens on all interfaces, and the
     * port 0 if a free one is chosen.
     */
    public Optional<ListenerEndpoint> advertised() {
        if (port() < 0) {
            return Optional.empty();
        }
        return Optional.of(new ListenerEndpoint(
                        BrokerConfig.HTTP_LISTENER,
                        isEncrypted() ? SecurityProtocol.SSL : SecurityProtocol.PLAINTEXT,
                        host(),
                        port())
                .asAdvertised());
    }
}
