package io.highwater.cli;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.observe.http.WrongNode;
import io.highwater.broker.peer.HttpTicketField;
import io.highwater.broker.security.HttpLogins;
import io.highwater.broker.security.HttpTickets;
import io.highwater.cli.client.BrokerConnections;
import io.highwater.cli.client.ClusterConnection;
import io.highwater.cli.client.ClusterConnection.Cluster;
import io.highwater.cli.client.HttpCalls;
import io.highwater.cli.client.HttpCalls.Answer;
import io.highwater.text.Phrases;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.MalformedURLException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.util.Locale;
import java.util.Map;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.SaslConfigs;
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
    private static final String AUTHORIZATION = "Authorization";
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
            Answer answer = exchange(path, own == null ? Map.of() : Map.of(AUTHORIZATION, own));
            if (isRefusal(answer.status()) && !client.settings().containsKey(TOKEN)) {
                String ticket = ticket();
                if (ticket != null) {
                    answer = exchange(path, Map.of(AUTHORIZATION, HttpTickets.header(ticket)));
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
            JsonObject body = json(exchange("/healthz", Map.of(WrongNode.HEADER, "any")));
            return body.getValue("error") instanceof String error ? WrongNode.nameIn(error) : null;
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
        return (failure instanceof SocketTimeoutException ? "; if the broker is frozen, ask another one" : "")
                + (isEncrypted()
                        ? ""
                        : "; --url names a broker's HTTP port, not that for Kafka clients, and with TLS begins with https://");
    }

    private static boolean isRefusal(int status) {
        return status == HttpURLConnection.HTTP_UNAUTHORIZED || status == HttpURLConnection.HTTP_FORBIDDEN;
    }

    private Answer exchange(String path, Map<String, String> headers) throws IOException {
        return new HttpCalls(client.config().values(), false).call("GET", base + path, headers, client.timeoutMs());
    }

    private JsonObject bodyIfOk(Answer answer) {
        int status = answer.status();
        JsonObject body = json(answer);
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

    /** Empty if the response has no JSON object. */
    private static JsonObject json(Answer answer) {
        try {
            return new JsonObject(answer.body());
        } catch (DecodeException | ClassCastException e) {
            return new JsonObject();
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
