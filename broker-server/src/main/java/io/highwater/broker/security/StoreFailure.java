package io.highwater.broker.security;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.types.Password;

/** Says why a key or truststore is refused. Kafka's own message only says that it could not be loaded. */
final class StoreFailure {
    private static final String CONVERT = "openssl pkcs8 -topk8 -in OLD -out NEW";
    private static final int MAX_PEM_BYTES = 1 << 20;

    private StoreFailure() {}

    /** The failure to load the stores of these settings, with the cause in its message. */
    static KafkaException explained(KafkaException failure, Map<String, Object> configs) {
        String messages = String.valueOf(failure.getMessage());
        for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
            String message = cause instanceof FileSystemException ? cause.toString() : cause.getMessage();
            if (message != null && !messages.contains(message)) {
                messages += ": " + message;
            }
        }
        String advice = messages.contains("Invalid PEM keystore") ? ofPemKey(configs, messages) : "";
        KafkaException explained = new ConfigException(messages + advice);
        explained.initCause(failure);
        return explained;
    }

    private static String ofPemKey(Map<String, Object> configs, String messages) {
        String pem = pemKey(configs);
        boolean hasPassword = configs.get(SslConfigs.SSL_KEY_PASSWORD_CONFIG) != null;
        if (Stream.of("RSA", "EC", "DSA").anyMatch(type -> pem.contains("BEGIN " + type + " PRIVATE KEY"))) {
            return "; the key has OpenSSL's traditional form (PKCS#1 or SEC1) and must be PKCS#8: " + CONVERT
                    + " -nocrypt";
        }
        if (messages.contains("No matching")) {
            return "; a keystore needs the private key and its certificate";
        }
        if (pem.contains("BEGIN ENCRYPTED PRIVATE KEY")) {
            return hasPassword
                    ? "; ssl.key.password is wrong, or the key is encrypted with PBES2, the default of OpenSSL, which cannot be read: use a PKCS12 store, or "
                            + CONVERT + " -v1 PBE-SHA1-3DES"
                    : "; the key is encrypted, and ssl.key.password is not set";
        }
        if (hasPassword) {
            return "; ssl.key.password is set, and the key is not encrypted";
        }
        return messages.contains("Private key")
                ? "; a PEM key must be RSA, EC or DSA, and others need a PKCS12 store"
                : "";
    }

    /** Empty if it cannot be read. */
    private static String pemKey(Map<String, Object> configs) {
        if (configs.get(SslConfigs.SSL_KEYSTORE_KEY_CONFIG) instanceof Password inline) {
            return inline.value();
        }
        try (InputStream in =
                new FileInputStream(String.valueOf(configs.get(SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG)))) {
            return new String(in.readNBytes(MAX_PEM_BYTES), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return "";
        }
    }
}
