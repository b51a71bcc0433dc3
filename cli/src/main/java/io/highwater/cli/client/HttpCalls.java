package io.highwater.cli.client;

import static org.apache.kafka.common.config.SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG;
import static org.apache.kafka.common.config.SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG;
import static org.apache.kafka.common.config.SslConfigs.SSL_TRUSTSTORE_TYPE_CONFIG;

import io.highwater.controlplane.pem.PemEngineFactory;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.apache.kafka.common.config.ConfigDef;
import org.jspecify.annotations.Nullable;

/** How every command calls the HTTP port of a node. It follows no redirect, and keeps no connection. */
public final class HttpCalls {
    private static final int MAX_BODY_BYTES = 16 << 20;

    private final Map<String, ?> ssl;
    private final boolean isLocal;
    private @Nullable SSLSocketFactory sockets;

    public record Answer(int status, String body) {}

    /**
     * @param ssl the {@code ssl.*} settings of a Kafka client; the first call with HTTPS reads their files
     * @param isLocal whether the nodes are on this machine, so that the JVM's proxy does not apply
     */
    public HttpCalls(Map<String, ?> ssl, boolean isLocal) {
        this.ssl = ssl;
        this.isLocal = isLocal;
    }

    /** The settings that trust the certificates of a PEM file. */
    public static Map<String, ?> trusting(String file) {
        return Map.of(SSL_TRUSTSTORE_TYPE_CONFIG, "PEM", SSL_TRUSTSTORE_LOCATION_CONFIG, file);
    }

    /**
     * Waits for the answer.
     *
     * @param timeoutMs for the connection, and for each read
     * @throws org.apache.kafka.common.KafkaException if the settings cannot be used
     */
    public Answer call(String method, String url, Map<String, String> headers, int timeoutMs) throws IOException {
        URL target = URI.create(url).toURL();
        var connection =
                (HttpURLConnection) (isLocal ? target.openConnection(Proxy.NO_PROXY) : target.openConnection());
        if (connection instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(sockets());
            if ("".equals(ssl.get(SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG))) {
                secure.setHostnameVerifier((name, session) -> true); // the truststore still has to know the certificate
            }
        }
        connection.setRequestMethod(method);
        connection.setRequestProperty("Connection", "close");
        headers.forEach(connection::setRequestProperty);
        connection.setInstanceFollowRedirects(false);
        connection.setConnectTimeout(Math.max(1, timeoutMs)); // 0 would mean no limit
        connection.setReadTimeout(Math.max(1, timeoutMs));
        try (InputStream body = connection.getResponseCode() < HttpURLConnection.HTTP_BAD_REQUEST
                ? connection.getInputStream()
                : connection.getErrorStream()) {
            return new Answer(
                    connection.getResponseCode(),
                    body == null ? "" : new String(body.readNBytes(MAX_BODY_BYTES), StandardCharsets.UTF_8));
        } finally {
            connection.disconnect();
        }
    }

    private SSLSocketFactory sockets() {
        if (sockets == null) {
            try (PemEngineFactory factory = new PemEngineFactory()) {
                factory.configure(new ConfigDef().withClientSslSupport().parse(ssl));
                sockets = factory.sslContext().getSocketFactory();
            }
        }
        return sockets;
    }
}
