package io.highwater.controlplane.pem;

import static org.apache.kafka.common.config.SslConfigs.SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG;
import static org.apache.kafka.common.config.SslConfigs.SSL_KEYSTORE_KEY_CONFIG;
import static org.apache.kafka.common.config.SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG;
import static org.apache.kafka.common.config.SslConfigs.SSL_KEYSTORE_TYPE_CONFIG;
import static org.apache.kafka.common.config.SslConfigs.SSL_KEY_PASSWORD_CONFIG;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.jspecify.annotations.Nullable;

/** Kafka's factory, which gets PKCS#1, SEC1 and encrypted PEM keys in the form that it reads. */
public final class PemEngineFactory extends DefaultSslEngineFactory {
    private static final int MAX_PEM_BYTES = 1 << 20;

    private @Nullable Conversion conversion;

    private record Conversion(Map<String, ?> given, String pem, Map<String, ?> converted) {}

    @Override
    public void configure(Map<String, ?> configs) {
        String pem = PEM_TYPE.equals(configs.get(SSL_KEYSTORE_TYPE_CONFIG)) ? pem(configs) : "";
        String chain = Objects.requireNonNullElse(secret(configs, SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG), pem);
        try {
            String key = PemKeys.converted(pem, chain, secret(configs, SSL_KEY_PASSWORD_CONFIG));
            conversion = key == null ? null : new Conversion(configs, pem, inline(configs, key, chain));
        } catch (ConfigException e) {
            Object place = configs.get(SSL_KEYSTORE_KEY_CONFIG) == null
                    ? configs.get(SSL_KEYSTORE_LOCATION_CONFIG)
                    : SSL_KEYSTORE_KEY_CONFIG;
            throw new ConfigException(place + ": " + e.getMessage());
        }
        super.configure(conversion == null ? configs : conversion.converted);
    }

    @Override
    public boolean shouldBeRebuilt(Map<String, Object> next) {
        if (conversion == null) {
            return super.shouldBeRebuilt(next);
        }
        return !next.equals(conversion.given)
                || !pem(next).equals(conversion.pem)
                || super.shouldBeRebuilt(new HashMap<>(conversion.converted));
    }

    /** If so, the key in {@link #keystore} has no password. */
    public boolean hasConvertedKey() {
        return conversion != null;
    }

    /** The text with the key of these settings; empty if it cannot be read, which Kafka's factory reports. */
    public static String pem(Map<String, ?> configs) {
        if (configs.get(SSL_KEYSTORE_KEY_CONFIG) instanceof Password inline) {
            return inline.value();
        }
        if (!(configs.get(SSL_KEYSTORE_LOCATION_CONFIG) instanceof String file)) {
            return "";
        }
        try (InputStream in = new FileInputStream(file)) {
            return new String(in.readNBytes(MAX_PEM_BYTES), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return "";
        }
    }

    private static Map<String, ?> inline(Map<String, ?> configs, String key, String chain) {
        Map<String, Object> inline = new HashMap<>(configs);
        // With a key in both places, Kafka's factory refuses the settings.
        if (inline.put(SSL_KEYSTORE_KEY_CONFIG, new Password(key)) == null) {
            inline.remove(SSL_KEYSTORE_LOCATION_CONFIG);
        }
        inline.put(SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG, new Password(chain));
        inline.remove(SSL_KEY_PASSWORD_CONFIG);
        return inline;
    }

    private static @Nullable String secret(Map<String, ?> configs, String name) {
        return configs.get(name) instanceof Password secret ? secret.value() : null;
    }
}
