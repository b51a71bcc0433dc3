package io.highwater.broker.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.net.LogLines;
import io.highwater.broker.peer.ListenerProbe;
import io.highwater.broker.security.HttpLogins;
import io.highwater.broker.security.TestCertificate;
import io.highwater.broker.security.TestCertificates;
import io.highwater.replication.health.FencingEffect.Outcome;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Kafka's Java clients on every kind of secured listener. */
class SecuredBrokerTest {
    private static final String MODULES = "org.apache.kafka.common.security.";
    private static final String PLAIN = MODULES + "plain.PlainLoginModule required username=\"%s\" password=\"%s\";";
    private static final String SCRAM = MODULES + "scram.ScramLoginModule required username=\"%s\" password=\"%s\"%s;";
    private static final String KEYSTORE = "listener.name.ssl.ssl.keystore.location";

    @TempDir
    static Path directory;

    private static TestCertificates certificates;
    private static TestCertificate own;
    private static TestCertificate alice;
    private static Broker broker;

    @BeforeAll
    static void start() throws Exception {
        certificates = new TestCertificates(directory);
        own = certificates.issue("broker");
        alice = certificates.issue("alice");
        Map<String, String> settings = new HashMap<>(own.pkcs12Settings());
        settings.putAll(Map.of(
                "listeners",
                "PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0,SASL_SSL://127.0.0.1:0,"
                        + "CONTROLLER://127.0.0.1:0",
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT",
                "ssl.client.auth",
                "required",
                KEYSTORE,
                own.pkcs12().toString(),
                "highwater.http.port",
                "0",
                "sasl.enabled.mechanisms",
                "PLAIN,SCRAM-SHA-512",
                "delegation.token.secret.key",
                "secret",
                "listener.name.sasl_plaintext.plain.connections.max.reauth.ms",
                "1500",
                "log.dirs",
                directory.resolve("data").toString()));
        for (String listener : List.of("sasl_plaintext", "sasl_ssl")) {
            String prefix = "listener.name." + listener;
            settings.put(
                    prefix + ".plain.sasl.jaas.config",
                    MODULES + "plain.PlainLoginModule required user_alice=\"secret\";");
            settings.put(prefix + ".scram-sha-512.sasl.jaas.config", MODULES + "scram.ScramLoginModule required;");
        }
        broker = Broker.start(BrokerConfig.load(null, settings), "a test", new StopRequest());
        try (Admin admin = Admin.create(client("PLAINTEXT", Map.of()))) {
            ScramCredentialInfo kind = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
            admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion("carol", kind, "secret")))
                    .all()
                    .get();
        }
    }

    @AfterAll
    static void stop() {
        broker.stop();
    }

    private static Map<String, Object> client(String protocol, Map<String, String> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("bootstrap.servers", "127.0.0.1:" + broker.ports().get(protocol));
        settings.put("security.protocol", protocol);
        settings.put("fetch.max.wait.ms", 20); // closing a consumer waits for its last fetch

        if (protocol.endsWith("SSL")) {
            own.trustSettings().forEach(settings::putIfAbsent);
        }
        return settings;
    }

    @SuppressWarnings("AnnotateFormatMethod") // the entries are constants of this class
    private static Map<String, String> sasl(String mechanism, String entry, Object... values) {
        return Map.of("sasl.mechanism", mechanism, "sasl.jaas.config", entry.formatted(values));
    }

    static Stream<Arguments> waysIn() {
        return Stream.of(
                Arguments.of("SSL", alice.pemSettings()),
                Arguments.of("SASL_PLAINTEXT", sasl("PLAIN", PLAIN, "alice", "secret")),
                Arguments.of("SASL_SSL", sasl("PLAIN", PLAIN, "alice", "secret")),
                Arguments.of("SASL_PLAINTEXT", sasl("SCRAM-SHA-512", SCRAM, "carol", "secret", "")),
                Arguments.of("SASL_SSL", sasl("SCRAM-SHA-512", SCRAM, "carol", "secret", "")));
    }

    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("waysIn")
    void recordsPass(String protocol, Map<String, String> login) throws Exception {
        Map<String, Object> settings = client(protocol, login);
        TopicPartition partition = new TopicPartition("by-" + protocol + login.getOrDefault("sasl.mechanism", ""), 0);
        String value = "a".repeat(500_000);

        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            producer.send(new ProducerRecord<>(partition.topic(), value)).get();
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));

            await().untilAsserted(() -> assertThat(consumer.poll(Duration.ofMillis(100)))
                    .singleElement()
                    .satisfies(read -> assertThat(read.value()).isEqualTo(value)));
        }
    }

    @Test
    void strangersAreRefused() {
        assertThatThrownBy(() -> clusterId("SASL_SSL", sasl("PLAIN", PLAIN, "alice", "guessed")))
                .hasCauseInstanceOf(SaslAuthenticationException.class);
        assertThatThrownBy(() -> clusterId("SASL_SSL", sasl("SCRAM-SHA-512", SCRAM, "nobody", "secret", "")))
                .hasCauseInstanceOf(SaslAuthenticationException.class);
        assertThatThrownBy(() -> clusterId("SSL", certificates.expired("alice").pemSettings()))
                .hasCauseInstanceOf(SslAuthenticationException.class);
    }

    @Test
    void theProbesOfAControllerAreNoFailedAuthentications() throws IOException {
        List<String> before = failedAuthentications();
        Vertx vertx = Vertx.vertx();
        try (ListenerProbe probe = new ListenerProbe(vertx);
                LogLines log = new LogLines("io.highwater.broker.net")) {
            for (String listener : List.of("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL")) {
                int port = broker.ports().get(listener);
                assertThat(probe.connect("127.0.0.1", port).await()).isEqualTo(Outcome.CONNECTED);
            }

            assertThat(failedAuthentications()).isNotEmpty().isEqualTo(before);
            assertThat(log.lines()).isEmpty();
        } finally {
            vertx.close().await();
        }
    }

    private static List<String> failedAuthentications() throws IOException {
        URI metrics = URI.create("http://127.0.0.1:" + broker.ports().get("highwater.http.port") + "/metrics");
        URLConnection scrape = metrics.toURL().openConnection();
        scrape.setRequestProperty("Authorization", HttpLogins.header("alice", "secret"));
        try (InputStream in = scrape.getInputStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.contains("failed_authentication_total{"))
                    .toList();
        }
    }

    private static String clusterId(String protocol, Map<String, String> login)
            throws ExecutionException, InterruptedException {
        try (Admin admin = Admin.create(client(protocol, login))) {
            return admin.describeCluster().clusterId().get();
        }
    }

    @Test
    void aDelegationTokenIsALogin() throws Exception {
        DelegationToken token;
        try (Admin admin = Admin.create(client("SASL_SSL", sasl("PLAIN", PLAIN, "alice", "secret")))) {
            token = admin.createDelegationToken().delegationToken().get();
        }
        String secret = Base64.getEncoder().encodeToString(token.hmac());
        Map<String, String> login =
                sasl("SCRAM-SHA-512", SCRAM, token.tokenInfo().tokenId(), secret, " tokenauth=\"true\"");

        await().ignoreExceptions()
                .untilAsserted(() -> assertThat(clusterId("SASL_SSL", login)).isNotEmpty());
    }

    @Test
    @Tag("long")
    void clientsLogInAgainBeforeTheirSessionEnds() throws Exception {
        Map<String, Object> settings = client("SASL_PLAINTEXT", sasl("PLAIN", PLAIN, "alice", "secret"));
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            // A connection is lost if this process pauses while a request is on its way and its session ends.
            Map<Double, Double> loginsWhenLost = new HashMap<>();
            await().atMost(Duration.ofSeconds(60)).until(() -> {
                producer.send(new ProducerRecord<>("sessions", "x")).get();
                double logins = metric(producer, "successful-reauthentication-total");
                double lost = metric(producer, "connection-close-total");
                return logins - loginsWhenLost.computeIfAbsent(lost, first -> logins) > 2;
            });
        }
    }

    private static double metric(KafkaProducer<?, ?> producer, String name) {
        return producer.metrics().entrySet().stream()
                .filter(each -> each.getKey().name().equals(name)
                        && each.getKey().group().equals("producer-metrics"))
                .mapToDouble(each -> (Double) each.getValue().metricValue())
                .sum();
    }

    @Test
    void aCertificateIsReplacedWithoutLosingAConnection() throws Exception {
        Map<String, Object> settings = client("SSL", alice.pemSettings());
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
                Admin admin = Admin.create(settings)) {
            producer.send(new ProducerRecord<>("renewed", "before")).get();

            changeKeystore(admin, certificates.endingIn("broker", 30).pkcs12());

            await().until(() -> clusterId("SSL", alice.pemSettings()) != null);
            producer.send(new ProducerRecord<>("renewed", "after")).get();
            assertThat(metric(producer, "connection-close-total")).isZero();
            assertThatThrownBy(() ->
                            changeKeystore(admin, certificates.issue("another").pkcs12()))
                    .hasCauseInstanceOf(InvalidRequestException.class);
        }
    }

    private static void changeKeystore(Admin admin, Path file) throws ExecutionException, InterruptedException {
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.BROKER, "1"),
                        List.of(new AlterConfigOp(
                                new ConfigEntry(KEYSTORE, file.toString()), AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    @Test
    void aListenerThatCannotBeSecuredStopsTheStart(@TempDir Path data) throws IOException {
        BrokerConfig config = BrokerConfig.load(
                null,
                Map.of(
                        "listeners", "SASL_PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                        "listener.security.protocol.map", "SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                        "inter.broker.listener.name", "SASL_PLAINTEXT",
                        "highwater.http.port", "-1",
                        "sasl.enabled.mechanisms", "PLAIN",
                        "log.dirs", data.toString()));

        assertThatThrownBy(() -> Broker.start(config, "a test", new StopRequest()))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("listener SASL_PLAINTEXT")
                .hasMessageContaining("JAAS");
    }
}
