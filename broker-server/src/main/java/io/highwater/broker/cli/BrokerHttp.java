package io.highwater.broker.cli;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.cli.Arguments.WrongUsageException;
import io.highwater.controlplane.pem.PemEngineFactory;
import io.highwater.coordination.history.Phrases;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocketFactory;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;
import org.jspecify.annotations.Nullable;

/**
 * Asks the HTTP port of a broker, with the settings file of a Kafka client: its {@code ssl.*}, the user and password in
 * its {@code sasl.jaas.config}, or {@code highwater.http.token}. Fails with {@link StartRefusedException}.
 */
final class BrokerHttp {
    private static final int TIMEOUT_MS = 30_000;
    private static final int MAX_BYTES = 16 << 20;
    private static final String TOKEN = "highwater.http.token";

    private final URI base;
    private final String host;
    private final Map<String, String> settings;

    BrokerHttp(String url, Map<String, String> settings) throws WrongUsageException {
        URL parsed;
        try {
            this.base = new URI(url.replaceAll("/+$", ""));
            parsed = base.toURL(); // a URI has no host and port if the name has an underscore
        } catch (URISyntaxException | MalformedURLException | IllegalArgumentException e) {
            throw wrongUrl(url);
        }
        this.host = parsed.getHost();
        if (host.isEmpty()
                || parsed.getPort() > Character.MAX_VALUE
                || base.getRawQuery() != null
                || base.getRawFragment() != null
                || base.getRawAuthority().contains("@")
                || !(isEncrypted() || "http".equals(base.getScheme()))) {
            throw wrongUrl(url);
        }
        this.settings = settings;
    }

    private static WrongUsageException wrongUrl(String url) {
        return new WrongUsageException("--url takes http://HOST:PORT or https://HOST:PORT, not " + url);
    }

    JsonObject get(String path) {
        try {
            HttpURLConnection connection =
                    (HttpURLConnection) URI.create(base + path).toURL().openConnection();
            try {
                return exchange(connection);
            } finally {
                connection.disconnect();
            }
        } catch (IOException e) {
            throw new StartRefusedException("cannot ask " + base + ": " + Reason.of(e) + hint(e), e);
        } catch (KafkaException | IllegalArgumentException e) {
            throw new StartRefusedException("the settings of --command-config cannot be used: " + Reason.of(e), e);
        }
    }

    private String hint(IOException failure) {
        if (failure instanceof ConnectException) {
            return "; --url names a broker's HTTP port, which is 9094 after highwater cluster up";
        }
        if (failure instanceof SSLException) {
            return failure instanceof SSLHandshakeException
                    ? "; --command-config FILE names the authorities to trust, with ssl.truststore.*"
                    : "; if the broker does not use TLS, --url begins with http://";
        }
        return isEncrypted()
                ? ""
                : "; --url names a broker's HTTP port, not that for Kafka clients, and with TLS begins with https://";
    }

    private JsonObject exchange(HttpURLConnection connection) throws IOException {
        connection.setConnectTimeout(TIMEOUT_MS);
        connection.setReadTimeout(TIMEOUT_MS);
        connection.setInstanceFollowRedirects(false);
        if (connection instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(sockets());
        }
        String authorization = authorization();
        if (authorization != null) {
            connection.setRequestProperty("Authorization", authorization);
        }
        int status = connection.getResponseCode();
        JsonObject body =
                body(status == HttpURLConnection.HTTP_OK ? connection.getInputStream() : connection.getErrorStream());
        if (status == HttpURLConnection.HTTP_OK) {
            return body;
        }
        String error = body.getValue("error") instanceof String text ? Phrases.printable(text) : "status " + status;
        if (status == HttpURLConnection.HTTP_UNAUTHORIZED) {
            error += "; --command-config FILE can have " + TOKEN + ", sasl.jaas.config or ssl.keystore.*";
        } else if (status == HttpURLConnection.HTTP_NOT_FOUND && !error.matches("there is no (group|topic) .*")) {
            error = base.getRawPath().isEmpty()
                    ? base + " cannot say why: it is an older release, or runs without the console"
                    : base + " has no /api/why below it; try --url without " + base.getRawPath();
        }
        throw new StartRefusedException(error);
    }

    /** Empty if it is no JSON object. */
    private static JsonObject body(@Nullable InputStream stream) throws IOException {
        if (stream == null) {
            return new JsonObject();
        }
        try (stream) {
            return new JsonObject(new String(stream.readNBytes(MAX_BYTES), StandardCharsets.UTF_8));
        } catch (DecodeException | ClassCastException e) {
            return new JsonObject();
        }
    }

    private SSLSocketFactory sockets() {
        try (PemEngineFactory factory = new PemEngineFactory()) {
            factory.configure(new ConfigDef().withClientSslSupport().parse(settings));
            return factory.sslContext().getSocketFactory();
        }
    }

    private @Nullable String authorization() throws IOException {
        String token = settings.get(TOKEN);
        String jaas = settings.get(SaslConfigs.SASL_JAAS_CONFIG);
        if (token != null || jaas == null) {
            return token == null ? null : "Bearer " + token;
        }
        Map<String, ?> login = JaasContext.loadClientContext(Map.of(SaslConfigs.SASL_JAAS_CONFIG, new Password(jaas)))
                .configurationEntries()
                .get(0)
                .getOptions();
        if (login.get("username") == null || login.get("password") == null) {
            return null;
        }
        if (!isEncrypted() && !InetAddress.getByName(host).isLoopbackAddress()) {
            throw new StartRefusedException("a password is sent to another machine only with https://");
        }
        String pair = login.get("username") + ":" + login.get("password");
        return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
    }

    private boolean isEncrypted() {
        return "https".equals(base.getScheme());
    }
}
