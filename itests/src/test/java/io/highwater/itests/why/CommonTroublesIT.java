package io.highwater.itests.why;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.broker.security.TestCertificate;
import io.highwater.broker.security.TestCertificates;
import io.highwater.cli.CommandRun;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.Ports;
import io.highwater.itests.rig.RawRequests;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.EndTxnResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * The troubles that users of Kafka ask about most, each staged with a stock client. {@code why} must name each, and must
 * not say that all is well. Client, topic and group of a trouble have the same name.
 */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class CommonTroublesIT {
    private static final String[] REASSURANCE = {"No trouble", "Nothing was found", "o check finds"};
    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
    private static final String LARGE = "x".repeat(1_000);

    @TempDir
    static Path directory;

    private static HighwaterTestCluster plain;
    private static HighwaterTestCluster secured;
    private static TestCertificate certificate;
    private static Path trust;

    private final List<Runnable> closers = new ArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        plain = HighwaterTestCluster.builder()
                .brokers(2)
                .config("highwater.http.port", "0")
                .config("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
                .config("super.users", "User:node")
                .config("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT")
                .config("sasl.enabled.mechanisms", "PLAIN")
                .config("sasl.mechanism.controller.protocol", "PLAIN")
                .config(
                        "listener.name.controller.plain.sasl.jaas.config",
                        PLAIN + "username=node password=n user_node=n;")
                .config("allow.everyone.if.no.acl.found", "true")
                .config("offsets.topic.num.partitions", "1")
                .config("transaction.state.log.num.partitions", "1")
                .config("socket.request.max.bytes", "500000")
                .config("delete.topic.enable", "false")
                .start();
        TestCertificates certificates = new TestCertificates(directory);
        certificate = certificates.issue("broker");
        trust = Files.writeString(
                directory.resolve("client.properties"),
                "ssl.truststore.type=PEM\nssl.truststore.location=" + certificates.authority() + "\nsasl.jaas.config="
                        + PLAIN + "username=alice password=right;\n");
        HighwaterTestCluster.Builder builder = HighwaterTestCluster.builder()
                .config("highwater.http.port", "0")
                .config("listener.security.protocol.map", "PLAINTEXT:SASL_SSL,CONTROLLER:PLAINTEXT")
                .config("inter.broker.listener.name", "PLAINTEXT")
                .config("sasl.enabled.mechanisms", "PLAIN")
                .config("sasl.mechanism.inter.broker.protocol", "PLAIN")
                .config(
                        "listener.name.plaintext.plain.sasl.jaas.config",
                        PLAIN + "username=alice password=right user_alice=right;");
        certificate.pemSettings().forEach(builder::config);
        secured = builder.start();
    }

    @AfterEach
    void closeClients() {
        closers.forEach(Runnable::run);
    }

    @AfterAll
    static void stop() {
        plain.close();
        secured.close();
    }

    @Test
    @Order(1)
    void theErrorsThatHealthyClientsMeetAreNoTrouble() throws Exception {
        KafkaProducer<String, String> producer = producer("healthy", "transactional.id", "healthy");
        producer.initTransactions();
        for (int i = 0; i < 5; i++) {
            producer.beginTransaction();
            send(producer, "healthy", "value").get();
            producer.commitTransaction();
        }
        join(consumer("healthy"), "healthy").commitSync();
        Clients.admin(plain).describeConsumerGroups(List.of("healthy")).all().get();

        assertThat(why(plain).out()).contains("No trouble was found. Brokers do not see");
        assertThat(why(plain, "topic", "healthy").out()).contains("no check finds", "Brokers do not see");
        for (TestBroker broker : plain.brokers()) {
            // The roll call of why is answered with an error, which would become steady if it counted.
            assertThat(refusalsOf(broker)).doesNotContain("__cluster_metadata");
        }
    }

    @Test
    @Order(2)
    void aTopicHasOnlyItsOwnRefusals() {
        topic("large", "max.message.bytes", "500");
        topic("other");

        assertFails(send(producer("large"), "large", LARGE));

        assertNamed(
                "topic",
                "large",
                "MESSAGE_TOO_LARGE",
                "Broker 2 refused 1 Produce request of client \"large\" on 127.0.0.1",
                "max.message.bytes is 500");
        assertThat(why(plain, "topic", "other").out()).contains("no check finds");
    }

    @Test
    void aRecordIsTooLargeWithoutAcks() throws Exception {
        topic("unacked", "max.message.bytes", "500");

        send(producer("unacked", "acks", "0"), "unacked", LARGE).get();

        assertNamed("topic", "unacked", "MESSAGE_TOO_LARGE", "acks=0");
    }

    @Test
    void aCompactedTopicGetsNoKey() {
        topic("keyless", "cleanup.policy", "compact");

        assertFails(producer("keyless").send(new ProducerRecord<>("keyless", "value")));

        assertNamed("topic", "keyless", "INVALID_RECORD", "without a key");
    }

    @Test
    void theClocksDiffer() {
        topic("early");
        long tomorrowMs = System.currentTimeMillis() + Duration.ofDays(1).toMillis();

        assertFails(producer("early").send(new ProducerRecord<>("early", 0, tomorrowMs, "key", "value")));

        assertNamed("topic", "early", "INVALID_TIMESTAMP", "ahead of the broker's clock, 20");
    }

    @Test
    void aTopicDoesNotExist() {
        KafkaConsumer<String, String> consumer = consumer("misspelt", "allow.auto.create.topics", "false");

        assertThat(consumer.partitionsFor("misspelt")).isEmpty();

        assertNamed("topic", "misspelt", "UNKNOWN_TOPIC_OR_PARTITION", "create the topic");
    }

    @Test
    void theNameOfATopicIsIllegal() {
        assertFails(send(producer("a b\u001b"), "a b\u001b", "value"));

        assertNamed("topic", "a b\u001b", "INVALID_TOPIC_EXCEPTION", "\"a b\\u001b\"");
    }

    @Test
    void aUserMayNotWrite() throws Exception {
        topic("sealed");
        allowOnly(ResourceType.TOPIC, "sealed", AclOperation.READ);

        assertFails(send(producer("sealed"), "sealed", "value"));

        assertNamed("topic", "sealed", "TOPIC_AUTHORIZATION_FAILED", "\"User:ANONYMOUS\" is not authorized to Write");
    }

    @Test
    void aMemberMayNotRead() throws Exception {
        topic("secret");
        allowOnly(ResourceType.TOPIC, "secret", AclOperation.DESCRIBE);

        assertPollFails(consumer("secret"), "secret");

        assertNamed("group", "secret", "TOPIC_AUTHORIZATION_FAILED", "to Read topic \"secret\"");
    }

    @Test
    void aUserMayNotUseAGroup() throws Exception {
        topic("closed");
        allowOnly(ResourceType.GROUP, "closed", AclOperation.DESCRIBE);

        assertPollFails(consumer("closed"), "closed");

        assertNamed("group", "closed", "GROUP_AUTHORIZATION_FAILED", "group \"closed\"");
    }

    @Test
    void aUserMayNotSeeAGroup() throws Exception {
        topic("hidden");
        allowOnly(ResourceType.GROUP, "hidden", AclOperation.DESCRIBE_CONFIGS);

        assertPollFails(consumer("hidden"), "hidden");

        CommandRun run = why(plain, "group", "hidden");
        assertThat(run.exitCode()).isOne();
        assertThat(run.err()).contains("the right to DESCRIBE group hidden");
    }

    @Test
    void aUserMayNotUseATransactionalId() throws Exception {
        allowOnly(ResourceType.TRANSACTIONAL_ID, "teller", AclOperation.DESCRIBE);

        assertThatThrownBy(producer("teller", "transactional.id", "teller")::initTransactions);

        assertNamed("topic", "healthy", "TRANSACTIONAL_ID_AUTHORIZATION_FAILED", "transactional id \"teller\"");
    }

    @Test
    void theReplicationFactorIsAboveTheNumberOfBrokers() {
        assertFails(Clients.admin(plain)
                .createTopics(List.of(new NewTopic("three", 1, (short) 3)))
                .all());

        assertNamed("topic", "three", "INVALID_REPLICATION_FACTOR", "only 2 broker");
    }

    @Test
    void aSettingOfATopicIsWrong() {
        NewTopic topic = new NewTopic("week", 1, (short) 1).configs(Map.of("retention.ms", "7d"));

        assertFails(Clients.admin(plain).createTopics(List.of(topic)).all());

        assertNamed("topic", "week", "INVALID_CONFIG", "retention.ms");
    }

    @Test
    void partitionsCannotBeRemoved() {
        plain.createTopic("shrunk", 2);

        assertFails(Clients.admin(plain)
                .createPartitions(Map.of("shrunk", NewPartitions.increaseTo(1)))
                .all());

        assertNamed("topic", "shrunk", "INVALID_PARTITIONS", "can only grow");
    }

    @Test
    void topicsCannotBeDeleted() {
        topic("kept");

        assertFails(Clients.admin(plain).deleteTopics(List.of("kept")).all());

        assertNamed("topic", "kept", "TOPIC_DELETION_DISABLED", "delete.topic.enable");
    }

    @Test
    void aSessionTimeoutIsTooShort() {
        topic("hasty");

        assertPollFails(consumer("hasty", "session.timeout.ms", "1000", "heartbeat.interval.ms", "100"), "hasty");

        assertNamed("group", "hasty", "INVALID_SESSION_TIMEOUT", "group.min.session.timeout.ms");
    }

    @Test
    void anOffsetIsOutOfRange() {
        topic("beyond");
        KafkaConsumer<String, String> consumer = consumer("beyond", "auto.offset.reset", "none");
        consumer.assign(List.of(new TopicPartition("beyond", 0)));
        consumer.seek(new TopicPartition("beyond", 0), 99);

        assertThatThrownBy(() -> consumer.poll(Duration.ofMinutes(1))).isInstanceOf(KafkaException.class);

        assertNamed("topic", "beyond", "OFFSET_OUT_OF_RANGE", "auto.offset.reset");
    }

    @Test
    void aGroupWithAMemberRefusesCommitsFromOutsideAndItsDeletion() {
        topic("busy");
        join(consumer("busy"), "busy");
        var offsets = Map.of(new TopicPartition("busy", 0), new OffsetAndMetadata(0));

        assertThatThrownBy(() -> consumer("busy").commitSync(offsets)).isInstanceOf(KafkaException.class);
        assertFails(Clients.admin(plain).deleteConsumerGroups(List.of("busy")).all());

        assertNamed("group", "busy", "UNKNOWN_MEMBER_ID", "max.poll.interval.ms");
        assertNamed("group", "busy", "NON_EMPTY_GROUP", "Stop the members");
    }

    @Test
    void theMetadataOfACommitIsTooLarge() {
        topic("wordy");
        var offsets = Map.of(new TopicPartition("wordy", 0), new OffsetAndMetadata(0, LARGE.repeat(5)));

        assertThatThrownBy(() -> consumer("wordy").commitSync(offsets)).isInstanceOf(KafkaException.class);

        assertNamed("group", "wordy", "OFFSET_METADATA_TOO_LARGE", "offset.metadata.max.bytes");
    }

    @Test
    void aTransactionTimeoutIsAboveTheLimit() {
        var producer = producer("flink", "transactional.id", "flink", "transaction.timeout.ms", "3600000");

        assertThatThrownBy(producer::initTransactions);

        assertNamed("topic", "healthy", "INVALID_TRANSACTION_TIMEOUT", "transaction.max.timeout.ms");
    }

    @Test
    void twoProducersHaveOneTransactionalId() throws Exception {
        topic("twins");
        KafkaProducer<String, String> first = producer("twins", "transactional.id", "twins");
        first.initTransactions();
        first.beginTransaction();
        send(first, "twins", "value").get();
        producer("twins", "transactional.id", "twins").initTransactions();

        assertThatThrownBy(first::commitTransaction);

        assertNamed("topic", "twins", "PRODUCER_FENCED", "the same transactional.id");
    }

    @Test
    void aCommitIsRepeatedInAnOlderVersion() throws Exception {
        topic("again");
        KafkaProducer<String, String> producer = producer("again", "transactional.id", "again");
        producer.initTransactions();
        producer.beginTransaction();
        send(producer, "again", "value").get();
        var open = Clients.admin(plain)
                .describeTransactions(List.of("again"))
                .description("again")
                .get();
        producer.commitTransaction();
        var commit = new EndTxnRequestData()
                .setTransactionalId("again")
                .setProducerId(open.producerId())
                .setProducerEpoch((short) open.producerEpoch())
                .setCommitted(true);

        assertThat(RawRequests.ask(
                                plain.broker(open.coordinatorId()).address(),
                                new EndTxnRequest.Builder(commit, false).build(),
                                EndTxnResponse.class)
                        .error())
                .isEqualTo(Errors.PRODUCER_FENCED);

        assertNamed("topic", "again", "PRODUCER_FENCED", "was already committed");
    }

    @Test
    void aQuotaHoldsAConsumerBack() throws Exception {
        topic("slowed");
        var quota = new ClientQuotaAlteration(
                new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "slowed")),
                List.of(new ClientQuotaAlteration.Op("consumer_byte_rate", 1_000.0)));
        Clients.admin(plain).alterClientQuotas(List.of(quota)).all().get();
        plain.awaitSameMetadata();
        send(producer("slowed"), "slowed", LARGE.repeat(100)).get();
        KafkaConsumer<String, String> consumer = consumer("slowed");
        consumer.subscribe(List.of("slowed"));

        assertThat(consumer.poll(Duration.ofMinutes(1))).hasSize(1);

        assertNamed("group", "slowed", "QUOTA_THROTTLED", "throttled 1 Fetch request");
    }

    @Test
    void aRequestIsAboveTheLimitOfTheSocket() {
        topic("huge");

        var unused = send(producer("huge"), "huge", LARGE.repeat(600));

        assertNamed("topic", "huge", "REQUEST_TOO_LARGE", "socket.request.max.bytes=500000");
    }

    @Test
    void aClientUsesTlsOnAPlainPort() {
        connect(plain, Map.of("security.protocol", "SSL"));

        assertNamed("topic", "healthy", "TLS_ON_PLAIN_PORT", "security.protocol");
    }

    @Test
    void aProbeSpeaksHttpToThePortOfClients() throws IOException {
        URI address = URI.create("kafka://" + plain.broker(1).address());
        try (Socket socket = new Socket(address.getHost(), address.getPort())) {
            socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));

            assertNamed("topic", "healthy", "HTTP_ON_KAFKA_PORT", "highwater.http.port");
        }
    }

    @Test
    void aPasswordIsWrong() {
        connect(secured, login("PLAIN", PLAIN + "username=alice password=guessed;"));

        assertNamed(secured, "group", "any", "LOGIN_FAILED", "Invalid username or password");
        assertThat(why(secured).out()).doesNotContain("guessed", "alice");
    }

    @Test
    void aMechanismIsNotEnabled() {
        String scram = "org.apache.kafka.common.security.scram.ScramLoginModule required username=a password=b;";

        connect(secured, login("SCRAM-SHA-256", scram));

        assertNamed(secured, "topic", "any", "UNSUPPORTED_SASL_MECHANISM", "SCRAM-SHA-256");
    }

    @Test
    void aClientLogsInWhereNoLoginIsExpected() {
        connect(
                plain,
                Map.of(
                        "security.protocol", "SASL_PLAINTEXT",
                        "sasl.mechanism", "PLAIN",
                        "sasl.jaas.config", PLAIN + "username=a password=b;"));

        assertNamed("topic", "healthy", "ILLEGAL_SASL_STATE", "security.protocol");
    }

    @Test
    void aClientDoesNotLogIn() {
        Map<String, String> settings = new HashMap<>(certificate.trustSettings());
        settings.put("security.protocol", "SSL");

        connect(secured, settings);

        assertNamed(secured, "topic", "any", "LOGIN_MISSING", "needs a SASL login");
    }

    @Test
    void aClientUsesNoTlsOnAnEncryptedPort() {
        connect(secured, Map.of());

        assertNamed(secured, "topic", "any", "PLAIN_ON_TLS_PORT", "SASL_SSL");
    }

    @Test
    void aClientDoesNotTrustTheCertificate() {
        connect(secured, Map.of("security.protocol", "SSL"));

        assertNamed(secured, "topic", "any", "TLS_FAILED", "must trust");
    }

    @Test
    void advertisedAddressesLeadNowhereOrElsewhere() {
        String closed = "127.0.0.1:" + Ports.free(1).get(0);
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder()
                .config("highwater.http.port", "0")
                .config("advertised.listeners", "PLAINTEXT://" + closed)
                .start()) {
            String nowhere = "! Broker 1 advertises " + closed;
            assertThat(CommandRun.of("why", "--bootstrap-server", cluster.bootstrapServers())
                            .out())
                    .contains(nowhere + ", but this machine cannot connect to it", "advertised.listeners");

            cluster.addBroker(Map.of(
                    "advertised.listeners", "PLAINTEXT://" + cluster.broker(1).address()));
            cluster.addBroker(Map.of(
                    "advertised.listeners", "PLAINTEXT://" + plain.broker(1).address()));

            Stage.eventually()
                    .untilAsserted(() -> assertThat(why(cluster).out())
                            .contains(nowhere, "3 advertised addresses do not work")
                            .containsPattern("! Broker 2 advertises .* leads to another broker")
                            .containsPattern("! Broker 3 advertises .* leads to another cluster")
                            .doesNotContain(REASSURANCE));
        }
    }

    private static void assertNamed(String kind, String name, String cause, String... words) {
        assertNamed(plain, kind, name, cause, words);
    }

    /** In the answer about the subject, and in that about the cluster. */
    private static void assertNamed(
            HighwaterTestCluster cluster, String kind, String name, String cause, String... words) {
        for (List<String> question : List.of(List.of(kind, name, "--json"), List.of("--json"))) {
            Stage.eventually().untilAsserted(() -> {
                CommandRun run = why(cluster, question.toArray(String[]::new));
                assertThat(run.exitCode()).as(run.err()).isZero();
                JsonObject report = new JsonObject(run.out());
                assertThat(report.getString("summary")).doesNotContain(REASSURANCE);
                assertThat(Stage.objects(report, "findings")).anySatisfy(finding -> {
                    assertThat(finding.getString("cause")).isEqualTo(cause);
                    assertThat(finding.getString("text")).contains(words);
                });
            });
        }
    }

    private static CommandRun why(HighwaterTestCluster cluster, String... question) {
        List<String> words = new ArrayList<>(List.of("why"));
        words.addAll(List.of(question));
        String scheme = cluster.equals(secured) ? "https" : "http";
        words.addAll(
                List.of("--url", scheme + "://127.0.0.1:" + cluster.broker(1).httpPort()));
        if (cluster.equals(secured)) { // the other one does not know that user
            words.addAll(List.of("--command-config", trust.toString()));
        }
        return CommandRun.of(words.toArray(String[]::new));
    }

    private static String refusalsOf(TestBroker broker) throws IOException {
        URI local = URI.create("http://127.0.0.1:" + broker.httpPort() + "/api/local");
        HttpURLConnection connection = (HttpURLConnection) local.toURL().openConnection();
        try {
            connection.setDoOutput(true);
            connection.getOutputStream().write("{\"node\":{\"refusedClients\":true}}".getBytes(StandardCharsets.UTF_8));
            String answer = new String(connection.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new JsonObject(answer)
                    .getJsonObject("node")
                    .getJsonObject("refusedClients")
                    .encode();
        } finally {
            connection.disconnect();
        }
    }

    /** On the broker that is not asked. */
    private static void topic(String name, String... settings) {
        plain.createTopic(name, List.of(List.of(2)), pairs(settings));
        plain.awaitSameMetadata();
    }

    private static void allowOnly(ResourceType type, String name, AclOperation operation) throws Exception {
        AclBinding acl = new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:ANONYMOUS", "*", operation, AclPermissionType.ALLOW));
        Clients.admin(plain).createAcls(Set.of(acl)).all().get();
        plain.awaitSameMetadata();
    }

    private KafkaProducer<String, String> producer(String name, String... settings) {
        Map<String, String> all = pairs(settings);
        all.put("client.id", name);
        all.put("retry.backoff.ms", "20");
        KafkaProducer<String, String> producer = Clients.producer(plain.bootstrapServers(), all);
        closers.add(() -> producer.close(Duration.ZERO));
        return producer;
    }

    private KafkaConsumer<String, String> consumer(String name, String... settings) {
        Map<String, String> all = pairs(settings);
        all.putAll(
                Map.of("client.id", name, "group.id", name, "enable.auto.commit", "false", "retry.backoff.ms", "20"));
        KafkaConsumer<String, String> consumer = Clients.consumer(plain.bootstrapServers(), all);
        closers.add(() -> consumer.close(CloseOptions.timeout(Duration.ZERO)));
        return consumer;
    }

    /** An admin client asks for metadata by itself. */
    private void connect(HighwaterTestCluster cluster, Map<String, String> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", cluster.bootstrapServers());
        Admin admin = Admin.create(all);
        closers.add(() -> admin.close(Duration.ZERO));
    }

    private static Map<String, String> login(String mechanism, String jaas) {
        Map<String, String> settings = new HashMap<>(certificate.trustSettings());
        settings.putAll(Map.of("security.protocol", "SASL_SSL", "sasl.mechanism", mechanism, "sasl.jaas.config", jaas));
        return settings;
    }

    private static Future<?> send(KafkaProducer<String, String> producer, String topic, String value) {
        return producer.send(new ProducerRecord<>(topic, "key", value));
    }

    private static KafkaConsumer<String, String> join(KafkaConsumer<String, String> consumer, String topic) {
        consumer.subscribe(List.of(topic));
        Stage.eventually().pollInSameThread().pollInterval(Duration.ofMillis(1)).until(() -> {
            consumer.poll(Duration.ofMillis(20));
            return !consumer.assignment().isEmpty();
        });
        return consumer;
    }

    private static void assertPollFails(KafkaConsumer<String, String> consumer, String topic) {
        consumer.subscribe(List.of(topic));
        assertThatThrownBy(() -> consumer.poll(Duration.ofMinutes(1))).isInstanceOf(KafkaException.class);
    }

    private static void assertFails(Future<?> result) {
        assertThatThrownBy(result::get).isInstanceOf(ExecutionException.class);
    }

    private static Map<String, String> pairs(String... namesAndValues) {
        Map<String, String> all = new HashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            all.put(namesAndValues[i], namesAndValues[i + 1]);
        }
        return all;
    }
}
