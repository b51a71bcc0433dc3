package io.highwater.broker.security;

import io.highwater.broker.config.BrokerConfig;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.net.TCPSSLOptions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.SslConfigs;
import org.jspecify.annotations.Nullable;

/**
 * What a listener allows, for connections that Vert.x encrypts. An empty list stands for the default.
 *
 * @param protocols {@code ssl.enabled.protocols}
 * @param suites {@code ssl.cipher.suites}
 */
public record TlsLimits(List<String> protocols, List<String> suites) {
    /** The defaults. */
    public static final TlsLimits NONE = new TlsLimits(List.of(), List.of());

    /** Those of a listener. */
    public static TlsLimits of(BrokerConfig config, String listener) {
        Map<String, Object> configs = ListenerConfigs.of(config, listener);
        return new TlsLimits(
                list(configs.get(SslConfigs.SSL_ENABLED_PROTOCOLS_CONFIG)),
                list(configs.get(SslConfigs.SSL_CIPHER_SUITES_CONFIG)));
    }

    private static List<String> list(@Nullable Object value) {
        return value instanceof List<?> values
                ? values.stream().map(String::valueOf).toList()
                : List.of();
    }

    /** Makes a server or client keep them. The JDK encrypts, so its security properties hold, too. */
    public void applyTo(TCPSSLOptions options) {
        // A handshake takes milliseconds, and the event loops serve the clients of Kafka, too.
        options.setSslEngineOptions(new JdkSSLEngineOptions().setUseWorkerThread(true));
        if (!protocols.isEmpty()) {
            options.setEnabledSecureTransportProtocols(Set.copyOf(protocols));
        }
        suites.forEach(options::addEnabledCipherSuite);
    }
}
