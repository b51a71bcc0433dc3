package io.highwater.broker.security;

import io.highwater.controlplane.pem.PemEngineFactory;
import java.security.PublicKey;
import java.security.Security;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.config.SecurityConfig;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether BoringSSL may encrypt for a listener. It does not know the JDK's security settings, has a fixed list of
 * suites for TLS 1.3, and refuses some keys. So it is used only with settings that are known to hold with it.
 *
 * @param systemProperties the names of those that are set
 * @param securityProperties gives the value of one, or null
 */
record BoringSslRules(Set<String> systemProperties, Function<String, @Nullable String> securityProperties) {
    private static final String DISABLED = "jdk.tls.disabledAlgorithms";
    private static final String KEY_LIMITS = "jdk.tls.keyLimits";
    private static final int MIN_RSA_BITS = 2048;
    private static final int MAX_RSA_BITS = 8192;

    private static final List<String> SETTINGS_OF_THE_JDK = List.of(
            SslConfigs.SSL_ENGINE_FACTORY_CLASS_CONFIG,
            SslConfigs.SSL_PROVIDER_CONFIG,
            SslConfigs.SSL_CIPHER_SUITES_CONFIG,
            SslConfigs.SSL_SECURE_RANDOM_IMPLEMENTATION_CONFIG,
            SecurityConfig.SECURITY_PROVIDERS_CONFIG);

    /** Properties that change what a server of the JDK does. BoringSSL never renegotiates. */
    private static final Pattern SERVER_PROPERTY =
            Pattern.compile("(jdk\\.tls|jsse)\\.(?!client\\.|rejectClientInitiatedRenegotiation).*");

    /** Disabled algorithms that hold: BoringSSL lacks them, or {@link BoringSslContexts} leaves them out. */
    private static final Pattern NEVER_USED = Pattern.compile(String.join(
            "|",
            "SSLv[23]|TLSv1|TLSv1\\.1|DTLSv1\\.[02]",
            "RC4|DES|3DES_EDE_CBC|anon|NULL|ECDH|MD5withRSA",
            "(DH|DiffieHellman|DSA)( keySize < \\d+)?",
            "EC keySize < (224|256)|RSA keySize < (1024|2048)",
            "TLS_RSA_\\*|(TLS|SSL)_\\w+_WITH_\\w+",
            "\\w+_sha1 usage HandshakeSignature"));

    private static final Pattern USUAL_KEY_LIMIT = Pattern.compile("\\S+ KeyUpdate 2\\^37");

    /** With the properties of this JVM. */
    static BoringSslRules ofJvm() {
        return new BoringSslRules(System.getProperties().stringPropertyNames(), Security::getProperty);
    }

    /** Why the JDK has to encrypt; empty if BoringSSL may. */
    Optional<String> objection(Map<String, Object> configs, SslEngineFactory factory) {
        return ofSettings(configs)
                .or(() -> ofEngine(factory.createServerSslEngine("", 0)))
                .or(this::ofProperties)
                .or(() -> ofKeys(new ListenerStores(factory, configs).certificates()));
    }

    private static Optional<String> ofSettings(Map<String, Object> configs) {
        return SETTINGS_OF_THE_JDK.stream()
                .filter(name -> configs.get(name) != null
                        && !Set.of("", List.of(), PemEngineFactory.class).contains(configs.get(name)))
                .findFirst()
                .map(name -> name + " is set");
    }

    private static Optional<String> ofEngine(SSLEngine jdk) {
        if (!jdk.getClass().getModule().equals(SSLEngine.class.getModule())) {
            return Optional.of("the JVM has another provider of TLS");
        }
        if (jdk.getNeedClientAuth() || jdk.getWantClientAuth()) {
            return Optional.of("ssl.client.auth asks for certificates, and BoringSSL refuses some kinds of keys");
        }
        return Arrays.stream(jdk.getEnabledProtocols())
                .filter(protocol -> !protocol.equals("TLSv1.2") && !protocol.equals("TLSv1.3"))
                .findFirst()
                .map(protocol -> "ssl.enabled.protocols has " + protocol);
    }

    Optional<String> ofProperties() {
        return systemProperties.stream()
                .filter(SERVER_PROPERTY.asMatchPredicate())
                .findFirst()
                .map(name -> "the system property " + name + " is set")
                .or(() -> unknownEntry(DISABLED, NEVER_USED))
                .or(() -> unknownEntry(KEY_LIMITS, USUAL_KEY_LIMIT));
    }

    private Optional<String> unknownEntry(String property, Pattern known) {
        return Arrays.stream(Objects.requireNonNullElse(securityProperties.apply(property), "")
                        .split(","))
                .map(String::strip)
                .filter(entry -> !entry.isEmpty() && !known.matcher(entry).matches())
                .findFirst()
                .map(entry -> property + " has " + entry);
    }

    /** Whether handshakes must not be signed with SHA-1, as in newer JDKs. */
    boolean forbidsSha1() {
        return String.valueOf(securityProperties.apply(DISABLED)).contains("_sha1");
    }

    private static Optional<String> ofKeys(List<X509Certificate> certificates) {
        if (certificates.size() != 1) {
            return Optional.of("the keystore has " + certificates.size() + " keys");
        }
        return isUsual(certificates.get(0).getPublicKey())
                ? Optional.empty()
                : Optional.of("the key is not P-256, P-384 or plain RSA of " + MIN_RSA_BITS + " to " + MAX_RSA_BITS
                        + " bits");
    }

    private static boolean isUsual(PublicKey key) {
        if (key instanceof RSAPublicKey rsa) {
            int bits = rsa.getModulus().bitLength();
            return key.getAlgorithm().equals("RSA") && bits >= MIN_RSA_BITS && bits <= MAX_RSA_BITS;
        }
        // The JDK has one curve of each size for TLS.
        return key instanceof ECPublicKey ec
                && Set.of(256, 384).contains(ec.getParams().getOrder().bitLength());
    }
}
