package io.highwater.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.broker.boot.Broker;
import io.highwater.broker.boot.NewLeaders;
import io.highwater.broker.boot.NodeFormatting;
import io.highwater.broker.boot.StartChecks;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.boot.StopRequest;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.net.LogLines;
import io.highwater.broker.security.TestCertificate;
import io.highwater.broker.security.TestCertificates;
import io.highwater.cli.doctor.RunningNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What stops a start is found by {@code doctor}, with the same sentence. */
class DoctorTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "none.jks | listener.security.protocol.map=IN:PLAINTEXT,OUT:SSL,CONTROLLER:PLAINTEXT ssl.keystore.location=none.jks ssl.keystore.password=x",
                "JAAS | listener.security.protocol.map=IN:PLAINTEXT,OUT:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT sasl.enabled.mechanisms=PLAIN",
                "none.pem | highwater.http.port=0 highwater.http.tls.key=none.pem highwater.http.tls.certificate=none.pem",
                "com.example.Rules | authorizer.class.name=com.example.Rules",
                "not implemented | authorizer.class.name=io.highwater.cli.DoctorTest$Unfinished",
                "com.example.Near | replica.selector.class=com.example.Near",
                "CreateTopicPolicy | create.topic.policy.class.name=java.lang.Object",
                "half of the heap | highwater.tiered.store=file:/none highwater.tiered.cache.bytes=100000000000000",
                "com.example.Fair | group.consumer.assignors=com.example.Fair"
            })
    void aSettingThatStopsTheStartIsFound(String cause, String settings) throws IOException {
        BrokerConfig config = config(settings.split(" ", -1));

        List<String> findings = StartChecks.report(config, false, null).problems();

        assertThat(directory).isEmptyDirectory();
        assertThat(findings).singleElement().asString().contains(cause);
        assertStartSays(config, findings.get(0));
    }

    @Test
    void aWrongSettingOfTheSchemaRegistryIsFoundAndFormatsNothing() throws IOException {
        BrokerConfig config = config("highwater.schema.registry.url=registry:8081");

        assertThat(StartChecks.report(config, true, null).problems())
                .singleElement()
                .asString()
                .contains("highwater.schema.registry.url must be");
        assertThatThrownBy(() -> NodeFormatting.format(config, null)).hasMessageContaining("registry.url must be");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aStrangeDirectoryIsFoundButLostAndFoundIsNone() throws IOException {
        Files.createDirectory(directory.resolve("lost+found"));
        assertThat(StartChecks.report(config(), false, null).problems()).isEmpty();

        Files.createDirectory(directory.resolve("backup"));

        List<String> findings = StartChecks.report(config(), false, null).problems();
        assertThat(findings).singleElement().asString().contains("'backup'");
        assertStartSays(config(), findings.get(0));
    }

    @Test
    void anAuthorizerThatNeverGetsItsAclsLogsNoError() throws IOException {
        try (LogLines log = new LogLines("org.apache.kafka.metadata.authorizer")) {
            assertThat(StartChecks.report(
                                    config("authorizer.class.name=" + StandardAuthorizer.class.getName()), false, null)
                            .problems())
                    .isEmpty();

            assertThat(log.lines()).noneMatch(line -> line.contains("Failed"));
        }
    }

    @Test
    void onlyTheListenerWithoutALoginIsNamed() throws IOException {
        BrokerConfig config = config(
                "authorizer.class.name=" + StandardAuthorizer.class.getName(),
                "highwater.http.port=0",
                "listener.security.protocol.map=IN:PLAINTEXT,OUT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                "sasl.enabled.mechanisms=PLAIN");

        assertThat(StartChecks.report(config, false, null).problems())
                .singleElement()
                .asString()
                .startsWith("listener OUT");
    }

    public static final class Unfinished extends StandardAuthorizer {
        @Override
        public void configure(Map<String, ?> settings) {
            throw new Error("not implemented");
        }
    }

    @Test
    void noControllerIsCalled() throws IOException {
        try (ServerSocketChannel controller =
                ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            controller.configureBlocking(false);

            assertThat(StartChecks.report(
                                    config(
                                            "process.roles=broker",
                                            "listeners=IN://127.0.0.1:0",
                                            "highwater.cluster.id=QUFBQUFBQUFBQUFBQUFBQQ",
                                            "controller.quorum.bootstrap.servers=127.0.0.1:"
                                                    + controller.socket().getLocalPort()),
                                    false,
                                    null)
                            .problems())
                    .isEmpty();

            assertThat(controller.accept()).isNull();
        }
    }

    @ParameterizedTest
    @CsvSource({"true,0,can take this cluster over", "false,1,The check is incomplete"})
    void aRunningClusterPassesOnlyIfAllOfItCanBeRead(boolean isAllowed, int exitCode, String verdict) throws Exception {
        Broker broker = Broker.start(
                config(
                        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "super.users=User:ANONYMOUS",
                        "listener.security.protocol.map=IN:PLAINTEXT,OUT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                        "sasl.enabled.mechanisms=PLAIN",
                        "allow.everyone.if.no.acl.found=" + isAllowed,
                        "listener.name.out.plain.sasl.jaas.config=" + PlainLoginModule.class.getName()
                                + " required user_reader=x;"),
                "a test",
                new StopRequest());
        try {
            Path client = Files.write(
                    directory.resolve("client.properties"),
                    List.of(
                            "security.protocol=SASL_PLAINTEXT",
                            "sasl.mechanism=PLAIN",
                            "sasl.jaas.config=" + PlainLoginModule.class.getName()
                                    + " required username=reader password=x;"));
            String[] words = {
                "doctor",
                "--bootstrap-server",
                "127.0.0.1:" + broker.ports().get("OUT"),
                "--command-config",
                client.toString()
            };
            ByteArrayOutputStream printed = new ByteArrayOutputStream();
            PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);

            int result = Commands.run(words, out, out);

            assertThat(printed.toString(StandardCharsets.UTF_8)).contains(verdict);
            assertThat(result).isEqualTo(exitCode);
        } finally {
            broker.stop();
        }
    }

    @ParameterizedTest
    @CsvSource({"new,0,It would start.", "file/store,1,error: the tiered store does not work: cannot write to"})
    void theTieredStoreIsTried(String path, int exitCode, String line, @TempDir Path stores) throws IOException {
        Path file = Files.createFile(stores.resolve("file"));
        List<String> words = new ArrayList<>(List.of("doctor"));
        config("highwater.tiered.store=file:" + stores.resolve(path))
                .fromFile()
                .forEach((name, value) -> words.addAll(List.of("--set", name + "=" + value)));
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);

        int result = Commands.run(words.toArray(String[]::new), out, out);

        assertThat(printed.toString(StandardCharsets.UTF_8)).contains("Trying the tiered store.", line);
        assertThat(result).isEqualTo(exitCode);
        try (Stream<Path> left = Files.list(stores)) {
            assertThat(left).containsExactly(file);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"20971520", "100"})
    void tieredTopicsWithoutAStoreAreNamedAsByTheStart(String snapshotBytes, @TempDir Path store) throws Exception {
        Broker first = Broker.start(
                config(
                        "highwater.tiered.store=file:" + store,
                        "rlmm.config.remote.log.metadata.topic.num.partitions=1",
                        "metadata.log.max.record.bytes.between.snapshots=" + snapshotBytes),
                "a test",
                new StopRequest());
        Admin admin = Admin.create(
                Map.of("bootstrap.servers", "127.0.0.1:" + first.ports().get("OUT")));
        try {
            Map<String, String> tiered = Map.of("remote.storage.enable", "true");
            create(first, admin, "history", tiered);
            create(first, admin, "replaced", tiered);
            admin.deleteTopics(List.of("replaced")).all().get(1, TimeUnit.MINUTES);
            create(first, admin, "replaced", Map.of());
        } finally {
            admin.close(Duration.ZERO);
            first.stop();
        }
        List<String> words = new ArrayList<>(List.of("doctor"));
        config().fromFile().forEach((name, value) -> words.addAll(List.of("--set", name + "=" + value)));
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);

        int result = Commands.run(words.toArray(String[]::new), out, out);

        List<String> errors = printed.toString(StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.startsWith("error: "))
                .toList();
        assertThat(errors).singleElement().asString().contains("topic history has remote.storage.enable=true");
        assertThat(result).isEqualTo(1);
        try (LogLines log = new LogLines("io.highwater.broker.boot.PartitionEventLog")) {
            Broker.start(config(), "a test", new StopRequest()).stop();
            assertThat(log.lines()).anyMatch(line -> line.endsWith(errors.get(0).substring("error: ".length())));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "listener", "own", "own with authority"})
    void aRunningNodeIsAskedWithEachKindOfCertificate(String kind, @TempDir Path files) throws Exception {
        TestCertificates certificates = new TestCertificates(files);
        TestCertificate own = certificates.issue("broker");
        List<String> lines = new ArrayList<>(List.of("highwater.http.port=0"));
        if (kind.equals("listener")) {
            lines.add("listener.security.protocol.map=IN:SSL,OUT:PLAINTEXT,CONTROLLER:PLAINTEXT");
            own.pkcs12Settings().forEach((name, value) -> lines.add("listener.name.in." + name + "=" + value));
        } else if (kind.startsWith("own")) {
            lines.add("highwater.http.tls.certificate=" + own.pem());
            lines.add("highwater.http.tls.key=" + own.pem());
        }
        if (kind.endsWith("authority")) {
            lines.add("highwater.http.tls.trust=" + certificates.authority());
        }
        Broker broker = Broker.start(config(lines.toArray(String[]::new)), "a test", new StopRequest());
        try {
            lines.add("highwater.http.port=" + broker.ports().get("highwater.http.port"));

            assertThat(RunningNode.report(config(lines.toArray(String[]::new))))
                    .first()
                    .asString()
                    .matches("The node that runs here, at .*, is (not )?ready.*");
            if (!kind.equals("none")) {
                lines.add("highwater.http.tls.trust="
                        + certificates.foreign("other").pem());
                assertThat(RunningNode.report(config(lines.toArray(String[]::new))))
                        .singleElement()
                        .asString()
                        .startsWith("warning: cannot ask the node that runs here");
            }
        } finally {
            broker.stop();
        }
    }

    private static void create(Broker broker, Admin admin, String topic, Map<String, String> settings)
            throws Exception {
        NewLeaders.awaitOn(
                broker,
                admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(settings)))
                        .topicId(topic)
                        .get(1, TimeUnit.MINUTES));
    }

    private static void assertStartSays(BrokerConfig config, String sentence) {
        assertThatThrownBy(
                        () -> Broker.start(config, "a test", new StopRequest()).stop())
                .isInstanceOf(StartRefusedException.class)
                .hasMessage(sentence);
    }

    private BrokerConfig config(String... lines) throws IOException {
        Map<String, String> settings = new HashMap<>();
        settings.put("listeners", "IN://127.0.0.1:0,OUT://127.0.0.1:0,CONTROLLER://127.0.0.1:0");
        settings.put("listener.security.protocol.map", "IN:PLAINTEXT,OUT:PLAINTEXT,CONTROLLER:PLAINTEXT");
        settings.put("inter.broker.listener.name", "IN");
        settings.put("highwater.http.port", "-1");
        settings.put("log.dirs", directory.toString());
        Stream.of(lines).map(line -> line.split("=", 2)).forEach(pair -> settings.put(pair[0], pair[1]));
        return BrokerConfig.load(null, settings);
    }
}
