package io.highwater.broker.cli;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.cli.client.BrokerConnections;
import io.highwater.broker.cli.client.ClusterConnection;
import io.highwater.broker.cli.client.ClusterConnection.Cluster;
import io.highwater.broker.observe.http.WrongNode;
import io.highwater.broker.peer.HttpTicketField;
import io.highwater.broker.security.HttpLogins;
import io.highwater.broker.security.HttpTickets;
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
import java.util.Locale;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocketFactory;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.requests.DescribeClusterRequest;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.JaasUtils;
import org.jspecify.annotations.Nullable;

/**
 * Asks the HTTP port of a broker, with the values of a Kafka client: its {@code ssl.*}, its timeout, and the user and
 * password of its login or {@code highwater.http.token}. If these do not work, it gets a ticket at the broker's listener.
 * Fails with {@link StartRefusedException}.
 */
final class BrokerHttp {
    private static final int MAX_BYTES = 16 << 20;
    private static final String TOKEN = "highwater.http.token";

    private final URI base;
    private final String host;
    private final ClusterConnection client;

    BrokerHttp(String url, ClusterConnection client) throws WrongUsageException {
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
        this.client = client;
    }

    private static WrongUsageException wrongUrl(String url) {
        return new WrongUsageException("--url takes http://HOST:PORT or https://HOST:PORT, not " + url);
    }

    JsonObject get(String path) {
        try {
            String own = authorization();
            Answer answer = exchange(path, own);
            if (answer.isRefusal() && !client.settings().containsKey(TOKEN)) {
                String ticket = ticket();
                if (ticket != null) {
                    answer = exchange(path, HttpTickets.header(ticket));
                }
            }
            return bodyIfOk(answer);
        } catch (IOException e) {
            throw new StartRefusedException("cannot ask " + base + ": " + Reason.of(e) + hint(e), e);
        } catch (KafkaException | IllegalArgumentException e) {
            throw new StartRefusedException("the settings of --command-config cannot be used: " + Reason.of(e), e);
        }
    }

    /** Sends no login. False if the node does not tell; {@link #get} then reports what is wrong. */
    boolean isOfAnotherCluster(String clusterId) {
        String name = nameOfNode();
        return name != null && !name.startsWith(clusterId + "/");
    }

    /** As {@link WrongNode#name}; null if the node does not tell. */
    private @Nullable String nameOfNode() {
        try {
            HttpURLConnection connection = open("/healthz");
            connection.setRequestProperty(WrongNode.HEADER, "any");
            return body(connection).getValue("error") instanceof String error ? WrongNode.nameIn(error) : null;
        } catch (IOException | KafkaException | IllegalArgumentException e) {
            return null;
        }
    }

    /** Logs in at the listener of this port's broker. Null without bootstrap servers, or if it gives no ticket. */
    @Nullable
    String ticket() throws IOException {
        Cluster cluster = client.namesCluster() ? client.askBootstrapServers() : null;
        if (cluster == null) {
            return null;
        }
        String name = nameOfNode(); // a mapped port may lead to another broker than the one that has named it
        for (Node broker : cluster.brokers()) {
            if (WrongNode.name(cluster.id(), broker.id()).equals(name)) {
                try (BrokerConnections listeners = client.brokers("highwater-why")) {
                    return HttpTicketField.read(listeners.send(
                            broker,
                            new DescribeClusterRequest.Builder(
                                    isEncrypted()
                                            ? HttpTicketField.request()
                                            : HttpTicketField.requestForPlainHttp())));
                }
            }
        }
        return null;
    }

    private String hint(IOException failure) {
        if (failure instanceof ConnectException) {
            return "; --url names a broker's HTTP port, which is 9094 after highwater cluster up";
        }
        if (failure instanceof SSLException) {
            return failure instanceof SSLHandshakeException
                    ? "; --command-config FILE names the authorities to trust, with ssl.truststore.*, and an empty"
                            + " ssl.endpoint.identification.algorithm there accepts a certificate for another host"
                    : "; if the broker does not use TLS, --url begins with http://";
        }
        return isEncrypted()
                ? ""
                : "; --url names a broker's HTTP port, not that for Kafka clients, and with TLS begins with https://";
    }

    private HttpURLConnection open(String path) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(base + path).toURL().openConnection();
        int timeoutMs = Math.max(1, client.timeoutMs()); // 0 would mean no limit
        connection.setConnectTimeout(timeoutMs);
        connection.setReadTimeout(timeoutMs);
        connection.setInstanceFollowRedirects(false);
        if (connection instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(sockets());
            String nameCheck = client.config().getString(SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG);
            if (nameCheck == null || nameCheck.isEmpty()) {
                secure.setHostnameVerifier((name, session) -> true); // the truststore still has to know the certificate
            }
        }
        return connection;
    }

    private record Answer(int status, JsonObject body) {
        boolean isRefusal() {
            return status == HttpURLConnection.HTTP_UNAUTHORIZED || status == HttpURLConnection.HTTP_FORBIDDEN;
        }
    }

    private Answer exchange(String path, @Nullable String authorization) throws IOException {
        HttpURLConnection connection = open(path);
        if (authorization != null) {
            connection.setRequestProperty("Authorization", authorization);
        }
        return new Answer(connection.getResponseCode(), body(connection));
    }

    private JsonObject bodyIfOk(Answer answer) {
        int status = answer.status();
        JsonObject body = answer.body();
        if (status == HttpURLConnection.HTTP_OK) {
            return body;
        }
        String error = body.getValue("error") instanceof String text ? Phrases.printable(text) : "status " + status;
        if (status == HttpURLConnection.HTTP_UNAUTHORIZED) {
            error +=
                    "; --command-config FILE can have " + TOKEN + ", or the bootstrap.servers and the login of a client"
                            + (isEncrypted() ? "" : ". A password is sent to another machine only with https://");
        } else if (status == HttpURLConnection.HTTP_NOT_FOUND && !error.matches("there is no (group|topic) .*")) {
            error = base.getRawPath().isEmpty()
                    ? base + " cannot say why: it runs without the console"
                    : base + " has no /api/why below it; try --url without " + base.getRawPath();
        }
        throw new StartRefusedException(error);
    }

    /** Sends the request, and closes the connection. Empty if the response has no JSON object. */
    private static JsonObject body(HttpURLConnection connection) throws IOException {
        try (InputStream stream = connection.getResponseCode() == HttpURLConnection.HTTP_OK
                ? connection.getInputStream()
                : connection.getErrorStream()) {
            return new JsonObject(
                    stream == null ? "{}" : new String(stream.readNBytes(MAX_BYTES), StandardCharsets.UTF_8));
        } catch (DecodeException | ClassCastException e) {
            return new JsonObject();
        } finally {
            connection.disconnect();
        }
    }

    private SSLSocketFactory sockets() {
        try (PemEngineFactory factory = new PemEngineFactory()) {
            factory.configure(client.config().values());
            return factory.sslContext().getSocketFactory();
        }
    }

    private @Nullable String authorization() throws IOException {
        Object token = client.settings().get(TOKEN);
        AdminClientConfig config = client.config();
        // Without sasl.jaas.config, a client that logs in reads the file of java.security.auth.login.config.
        boolean hasLogin = config.getPassword(SaslConfigs.SASL_JAAS_CONFIG) != null
                || (System.getProperty(JaasUtils.JAVA_LOGIN_CONFIG_PARAM) != null
                        && config.getString(AdminClientConfig.SECURITY_PROTOCOL_CONFIG)
                                .toUpperCase(Locale.ROOT)
                                .startsWith("SASL"));
        if (token != null || !hasLogin) {
            return token == null ? null : "Bearer " + token;
        }
        Map<String, ?> login = JaasContext.loadClientContext(config.values())
                .configurationEntries()
                .get(0)
                .getOptions();
        // The password of a delegation token is not that of a user.
        if (login.get("username") == null
                || login.get("password") == null
                || login.containsKey("tokenauth")
                || !(isEncrypted() || InetAddress.getByName(host).isLoopbackAddress())) {
            return null;
        }
        return HttpLogins.header(String.valueOf(login.get("username")), String.valueOf(login.get("password")));
    }

    private boolean isEncrypted() {
        return "https".equals(base.getScheme());
    }
}
