package io.highwater.broker.security;

import io.highwater.controlplane.pem.PemEngineFactory;
import java.nio.file.FileSystemException;
import java.util.Map;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SslConfigs;

/** Says why a key or truststore is refused. Kafka's own message only says that it could not be loaded. */
final class StoreFailure {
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
        String pem = PemEngineFactory.pem(configs);
        boolean hasPassword = configs.get(SslConfigs.SSL_KEY_PASSWORD_CONFIG) != null;
        if (pem.contains("BEGIN DSA PRIVATE KEY")) {
            return "; a DSA key must be PKCS#8: openssl pkcs8 -topk8 -nocrypt -in OLD -out NEW";
        }
        if (messages.contains("No matching")) {
            return "; a keystore needs the private key and its certificate";
        }
        if (hasPassword && pem.contains("BEGIN PRIVATE KEY")) {
            return "; ssl.key.password is set, and the key is not encrypted";
        }
        return messages.contains("Private key")
                ? "; a PEM key must be RSA, EC or DSA, and others need a PKCS12 store"
                : "";
    }
}
