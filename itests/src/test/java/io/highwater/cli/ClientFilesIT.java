package io.highwater.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.boot.Broker;
import io.highwater.broker.boot.StopRequest;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.security.TestCertificate;
import io.highwater.broker.security.TestCertificates;
import io.highwater.itests.rig.Ports;
import io.highwater.itests.rig.RawRequests;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.CreateTopicsResponse;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** One table of clients' files against every command, and against the way in which Kafka's tools use such a file. */
@Tag("long")
class ClientFilesIT {
    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";
    private static final String SCRAM = "org.apache.kafka.common.security.scram.ScramLoginModule required";
    private static final String CLUSTER = "Q2xpZW50RmlsZXNJVDAwMQ";

    /** For files that fail only by a timeout. */
    private static final String BRIEFLY = "request.timeout.ms=50\ndefault.api.timeout.ms=50\n";

    /** Each command, and what it prints only if it has reached the cluster. */
    private static final Map<String, String> COMMANDS = Map.of(
            "why --exit-code", "The cluster has 1 broker",
            "drain --status --json", "\"clusterId\":\"" + CLUSTER,
            "balance --dry-run", "Cluster " + CLUSTER + " at 127.0.0.1:",
            "can-stop 1", "Node 1 can",
            "doctor", "Cluster " + CLUSTER + ":",
            "verify", "unchecked: 0",
            "rebuild-index --set highwater.tiered.store=file:STORE", "faults: 0");

    private static final List<Broker> BROKERS = new ArrayList<>();
    private static final Map<String, String> ADDRESSES = new HashMap<>();

    @TempDir
    static Path directory;

    private static String trust = "";
    private static String keyStore = "";

    /** @param cause what each command says; null if they work */
    record Case(
            String name,
            String node,
            String text,
            Charset charset,
            boolean worksWithKafka,
            @Nullable String cause) {
        @Override
        public String toString() {
            return name;
        }
    }

    @BeforeAll
    static void startNodes() throws IOException {
        TestCertificates certificates = new TestCertificates(directory);
        TestCertificate own = certificates.issue("broker");
        trust = lines(own.trustSettings());
        keyStore = lines(own.pkcs12Settings());
        String logins = "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256\nsasl.mechanism.inter.broker.protocol=PLAIN\n"
                + "listener.name.out.scram-sha-256.sasl.jaas.config=" + SCRAM + ";\n"
                + "listener.name.out.plain.sasl.jaas.config=" + PLAIN + " username=ops password=tide user_ops=tide"
                + " user_right=\"b\\u00fcr\" user_misread=\"b\\u00c3\\u00bcr\";\n"
                + "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\n"
                + "super.users=User:ops;User:right;User:misread;User:ANONYMOUS\n";
        start("open", "PLAINTEXT", "");
        start("login", "SASL_PLAINTEXT", logins);
        start("tls", "SSL", lines(own.pemSettings()) + "ssl.client.auth=required\n");
        start(
                "misnamed",
                "SASL_SSL",
                logins + lines(certificates.forHost("broker", "node.invalid").pemSettings())
                        + "ssl.endpoint.identification.algorithm=\n");
        ADDRESSES.put("nobody", "127.0.0.1:" + Ports.free(1).get(0));
        start("misadvertised", "PLAINTEXT", "advertised.listeners=OUT://" + ADDRESSES.get("nobody") + "\n");
        createTopicAt(Objects.requireNonNull(ADDRESSES.get("misadvertised")));
        Files.writeString(directory.resolve("secrets"), "password=tide\n");
    }

    @AfterAll
    static void stopNodes() {
        BROKERS.forEach(Broker::kill);
    }

    static Stream<Case> files() {
        String plain = login("PLAIN", "ops", "tide");
        String secure = plain.replace("SASL_PLAINTEXT", "SASL_SSL") + trust;
        String provider = """
            config.providers=file
            config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider
            """;
        return Stream.of(
                works("empty", "open", ""),
                works("only a request timeout", "open", "request.timeout.ms=120000"),
                works("only a time for calls", "open", "default.api.timeout.ms=70000 "),
                works("of an application", "open", "group.id=g\nacks=1\nkey.serializer=no.Such\nclient.id=a\n# büro"),
                works("PLAIN", "login", plain),
                works("SCRAM", "login", login("SCRAM-SHA-256", "ops", "ebb")),
                works(
                        "provider",
                        "login",
                        provider + plain.replace("tide", "${file:" + directory + "/secrets:password}")),
                works("mutual TLS", "tls", "security.protocol=ssl\n" + keyStore),
                works("no check of the name", "misnamed", secure + "ssl.endpoint.identification.algorithm="),
                works(
                        "CRLF and padding",
                        "login",
                        plain.replace("\n", " \r\n\r\n\t").replace("l=", "l : ")),
                works(
                        "CR, and no last line end",
                        "login",
                        "! a\r" + plain.strip().replace('\n', '\r')),
                works("continued lines", "login", plain.replace(" user", " \\\n   user")),
                works("escapes", "login", login("PLAIN", "right", "b\\u00fcr")),
                works("escaped bytes", "login", login("PLAIN", "misread", "b\\u00c3\\u00bcr")),
                new Case(
                        "UTF-8 as Kafka misreads it",
                        "login",
                        login("PLAIN", "misread", "bür"),
                        UTF_8,
                        true,
                        "line 3 has characters in UTF-8"),
                new Case("Latin-1", "login", login("PLAIN", "right", "bür"), ISO_8859_1, true, null),
                fails("UTF-8", "login", login("PLAIN", "right", "bür"), "line 3 has characters in UTF-8"),
                onlyHere("byte order mark", "\ufeff" + plain, UTF_8),
                new Case("UTF-16", "login", plain, UTF_16, false, "as UTF-16 does"),
                onlyHere("a time for calls below Kafka's for requests", plain + "default.api.timeout.ms=25000", UTF_8),
                fails("wrong password", "login", login("PLAIN", "ops", "wrong"), "Authentication failed"),
                fails("a login without its semicolon", "login", plain.replace(";", ""), "not terminated by semi-colon"),
                fails("wrong name", "misnamed", secure, "No subject alternative names"),
                fails("no truststore file", "tls", "security.protocol=SSL\nssl.truststore.location=none", "none"),
                fails("no number", "open", "request.timeout.ms=20s", "request.timeout.ms"),
                fails("mechanism in lower case", "login", BRIEFLY + login("plain", "ops", "tide"), "mechanism plain"),
                fails("no login", "login", BRIEFLY, "security.protocol is PLAINTEXT"),
                fails("no TLS", "tls", BRIEFLY, "security.protocol is PLAINTEXT"),
                fails("closed port", "nobody", BRIEFLY, "nothing accepts connections"),
                fails("wrong advertised address", "misadvertised", BRIEFLY, "advertised.listeners"));
    }

    @ParameterizedTest
    @MethodSource("files")
    void everyCommandGetsAsFarAsKafkasTools(Case each) throws Exception {
        Path file =
                Files.write(directory.resolve("client.properties"), each.text().getBytes(each.charset()));
        String address = Objects.requireNonNull(ADDRESSES.get(each.node()));

        assertThat(worksWithKafka(file, address, each.worksWithKafka())).isEqualTo(each.worksWithKafka());
        Map<String, String> commands = new LinkedHashMap<>(COMMANDS);
        Files.writeString(directory.resolve("store.txt"), "a line");
        commands.put("produce lines STORE.txt", "");
        commands.put("consume lines", "a line");
        commands.forEach((command, reached) -> {
            CommandRun run = run(command, "--bootstrap-server=" + address, "--command-config=" + file);
            if (each.cause() == null) {
                assertThat(run.out()).as("%s: %s", command, run.err()).contains(reached);
            } else {
                assertThat(run.out() + run.err()).as(command).contains(each.cause());
                assertThat(run.err()).as("%s prints no stack trace", command).doesNotContain("\tat ");
                assertThat(run.exitCode()).as(command).isIn(1, 3);
            }
        });
    }

    @Test
    void theAddressIsThatOfTheFileUnlessAnOptionNamesOne() throws IOException {
        Path right = Files.writeString(directory.resolve("right"), "bootstrap.servers=" + ADDRESSES.get("open"));
        Path wrong = Files.writeString(directory.resolve("wrong"), "bootstrap.servers=" + ADDRESSES.get("nobody"));
        Path blank = Files.writeString(directory.resolve("blank"), "bootstrap.servers=");

        COMMANDS.forEach((command, reached) -> {
            assertThat(run(command, "--command-config=" + right).out()).contains(reached);
            assertThat(run(command, "--command-config=" + wrong, "--bootstrap-server=" + ADDRESSES.get("open"))
                            .out())
                    .contains(reached);
            CommandRun nowhere = run(command, "--command-config=" + blank);
            assertThat(nowhere.out() + nowhere.err()).contains("bootstrap.servers");
        });
    }

    @Test
    void aCommandThatChangesAClusterNamesItFirst() {
        String address = Objects.requireNonNull(ADDRESSES.get("open"));

        for (String command : List.of(
                "drain 1",
                "drain 1 --cancel",
                "balance --no-wait",
                "rebuild-index --execute --set highwater.tiered.store=file:STORE")) {
            assertThat(run(command, "--bootstrap-server=" + address).out())
                    .startsWith("Cluster " + CLUSTER + " at " + address + ".");
        }
    }

    /** As {@code kafka-topics.sh} and the others do. The time is cut short where only a timeout is to be expected. */
    private static boolean worksWithKafka(Path file, String address, boolean isPatient) throws Exception {
        Properties settings = Utils.loadProps(file.toString());
        settings.put("bootstrap.servers", address);
        if (!isPatient && !settings.containsKey("security.protocol")) {
            settings.putIfAbsent("request.timeout.ms", "50");
            settings.putIfAbsent("default.api.timeout.ms", "50");
        }
        Admin admin = null;
        try {
            admin = Admin.create(settings);
            return admin.describeCluster().clusterId().get().equals(CLUSTER);
        } catch (ExecutionException | KafkaException e) {
            return false;
        } finally {
            if (admin != null) {
                admin.close(Duration.ZERO);
            }
        }
    }

    private static CommandRun run(String command, String... options) {
        return CommandRun.of(Stream.concat(
                        Stream.of(command.split(" ", -1)).map(word -> word.replace("STORE", directory + "/store")),
                        Stream.of(options))
                .toArray(String[]::new));
    }

    private static Case works(String name, String node, String text) {
        return new Case(name, node, text, UTF_8, true, null);
    }

    private static Case onlyHere(String name, String text, Charset charset) {
        return new Case(name, "login", text, charset, false, null);
    }

    private static Case fails(String name, String node, String text, String cause) {
        return new Case(name, node, text, UTF_8, false, cause);
    }

    private static String login(String mechanism, String user, String password) {
        return "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=" + mechanism + "\nsasl.jaas.config="
                + (mechanism.startsWith("SCRAM") ? SCRAM : PLAIN) + " username=\"" + user + "\" password=\"" + password
                + "\";\n";
    }

    private static String lines(Map<String, String> settings) {
        return settings.entrySet().stream().map(entry -> entry + "\n").collect(Collectors.joining());
    }

    /** The first connection to a node with a wrong advertised address works, and could show that the topic is missing. */
    private static void createTopicAt(String address) {
        var request = new CreateTopicsRequestData().setTimeoutMs(60_000);
        request.topics()
                .mustAdd(new CreatableTopic()
                        .setName("lines")
                        .setNumPartitions(1)
                        .setReplicationFactor((short) 1));
        var response =
                RawRequests.ask(address, new CreateTopicsRequest.Builder(request).build(), CreateTopicsResponse.class);
        assertThat(response.errorCounts()).containsOnlyKeys(Errors.NONE);
    }

    private static void start(String name, String protocol, String more) throws IOException {
        List<Integer> ports = Ports.free(3);
        Path file = Files.writeString(
                directory.resolve(name + ".properties"),
                "process.roles=broker,controller\nnode.id=1\ncontroller.listener.names=CONTROLLER\n"
                        + "controller.quorum.voters=1@127.0.0.1:" + ports.get(1)
                        + "\nlisteners=OUT://127.0.0.1:" + ports.get(0) + ",CONTROLLER://127.0.0.1:" + ports.get(1)
                        + "\nlistener.security.protocol.map=CONTROLLER:PLAINTEXT,OUT:" + protocol
                        + "\ninter.broker.listener.name=OUT\nhighwater.http.port=" + ports.get(2)
                        + "\nlog.dirs=" + directory.resolve(name) + "\n" + more);
        CommandRun format = CommandRun.of(
                "format", "-c", file.toString(), "-t", CLUSTER, "-S", "SCRAM-SHA-256=[name=ops,password=ebb]");
        assertThat(format.err()).isEmpty();
        BROKERS.add(Broker.start(BrokerConfig.load(file, Map.of()), "a test", new StopRequest()));
        ADDRESSES.put(name, "127.0.0.1:" + ports.get(0));
    }
}
