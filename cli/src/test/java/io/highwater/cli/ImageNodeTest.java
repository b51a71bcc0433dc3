package io.highwater.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.broker.boot.Broker;
import io.highwater.broker.boot.StopRequest;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.ListenerEndpoint;
import io.highwater.broker.security.TestCertificate;
import io.highwater.broker.security.TestCertificates;
import io.highwater.cli.image.ImageSettings.Purpose;
import io.highwater.cli.image.TestContainer;
import io.highwater.storage.dir.FileTree;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that start in this JVM from the variables of a container. */
@EnabledOnOs(OS.LINUX)
class ImageNodeTest {
    private static final String MODULE = "org.apache.kafka.common.security.%sLoginModule required %s;";
    private static final String OWN_USER = "username=\"shop\" password=\"own\"";
    private static final String ZOOKEEPER = "KAFKA_ZOOKEEPER_CONNECT=zookeeper:2181";
    private static final int FIRST_PORT = 22_500;
    private static final int LAST_PORT = 22_700;

    enum Style {
        APACHE,
        /** With secrets in files, and the settings saved before the start. */
        CONFLUENT,
        BITNAMI,
        /** With KAFKA_BROKER_USER. */
        OLD_BITNAMI
    }

    /** @param mechanism empty for client certificates */
    record Setup(Style style, String mechanism, boolean hasAuthorizer, boolean hasZooKeeper) {
        boolean isBitnami() {
            return style == Style.BITNAMI || style == Style.OLD_BITNAMI;
        }
    }

    private final List<String> variables = new ArrayList<>();
    private final List<Broker> started = new ArrayList<>();
    private TestContainer container;
    private Path root;
    private int port;
    private int controllerPort;

    @BeforeEach
    void makeContainer(@TempDir Path directory) throws IOException {
        root = directory;
        container = new TestContainer(root);
        port = freePort(FIRST_PORT);
        controllerPort = freePort(port + 1);
        variables.addAll(List.of(
                "KAFKA_LOG_DIRS=" + root.resolve("data"),
                "KAFKA_HIGHWATER_HTTP_PORT=0",
                "KAFKA_CONNECTION_FAILED_AUTHENTICATION_DELAY_MS=0",
                "KAFKA_CONTROLLER_QUORUM_ELECTION_TIMEOUT_MS=100"));
    }

    @AfterEach
    void stopNodes() {
        started.forEach(Broker::kill);
    }

    static Stream<Setup> setups() {
        return Stream.of(Style.values())
                .flatMap(style -> Stream.of("", "PLAIN", "SCRAM-SHA-256", "OAUTHBEARER")
                        .flatMap(mechanism -> Stream.of(0, 1, 2, 3)
                                .map(flags -> new Setup(style, mechanism, flags % 2 == 1, flags >= 2))));
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("setups")
    void noPortAdmitsAClientWithoutAPasswordOrWithADefaultOne(Setup setup) throws Exception {
        TestCertificate certificate = new TestCertificates(root).issue("shop");
        describe(setup, certificate);
        if (setup.style() == Style.CONFLUENT) {
            container.write(
                    "etc/kafka/kafka.properties",
                    container.read(Purpose.SAVE, null, variables).asFile());
        }
        ImageNode node = node();
        Broker broker = start(node);
        Map<String, Integer> ports = new HashMap<>(broker.ports());
        int http = ports.remove("highwater.http.port");
        boolean isHttps = node.config().http().isEncrypted();
        SSLContext stranger = tls(certificate.trustSettings());
        List<PortVisitor> visitors = new ArrayList<>(List.of(new PortVisitor(stranger, "", "", "")));
        for (String mechanism : List.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512")) {
            for (String user : List.of("user", "controller_user", "shop")) {
                visitors.add(new PortVisitor(stranger, mechanism, user, "bitnami"));
            }
        }

        assertThat(node.config().listeners()).hasSameSizeAs(ports.keySet()).hasSize(2);
        for (PortVisitor visitor : visitors) {
            for (ListenerEndpoint listener : node.config().listeners()) {
                assertThat(visitor.mayCreateTopic(listener.port(), listener.protocol() == SecurityProtocol.SSL))
                        .as("%s at %s", visitor, listener)
                        .isFalse();
            }
            assertThat(visitor.mayGet("/api/local", http, isHttps))
                    .as("%s over HTTP", visitor)
                    .isFalse();
        }
        assertThat(container.notes()).noneMatch(note -> note.contains("default password"));
        assertThat(visitors.get(0).mayGet("/healthz", http, isHttps)).isTrue();
        assertThat(visitors.get(0).mayGet("/metrics", http, isHttps))
                .as("a scrape without a user")
                .isFalse();
        if (setup.isBitnami() || !setup.mechanism().startsWith("SCRAM")) { // the others cannot name SCRAM users
            boolean hasToken = setup.mechanism().equals("OAUTHBEARER");
            PortVisitor owner = new PortVisitor(
                    tls(certificate.pemSettings()), setup.mechanism(), "shop", hasToken ? unsignedToken() : "own");
            assertThat(owner.mayCreateTopic(port, setup.mechanism().isEmpty())).isTrue();
            assertThat(hasToken || owner.mayGet("/api/local", http, isHttps)).isTrue();
        }
    }

    @Test
    void aStoredPublicPasswordCountsOnlyWhileAVariableHasIt() throws Exception {
        TestCertificate certificate = new TestCertificates(root).issue("shop");
        describe(new Setup(Style.OLD_BITNAMI, "SCRAM-SHA-256", false, true), certificate);
        PortVisitor visitor = new PortVisitor(tls(certificate.trustSettings()), "SCRAM-SHA-256", "user", "bitnami");
        List<String> own = List.copyOf(variables);
        variables.addAll(List.of("KAFKA_BROKER_USER=user", "KAFKA_BROKER_PASSWORD=bitnami"));
        ImageNode first = node();
        assertThat(first.warnings(start(first))).isEmpty();
        assertThat(visitor.mayCreateTopic(port, false)).isTrue();
        started.remove(0).stop();

        variables.addAll(own);
        ImageNode second = node();
        Broker broker = start(second);

        assertThat(visitor.mayCreateTopic(port, false)).isFalse();
        assertThat(visitor.mayGet("/metrics", broker.ports().get("highwater.http.port"), false))
                .isFalse();
        assertThat(second.warnings(broker))
                .singleElement()
                .asString()
                .startsWith("the SCRAM-SHA-256 user 'shop' does not have the password");
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256"})
    void aLoneNodeWithRandomPasswordsCommitsTransactionsAlsoAfterARestart(String mechanism) throws Exception {
        describe(new Setup(Style.BITNAMI, mechanism, false, false), new TestCertificates(root).issue("shop"));
        variables.removeIf(variable -> variable.matches("KAFKA_(INTER_BROKER|CONTROLLER)_PASSWORD=.*"));
        variables.addAll(List.of(
                "KAFKA_CFG_SASL_MECHANISM_CONTROLLER_PROTOCOL=" + mechanism,
                "KAFKA_CFG_TRANSACTION_STATE_LOG_NUM_PARTITIONS=1"));
        Map<String, Object> client = Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + port,
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                mechanism,
                "sasl.jaas.config",
                MODULE.formatted(mechanism.equals("PLAIN") ? "plain.Plain" : "scram.Scram", OWN_USER),
                "transactional.id",
                "shop");
        List<Long> offsets = new ArrayList<>();

        for (int run = 0; run < 2; run++) {
            start(node());
            try (KafkaProducer<String, String> producer =
                    new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
                producer.initTransactions();
                producer.beginTransaction();
                offsets.add(
                        producer.send(new ProducerRecord<>("orders", "a")).get().offset());
                producer.commitTransaction();
            }
            started.remove(0).stop();
        }

        assertThat(offsets).containsExactly(0L, 2L); // the marker is between them
    }

    @Test
    void aLoneBrokerTakesTheTopicsOfKafka3() throws Exception {
        variables.addAll(List.of(ZOOKEEPER, "KAFKA_LISTENERS=PLAINTEXT://127.0.0.1:" + port));
        start(node());
        NewTopic old = new NewTopic("old", 1, (short) 1)
                .configs(Map.of("segment.bytes", "1024", "message.timestamp.difference.max.ms", "60000"));

        try (Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + port))) {
            assertThat(admin.createTopics(List.of(old))
                            .config("old")
                            .get()
                            .get("message.timestamp.after.max.ms")
                            .value())
                    .isEqualTo("60000");
        }
    }

    @Test
    void oneOfSeveralControllersFormatsANewSecondVolume() throws Exception {
        Path second = Files.createDirectory(root.resolve("second"));
        describeController("1@127.0.0.1:%d,2@127.0.0.1:1,3@127.0.0.1:2".formatted(controllerPort));
        Broker.format(node().config());

        variables.add("KAFKA_LOG_DIRS=" + root.resolve("data") + "," + second);
        format(node());

        assertThat(second.resolve("meta.properties")).exists();
    }

    @Test
    void theOnlyControllerTakesNoMissingMetadataVolumeForANewOne() throws Exception {
        Path metadata = root.resolve("metadata");
        describeController("1@127.0.0.1:" + controllerPort);
        variables.add("KAFKA_METADATA_LOG_DIR=" + metadata);
        format(node());
        FileTree.delete(metadata);

        assertThatThrownBy(() -> start(node())).hasMessageContaining("if its disk is not mounted, mount it");
        assertThat(metadata.resolve("meta.properties")).doesNotExist();
    }

    @Test
    void firstUsersDoNotFormatALogVolumeThatWasLeftOut() throws Exception {
        Path first = root.resolve("first");
        describe(new Setup(Style.OLD_BITNAMI, "SCRAM-SHA-256", false, false), new TestCertificates(root).issue("shop"));
        variables.add("KAFKA_CFG_METADATA_LOG_DIR=" + root.resolve("metadata"));
        variables.add("KAFKA_CFG_LOG_DIRS=" + first + "," + root.resolve("second"));
        start(node());
        started.remove(0).stop();
        FileTree.delete(first);

        format(node());

        assertThat(first).doesNotExist();
    }

    private void describeController(String voters) {
        variables.addAll(List.of(
                "KAFKA_NODE_ID=1",
                "KAFKA_PROCESS_ROLES=broker,controller",
                "KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER",
                "KAFKA_CONTROLLER_QUORUM_VOTERS=" + voters,
                "KAFKA_LISTENERS=PLAINTEXT://127.0.0.1:%d,CONTROLLER://127.0.0.1:%d".formatted(port, controllerPort)));
    }

    /** Every listener that the user names needs the login of the user shop. */
    private void describe(Setup setup, TestCertificate certificate) throws IOException {
        String mechanism = setup.mechanism();
        String protocol = mechanism.isEmpty() ? "SSL" : "SASL_PLAINTEXT";
        List<String> settings = new ArrayList<>(List.of("BROKER_ID=1", "INTER_BROKER_LISTENER_NAME=MY_SHOP"));
        String listeners = "LISTENERS=MY_SHOP://127.0.0.1:" + port;
        String map = "LISTENER_SECURITY_PROTOCOL_MAP=MY_SHOP:" + protocol;
        if (setup.hasZooKeeper()) {
            settings.addAll(List.of(listeners, map, "ZOOKEEPER_CONNECT=zookeeper:2181"));
        } else {
            settings.addAll(List.of(
                    listeners + ",CONTROLLER://127.0.0.1:" + controllerPort,
                    map + ",CONTROLLER:" + protocol,
                    "PROCESS_ROLES=broker,controller",
                    "CONTROLLER_LISTENER_NAMES=CONTROLLER",
                    "CONTROLLER_QUORUM_VOTERS=1@127.0.0.1:" + controllerPort));
        }
        if (setup.hasAuthorizer()) {
            settings.add("SUPER_USERS=User:shop;User:CN=shop;User:user;User:controller_user");
            settings.add("AUTHORIZER_CLASS_NAME="
                    + (setup.hasZooKeeper()
                            ? "kafka.security.authorizer.AclAuthorizer"
                            : "org.apache.kafka.metadata.authorizer.StandardAuthorizer"));
        }
        if (mechanism.isEmpty()) {
            describeCertificates(setup.style(), certificate);
        } else {
            describeLogins(setup, settings);
        }
        settings.forEach(setting -> variables.add((setup.isBitnami() ? "KAFKA_CFG_" : "KAFKA_") + setting));
    }

    private void describeLogins(Setup setup, List<String> settings) {
        String mechanism = setup.mechanism();
        settings.add("SASL_ENABLED_MECHANISMS=" + mechanism);
        settings.add("SASL_MECHANISM_INTER_BROKER_PROTOCOL=" + mechanism);
        String plain = MODULE.formatted("plain.Plain", OWN_USER + " user_shop=\"own\"");
        if (!setup.isBitnami() || mechanism.equals("OAUTHBEARER")) {
            settings.add("LISTENER_NAME_MY_SHOP_" + mechanism.replace("-", "___") + "_SASL_JAAS_CONFIG="
                    + switch (mechanism) {
                        case "PLAIN" -> plain;
                        case "OAUTHBEARER" ->
                            MODULE.formatted("oauthbearer.OAuthBearer", "unsecuredLoginStringClaim_sub=\"shop\"");
                        default -> MODULE.formatted("scram.Scram", OWN_USER);
                    });
        } else if (setup.style() == Style.BITNAMI) {
            variables.addAll(List.of("KAFKA_CLIENT_USERS=shop", "KAFKA_CLIENT_PASSWORDS=own"));
        } else {
            variables.addAll(List.of("KAFKA_BROKER_USER=shop", "KAFKA_BROKER_PASSWORD=own"));
        }
        if (setup.hasZooKeeper()) {
            return;
        }
        settings.add("SASL_MECHANISM_CONTROLLER_PROTOCOL=PLAIN");
        if (setup.isBitnami()) {
            variables.addAll(List.of("KAFKA_INTER_BROKER_PASSWORD=second", "KAFKA_CONTROLLER_PASSWORD=third"));
        } else {
            settings.add("LISTENER_NAME_CONTROLLER_SASL_ENABLED_MECHANISMS=PLAIN");
            settings.add("LISTENER_NAME_CONTROLLER_PLAIN_SASL_JAAS_CONFIG=" + plain);
        }
    }

    private void describeCertificates(Style style, TestCertificate certificate) throws IOException {
        String trusted = Files.readString(certificate.trusted());
        if (style == Style.APACHE) {
            certificate
                    .pemSettings()
                    .forEach((name, value) -> variables.add(
                            "KAFKA_" + name.toUpperCase(Locale.ROOT).replace('.', '_') + "=" + value));
            variables.add("KAFKA_SSL_CLIENT_AUTH=required");
        } else if (style == Style.CONFLUENT) {
            container.write("etc/kafka/secrets/password", TestCertificates.PASSWORD + "\n");
            container.write("etc/kafka/secrets/trusted", trusted);
            Files.copy(certificate.pkcs12(), root.resolve("etc/kafka/secrets/keys"));
            variables.addAll(List.of(
                    "KAFKA_SSL_KEYSTORE_FILENAME=keys",
                    "KAFKA_SSL_KEYSTORE_CREDENTIALS=password",
                    "KAFKA_SSL_KEY_CREDENTIALS=password",
                    "KAFKA_SSL_TRUSTSTORE_FILENAME=trusted",
                    "KAFKA_SSL_TRUSTSTORE_TYPE=PEM",
                    "KAFKA_SSL_CLIENT_AUTH=required"));
        } else {
            String pem = Files.readString(certificate.pem());
            String certs = "bitnami/kafka/config/certs/kafka.";
            container.write(certs + "keystore.pem", pem.replaceAll("-+BEGIN PRIVATE KEY-+[^-]*.*", ""));
            container.write(certs + "keystore.key", pem.replaceAll("-+BEGIN CERTIFICATE-+[^-]*.*", ""));
            container.write(certs + "truststore.pem", trusted);
            variables.add(style == Style.BITNAMI ? "KAFKA_TLS_TYPE=PEM" : "KAFKA_CFG_TLS_TYPE=PEM");
        }
    }

    /** The controller that a lone broker gets moves to a free port. */
    private ImageNode node() {
        ImageNode node = ImageNode.of(container.read(Purpose.START_SAVED, null, variables));
        Map<String, String> moved = new HashMap<>(node.config().fromFile());
        moved.replaceAll((name, value) -> value.replace("127.0.0.1:9093", "127.0.0.1:" + controllerPort));
        return new ImageNode(node.settings(), node.format(), BrokerConfig.of(moved), node.preparation());
    }

    private static void format(ImageNode node) throws Exception {
        node.formatNew(new PrintStream(OutputStream.nullOutputStream(), false, UTF_8));
    }

    private Broker start(ImageNode node) throws Exception {
        format(node);
        Broker broker = node.start(new StopRequest());
        started.add(broker);
        return broker;
    }

    private static SSLContext tls(Map<String, String> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", "localhost:1");
        DefaultSslEngineFactory factory = new DefaultSslEngineFactory();
        factory.configure(new AdminClientConfig(all).values());
        return factory.sslContext();
    }

    private static String unsignedToken() {
        Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
        return base64.encodeToString("{\"alg\":\"none\"}".getBytes(UTF_8)) + "."
                + base64.encodeToString("{\"sub\":\"shop\",\"exp\":9000000000}".getBytes(UTF_8)) + ".";
    }

    /** Below the ports of outgoing connections, so that it stays free. */
    private static int freePort(int from) throws IOException {
        for (int each = from; each < LAST_PORT; each++) {
            try (ServerSocket socket = new ServerSocket(each, 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            } catch (BindException taken) {
                // The next one may be free.
            }
        }
        throw new BindException("no port from " + from + " to " + LAST_PORT + " is free");
    }
}
