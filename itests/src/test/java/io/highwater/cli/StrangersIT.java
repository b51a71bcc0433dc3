package io.highwater.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.boot.Broker;
import io.highwater.broker.boot.StopRequest;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.SettingsFile;
import io.highwater.broker.security.HttpLogins;
import io.highwater.broker.security.HttpTickets;
import io.highwater.broker.security.TestCertificate;
import io.highwater.broker.security.TestCertificates;
import io.highwater.cli.image.ImageSettings.Purpose;
import io.highwater.cli.image.TestContainer;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.Ports;
import io.highwater.itests.rig.ProcessCluster;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Two secured brokers tell a visitor without a login nothing, and work for their owner without a setting for HTTP. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
class StrangersIT {
    /** The topic, the group, the user, the client and the record have this in their names. */
    private static final String NAME = "payroll";

    private static final String MODULE = "org.apache.kafka.common.security.%sLoginModule required %s;";
    private static final String LOGIN = "username=\"" + NAME + "\" password=\"secret\"";
    private static final String SCRAPE = "Bearer for-prometheus";
    private static final Pattern ROUTE = Pattern.compile("(GET|POST) (/[^?,\" ]*)");
    private static final Pattern POD_ADDRESS = Pattern.compile("(?:kafka-(\\d)\\.[a-z.]+|(?<=//)):(909[23])");
    private static final List<String> HEALTH = List.of("/healthz", "/readyz", "/readyz/in-sync");

    private static TestCertificate owner;
    private static TestCertificate colleague;

    enum Install {
        FILE,
        PACKAGE,
        IMAGE,
        CHART
    }

    /** @param isInnerOpen whether brokers call each other on a second listener without a login */
    record Login(String protocol, String mechanism, boolean isInnerOpen) {}

    enum Acls {
        NONE,
        STRICT,
        ALLOW_EVERYONE
    }

    record Setup(Install install, Login login, Acls acls) {}

    private record Node(int clients, int inner, int controller, int http) {}

    private final List<Broker> started = new ArrayList<>();
    private final List<Node> nodes = Stream.generate(() -> Ports.free(4))
            .limit(2)
            .map(ports -> new Node(ports.get(0), ports.get(1), ports.get(2), ports.get(3)))
            .toList();

    @TempDir
    private Path directory;

    private boolean isHttps;

    @BeforeAll
    static void makeCertificates(@TempDir Path directory) {
        TestCertificates authority = new TestCertificates(directory);
        owner = authority.issue(NAME);
        colleague = authority.issue("colleague");
    }

    @AfterEach
    void stop() {
        started.forEach(Broker::kill);
    }

    static Stream<Setup> setups() {
        List<Login> logins = List.of(
                new Login("SSL", "", false),
                new Login("SSL", "", true),
                new Login("SASL_PLAINTEXT", "PLAIN", false),
                new Login("SASL_SSL", "PLAIN", true),
                new Login("SASL_PLAINTEXT", "SCRAM-SHA-256", false),
                new Login("SASL_SSL", "SCRAM-SHA-256", false),
                new Login("SASL_PLAINTEXT", "OAUTHBEARER", false),
                new Login("SASL_SSL", "OAUTHBEARER", false));
        List<Login> ofChart = List.of(
                new Login("SSL", "", false),
                new Login("SASL_PLAINTEXT", "PLAIN", false),
                new Login("SASL_SSL", "PLAIN", false));
        return Stream.of(Install.values())
                .flatMap(install -> (install == Install.CHART ? ofChart : logins)
                        .stream()
                                .flatMap(login ->
                                        Stream.of(Acls.values()).map(acls -> new Setup(install, login, acls))));
    }

    @ParameterizedTest
    @MethodSource("setups")
    void aStrangerGetsOnlyHealthChecksWhileTheOwnerSeesTheWholeCluster(Setup setup) throws Exception {
        Files.writeString(directory.resolve("token"), "for-prometheus\n");
        start(setup, 1);
        start(setup, 2);
        Map<String, String> client = client(setup.login());
        use(client);
        String file = "--command-config=" + write("client", client);
        HttpClient stranger = http(owner.trustSettings());

        await().untilAsserted(() -> assertThat(
                        CommandRun.of("why", "--json", "topic", NAME, file).out())
                .contains("\"gaps\":[]", "\"severity\":\"ok\""));
        List<String> page = CommandRun.of("why", "--page", file).out().lines().toList();
        int ownersPort = URI.create(page.get(0).substring("Open ".length())).getPort();
        String ticket = HttpTickets.header(page.get(2).substring("Password: ".length()));
        assertThat(ask(stranger, ownersPort, "GET", "/", ticket).statusCode()).isEqualTo(200);
        await().untilAsserted(
                        () -> assertThat(ask(stranger, ownersPort, "GET", "/api/partitions/" + NAME + "/0", ticket)
                                        .body())
                                .contains("\"known\":true")
                                .doesNotContain("\"known\":false"));
        List<String[]> routes = ROUTE.matcher(
                        ask(stranger, ownersPort, "GET", "/unknown", ticket).body())
                .results()
                .map(route -> new String[] {
                    route.group(1),
                    route.group(2).replaceAll("NAME|TOPIC", NAME).replaceAll("[A-Z]+", "0")
                })
                .toList();
        assertThat(routes).hasSizeGreaterThan(20);

        for (Node node : nodes) {
            await().untilAsserted(() -> assertThat(ask(stranger, node.http(), "GET", "/metrics", SCRAPE)
                            .body())
                    .contains(NAME));
            assertRefused(stranger, node, routes, "");
            assertRefused(stranger, node, routes, HttpLogins.header("user", "bitnami"));
            assertRefused(
                    stranger,
                    node,
                    routes.stream()
                            .filter(route -> !route[1].equals("/metrics"))
                            .toList(),
                    SCRAPE);
            if (node.http() != ownersPort) {
                assertRefused(stranger, node, routes, ticket);
            }
            if (!setup.login().mechanism().isEmpty()) { // no listener takes a certificate of that authority as a login
                assertRefused(http(colleague.pemSettings()), node, routes, "");
            }
        }
        PortVisitor visitor = new PortVisitor(tls(owner.trustSettings()), "", "", "");
        for (Node node : nodes) {
            assertThat(visitor.mayCreateTopic(
                            node.clients(), setup.login().protocol().endsWith("SSL")))
                    .isFalse();
        }
        boolean hasTls =
                setup.install() != Install.CHART || setup.login().protocol().endsWith("SSL");
        assertThat(visitor.mayCreateTopic(nodes.get(0).controller(), hasTls)).isFalse();
        if (setup.install() == Install.CHART) {
            CommandRun inPod = CommandRun.of(
                    "why",
                    "--bootstrap-server=" + client.get("bootstrap.servers"),
                    "--command-config=" + pod(1).clientFile());
            assertThat(inPod.exitCode()).as(inPod.out() + inPod.err()).isZero();
        }
    }

    private void assertRefused(HttpClient visitor, Node node, List<String[]> routes, String authorization)
            throws Exception {
        for (String[] route : routes) {
            HttpResponse<String> answer = ask(visitor, node.http(), route[0], route[1] + "?verbose", authorization);
            if (HEALTH.contains(route[1])) {
                assertThat(answer.statusCode()).as(route[1]).isIn(200, 503);
            } else {
                assertThat(answer.statusCode())
                        .as("%s with '%s'", route[1], authorization)
                        .isIn(401, 403);
            }
            if (!route[1].contains(NAME)) { // a refusal repeats the topic of its request
                assertThat(answer.body()).as(route[1]).doesNotContain(NAME);
            }
        }
    }

    private HttpResponse<String> ask(HttpClient visitor, int port, String method, String path, String authorization)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create((isHttps ? "https" : "http") + "://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.noBody());
        if (!authorization.isEmpty()) {
            request.header("Authorization", authorization);
        }
        return visitor.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static void use(Map<String, String> client) throws Exception {
        try (Admin admin = Admin.create(new HashMap<>(client))) {
            await().until(() -> admin.describeCluster().nodes().get().size() == 2);
            admin.createTopics(List.of(new NewTopic(NAME, 1, (short) 2))).all().get();
            Clients.write(client.get("bootstrap.servers"), List.of(new ProducerRecord<>(NAME, NAME)), client);
            admin.alterConsumerGroupOffsets(NAME, Map.of(new TopicPartition(NAME, 0), new OffsetAndMetadata(1)))
                    .all()
                    .get();
        }
    }

    private void start(Setup setup, int id) throws IOException, InterruptedException {
        Map<String, String> settings = settings(setup, id);
        BrokerConfig config = switch (setup.install()) {
            case FILE -> BrokerConfig.load(write("given", settings), Map.of());
            case PACKAGE ->
                BrokerConfig.of(SettingsFile.read(Path.of("../packaging/debian/server.properties"), settings));
            case IMAGE ->
                ImageNode.of(new TestContainer(directory).read(Purpose.START, null, variables(settings)))
                        .config();
            case CHART -> ofChart(setup.login(), settings, id);
        };
        List<String> format = new ArrayList<>(List.of(
                "format",
                "-t",
                ProcessCluster.CLUSTER_ID,
                "-c",
                write("node", config.fromFile()).toString()));
        if (id == 1) {
            format.add("--add-scram=SCRAM-SHA-256=[name=" + NAME + ",password=secret]");
        }
        assertThat(CommandRun.of(format.toArray(String[]::new))).matches(run -> run.exitCode() == 0);
        assertThat(config.http().host()).isEqualTo("127.0.0.1");
        isHttps = config.http().isEncrypted();
        started.add(Broker.start(config, "a test", new StopRequest()));
    }

    private ChartPod pod(int id) {
        return new ChartPod(directory.resolve("pod-" + id), id - 1);
    }

    /** Takes only those of the settings that the chart leaves to its user. */
    private BrokerConfig ofChart(Login login, Map<String, String> settings, int id)
            throws IOException, InterruptedException {
        ChartPod pod = pod(id);
        JsonObject values = JsonObject.of("nodes", 2, "controllers", 1, "clusterId", ProcessCluster.CLUSTER_ID);
        values.put("monitoring", Map.of("podMonitor", true));
        pod.mount("metrics/token", Files.readString(directory.resolve("token")));
        if (login.protocol().endsWith("SSL")) {
            values.put("tls", Map.of("secretName", "tls"));
            String[] keyAndCertificate = Files.readString(owner.pem()).split("(?=-----BEGIN CERTIFICATE)", 2);
            pod.mount("tls/tls.key", keyAndCertificate[0]);
            pod.mount("tls/tls.crt", keyAndCertificate[1]);
            pod.mount("tls/ca.crt", Files.readString(owner.trusted()));
        }
        if (!login.mechanism().isEmpty()) {
            values.put("logins", Map.of("secretName", "logins"));
            pod.mount("logins/node", "of-nöde\\\"€\ud83d\ude00");
            pod.mount("logins/" + NAME, "secret");
        }
        Map<String, String> own = new HashMap<>(settings);
        own.keySet()
                .removeIf(
                        name -> !name.matches(
                                "ssl.(client|principal).*|(authorizer|super|allow|offsets|connection)\\..*|.*election.timeout.ms"));
        return pod.config(
                values.put("settings", own).encode(),
                text -> onLoopback(text, id),
                nodes.get(id - 1).http());
    }

    /** A listener without a host is one of the node with that id. */
    private String onLoopback(String text, int id) {
        return POD_ADDRESS.matcher(text).replaceAll(address -> {
            Node node = nodes.get(address.group(1) == null ? id - 1 : Integer.parseInt(address.group(1)));
            return "127.0.0.1:" + (address.group(2).equals("9092") ? node.clients() : node.controller());
        });
    }

    private static List<String> variables(Map<String, String> settings) {
        return settings.entrySet().stream()
                .map(each -> "KAFKA_"
                        + each.getKey()
                                .toUpperCase(Locale.ROOT)
                                .replace('.', '_')
                                .replace("-", "___") + "=" + each.getValue())
                .toList();
    }

    private Map<String, String> settings(Setup setup, int id) {
        Node node = nodes.get(id - 1);
        Login login = setup.login();
        Map<String, String> settings = new HashMap<>(owner.pemSettings());
        settings.put("node.id", "" + id);
        settings.put("highwater.cluster.id", ProcessCluster.CLUSTER_ID);
        settings.put("process.roles", id == 1 ? "broker,controller" : "broker");
        settings.put("controller.listener.names", "CONTROLLER");
        settings.put("controller.quorum.voters", "1@127.0.0.1:" + nodes.get(0).controller());
        settings.put("controller.quorum.election.timeout.ms", "100");
        settings.put(
                "listeners",
                "CLIENTS://127.0.0.1:" + node.clients()
                        + (login.isInnerOpen() ? ",INNER://127.0.0.1:" + node.inner() : "")
                        + (id == 1 ? ",CONTROLLER://127.0.0.1:" + node.controller() : ""));
        settings.put(
                "listener.security.protocol.map", "CLIENTS:" + login.protocol() + ",INNER:PLAINTEXT,CONTROLLER:SSL");
        settings.put("inter.broker.listener.name", login.isInnerOpen() ? "INNER" : "CLIENTS");
        settings.put("ssl.client.auth", "required"); // without effect on SASL_SSL
        settings.put("ssl.principal.mapping.rules", "RULE:^CN=([a-z]+)$/$1/");
        settings.put("log.dirs", directory.resolve("data-" + id).toString());
        settings.put("offsets.topic.replication.factor", "1");
        settings.put("offsets.topic.num.partitions", "1");
        settings.put("connection.failed.authentication.delay.ms", "0");
        settings.put("highwater.http.port", "" + node.http());
        settings.put(
                "highwater.http.metrics.token.file", directory.resolve("token").toString());
        if (!login.mechanism().isEmpty()) {
            settings.put("sasl.enabled.mechanisms", login.mechanism());
            settings.put("sasl.mechanism.inter.broker.protocol", login.mechanism());
            settings.put(
                    "listener.name.clients." + login.mechanism().toLowerCase(Locale.ROOT) + ".sasl.jaas.config",
                    entry(login));
        }
        if (setup.acls() != Acls.NONE) {
            settings.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
            settings.put("super.users", "User:" + NAME + (login.isInnerOpen() ? ";User:ANONYMOUS" : ""));
            settings.put("allow.everyone.if.no.acl.found", "" + (setup.acls() == Acls.ALLOW_EVERYONE));
        }
        return settings;
    }

    private Map<String, String> client(Login login) {
        Map<String, String> settings =
                new HashMap<>(login.mechanism().isEmpty() ? owner.pemSettings() : owner.trustSettings());
        settings.put("bootstrap.servers", "127.0.0.1:" + nodes.get(0).clients());
        settings.put("security.protocol", login.protocol());
        settings.put("client.id", NAME);
        if (!login.mechanism().isEmpty()) {
            settings.put("sasl.mechanism", login.mechanism());
            settings.put("sasl.jaas.config", entry(login));
        }
        return settings;
    }

    private static String entry(Login login) {
        return switch (login.mechanism()) {
            case "PLAIN" -> MODULE.formatted("plain.Plain", LOGIN + " user_" + NAME + "=\"secret\"");
            case "OAUTHBEARER" -> MODULE.formatted("oauthbearer.OAuthBearer", "unsecuredLoginStringClaim_sub=" + NAME);
            default -> MODULE.formatted("scram.Scram", LOGIN);
        };
    }

    private Path write(String name, Map<String, String> settings) throws IOException {
        Properties properties = new Properties();
        properties.putAll(settings);
        Path file = directory.resolve(name + ".properties");
        try (OutputStream out = Files.newOutputStream(file)) {
            properties.store(out, null);
        }
        return file;
    }

    private static HttpClient http(Map<String, String> settings) {
        return HttpClient.newBuilder()
                .sslContext(tls(settings))
                .version(HttpClient.Version.HTTP_1_1)
                .build();
    }

    private static SSLContext tls(Map<String, String> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", "127.0.0.1:1");
        DefaultSslEngineFactory factory = new DefaultSslEngineFactory();
        factory.configure(new AdminClientConfig(all).values());
        return factory.sslContext();
    }
}
