package io.highwater.broker.config;

import io.highwater.controlplane.Hosts;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** Where a node answers HTTP, and whose certificate it uses there. */
public record HttpConfig(BrokerConfig config) {
    static final String LOGIN_REQUIRED = "highwater.http.login.required";

    /** {@code highwater.http.login.required}: whether the anonymous user gets only health checks. */
    public boolean isLoginRequired() {
        return config.getBoolean(LOGIN_REQUIRED);
    }

    /** {@code highwater.http.host}, without the brackets that an IPv6 address may have there. */
    public String host() {
        return Hosts.plain(Objects.requireNonNull(config.getString("highwater.http.host")));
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
