package io.highwater.broker.security;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.controlplane.pem.PemEngineFactory;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.jspecify.annotations.Nullable;

/**
 * The key and truststore of a listener as they are now, for code that makes its TLS connections without
 * {@link TlsEngines}. Reads files, so it belongs on worker threads. Immutable.
 */
public final class ListenerStores {
    private final @Nullable KeyStore keys;
    private final @Nullable KeyStore trusted;
    private final char @Nullable [] password;
    private final String keyAlgorithm;
    private final String trustAlgorithm;

    /** The stores that a factory has loaded with these settings. */
    ListenerStores(SslEngineFactory factory, Map<String, Object> configs) {
        this.keys = factory.keystore();
        this.trusted = factory.truststore();
        this.password = factory instanceof PemEngineFactory pem && pem.hasConvertedKey() ? null : password(configs);
        this.keyAlgorithm = String.valueOf(configs.get(SslConfigs.SSL_KEYMANAGER_ALGORITHM_CONFIG));
        this.trustAlgorithm = String.valueOf(configs.get(SslConfigs.SSL_TRUSTMANAGER_ALGORITHM_CONFIG));
    }

    /**
     * Reads both.
     *
     * @throws KafkaException if they cannot be read
     */
    public static ListenerStores read(BrokerConfig config, String listener) {
        return read(ListenerConfigs.of(config, listener));
    }

    static ListenerStores read(Map<String, Object> configs) {
        try (PemEngineFactory factory = new PemEngineFactory()) {
            factory.configure(configs);
            return new ListenerStores(factory, configs);
        } catch (KafkaException e) {
            throw StoreFailure.explained(e, configs);
        }
    }

    /** The certificates of the truststore; none if the JDK's are trusted. */
    Set<Certificate> authorities() {
        Set<Certificate> all = new HashSet<>();
        try {
            for (String alias : trusted == null ? List.<String>of() : Collections.list(trusted.aliases())) {
                all.add(Objects.requireNonNull(trusted).getCertificate(alias));
            }
        } catch (KeyStoreException e) {
            throw new IllegalStateException("the store was loaded before", e);
        }
        return all;
    }

    /** @throws ConfigException if a private key is that of another certificate */
    void checkKeys() {
        readableKeys().forEach((certificate, key) -> CertificateKeys.requirePair(key, certificate));
    }

    boolean hasReadableKeys() {
        return !readableKeys().isEmpty();
    }

    /** Without keys that stay in a hardware token. */
    private Map<X509Certificate, PrivateKey> readableKeys() {
        Map<X509Certificate, PrivateKey> readable = new HashMap<>();
        if (keys == null) {
            return readable;
        }
        try {
            for (String alias : Collections.list(keys.aliases())) {
                if (keys.getKey(alias, password) instanceof PrivateKey key
                        && key.getFormat() != null
                        && keys.getCertificate(alias) instanceof X509Certificate certificate) {
                    readable.put(certificate, key);
                }
            }
            return readable;
        } catch (GeneralSecurityException e) {
            throw new ConfigException("the private key cannot be read: " + e.getMessage());
        }
    }

    /** That of the key; a store without one uses its own for both. PEM files have only that of the key. */
    private static char @Nullable [] password(Map<String, Object> configs) {
        Object given = configs.get(SslConfigs.SSL_KEY_PASSWORD_CONFIG);
        if (given == null) {
            given = configs.get(SslConfigs.SSL_KEYSTORE_PASSWORD_CONFIG);
        }
        return given instanceof Password password ? password.value().toCharArray() : null;
    }

    /** The certificates that the listener shows, without those of their authorities. */
    public List<X509Certificate> certificates() {
        List<X509Certificate> own = new ArrayList<>();
        if (keys == null) {
            return own;
        }
        try {
            for (String alias : Collections.list(keys.aliases())) {
                if (keys.isKeyEntry(alias) && keys.getCertificate(alias) instanceof X509Certificate certificate) {
                    own.add(certificate);
                }
            }
            return own;
        } catch (GeneralSecurityException e) {
            throw new KafkaException(e);
        }
    }

    /** The certificates of all keys, with those of their authorities. A plugin may have no store, or an unloaded one. */
    static List<X509Certificate> chains(@Nullable KeyStore keys) {
        if (keys == null) {
            return List.of();
        }
        try {
            List<X509Certificate> all = new ArrayList<>();
            for (String alias : Collections.list(keys.aliases())) {
                Certificate[] chain = keys.getCertificateChain(alias);
                for (Certificate each : chain == null ? new Certificate[0] : chain) {
                    if (each instanceof X509Certificate certificate) {
                        all.add(certificate);
                    }
                }
            }
            return List.copyOf(all);
        } catch (KeyStoreException notLoaded) {
            return List.of();
        }
    }

    /** Shows the listener's certificate to the other end. */
    public X509ExtendedKeyManager keyManager() {
        try {
            KeyManagerFactory factory = KeyManagerFactory.getInstance(keyAlgorithm);
            factory.init(keys, password);
            return (X509ExtendedKeyManager) factory.getKeyManagers()[0];
        } catch (GeneralSecurityException e) {
            throw new KafkaException(e);
        }
    }

    /** Checks the certificate of the other end. */
    public X509ExtendedTrustManager trustManager() {
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance(trustAlgorithm);
            factory.init(trusted);
            return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException e) {
            throw new KafkaException(e);
        }
    }
}
