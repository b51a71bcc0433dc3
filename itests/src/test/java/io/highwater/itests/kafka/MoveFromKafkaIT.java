package io.highwater.itests.kafka;

import static io.highwater.itests.kafka.MovingApplications.CHANGELOG;
import static io.highwater.itests.kafka.MovingApplications.COUNTS;
import static io.highwater.itests.kafka.MovingApplications.KEYS;
import static io.highwater.itests.kafka.MovingApplications.ORDERS;
import static io.highwater.itests.kafka.MovingApplications.REPARTITION;
import static io.highwater.itests.kafka.MovingApplications.TABLE;
import static io.highwater.itests.rig.MixedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.broker.boot.HighwaterMain;
import io.highwater.harness.ChildProcess;
import io.highwater.itests.rig.Background;
import io.highwater.itests.rig.BrokerProcess;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.KafkaReference;
import io.highwater.itests.rig.ProcessCluster;
import io.highwater.itests.rig.Program;
import io.highwater.itests.rig.ShortLivedJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applications move from a secured Kafka to Highwater with {@code copy --follow} and {@code cutover}, whose login may
 * only read. The applications and the test use another listener of Kafka, as a super user.
 */
class MoveFromKafkaIT {
    /** Its log start is above 0, and it ends with an aborted transaction. */
    private static final String AUDIT = "audit";

    private static final List<String> TOPICS = List.of(ORDERS, TABLE, AUDIT, COUNTS, REPARTITION, CHANGELOG);
    private static final int PARTITIONS = 2;
    private static final String SASL = "SASL_PLAINTEXT";
    private static final String PLAIN_MODULE = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
    private static final Map<String, String> LOGIN = Map.of(
            "security.protocol",
            SASL,
            "sasl.mechanism",
            "PLAIN",
            "sasl.jaas.config",
            PLAIN_MODULE + "username=\"mover\" password=\"secret\";");

    @TempDir
    Path directory;

    private final MovingApplications applications = new MovingApplications();
    private ProcessCluster kafka;
    private BrokerProcess highwater;
    private ChildProcess following;
    private volatile boolean isWriting = true;

    @AfterEach
    void stop() throws IOException {
        isWriting = false;
        applications.close();
        Stream.of(kafka, highwater).filter(Objects::nonNull).forEach(ProcessCluster::close);
        if (following != null) {
            following.kill();
            System.out.print("The copy that followed has printed:\n" + Files.readString(copyLog()));
        }
    }

    @Test
    @Tag("long")
    void fromTheReferenceAndBack() throws Exception {
        move(KafkaReference.classPath());
        copyTheNewOrdersBack();
        letKafkaOpenHighwatersDirectory();
    }

    @Test
    @Tag("older-kafka")
    void fromKafka38() throws Exception {
        move(KafkaReference.classPath("3.8"));
    }

    private void move(String classPath) throws Exception {
        startKafka(classPath);
        highwater = new BrokerProcess(directory.resolve("highwater"));
        highwater.start(Program.HIGHWATER);
        createTopics();
        String clusters = " --bootstrap-server " + kafka.servers(SASL) + " --command-config " + loginThatOnlyReads()
                + " --to-bootstrap-server " + highwater.address();
        Background<Long> writer = new Background<>(this::writeToKafka);
        applications.startReaders(kafka.servers(), directory.resolve("state"));
        applications.awaitOrders(kafka.servers(), 100);

        following = ChildProcess.start(
                new ProcessBuilder(command("copy --all --follow" + clusters)), copyLog(), Duration.ofSeconds(90));
        awaitCopied(COUNTS, applications.writtenOrders() + 200);
        endWithAnAbortedTransaction();
        applications.stopReaders();
        // These orders are left for the group and the job to find on Highwater.
        awaitCopied(ORDERS, applications.writtenOrders() + 20);
        isWriting = false;
        long lastWriteNanos = writer.result();
        run("cutover --all" + clusters);

        try (var producer = Clients.producer(highwater.address(), Map.of())) {
            Map<TopicPartition, Long> ends = offsets(highwater, OffsetSpec.latest());
            applications.write(producer);
            System.out.printf(
                    Locale.ROOT,
                    "%.1f s from the last write on Kafka to the first on Highwater%n",
                    (System.nanoTime() - lastWriteNanos) / 1e9);

            assertThat(following.awaitExitCode()).isZero();
            assertThat(ends).isEqualTo(offsets(kafka, OffsetSpec.latest()));
            assertOldOffsets(ends);
            goOn(producer, "state");
            goOn(producer, "empty-state");
            assertThat(applications.restoredRecords()).isGreaterThan(300);
        }
    }

    /** Highwater may still have records that the job has deleted from its repartition topic in Kafka. */
    private void assertOldOffsets(Map<TopicPartition, Long> ends) throws Exception {
        Map<TopicPartition, Long> starts = offsets(kafka, OffsetSpec.earliest());
        for (String topic : TOPICS) {
            var moved = Clients.readCommitted(highwater.address(), topic).stream()
                    .filter(each -> {
                        TopicPartition partition = new TopicPartition(topic, each.partition());
                        return each.offset() < ends.get(partition)
                                && (!topic.equals(REPARTITION) || each.offset() >= starts.get(partition));
                    });
            assertThat(withOffsets(moved)).as(topic).isEqualTo(committed(kafka, topic));
        }
    }

    private void goOn(KafkaProducer<String, String> producer, String state) throws Exception {
        applications.startReaders(highwater.address(), directory.resolve(state));
        for (int i = 0; i < 5 * KEYS; i++) {
            applications.write(producer);
        }
        applications.awaitEachOrderOnce(highwater.address());
        applications.stopReaders();
    }

    private void copyTheNewOrdersBack() throws Exception {
        for (int run = 0; run < 2; run++) {
            run("copy " + ORDERS + " --way-back --bootstrap-server " + highwater.address() + " --to-bootstrap-server "
                    + kafka.servers());

            // The orders have no gaps, so they get the same offsets.
            assertThat(committed(kafka, ORDERS))
                    .hasSize(applications.writtenOrders())
                    .isEqualTo(committed(highwater, ORDERS));
        }
    }

    private void letKafkaOpenHighwatersDirectory() throws Exception {
        kafka.close();
        var records = TOPICS.stream().map(topic -> committed(highwater, topic)).toList();
        var starts = offsets(highwater, OffsetSpec.earliest());
        var ends = offsets(highwater, OffsetSpec.latest());
        highwater.node().stop();

        highwater.start(Program.KAFKA);

        assertThat(TOPICS.stream().map(topic -> committed(highwater, topic))).isEqualTo(records);
        assertThat(offsets(highwater, OffsetSpec.earliest())).isEqualTo(starts);
        try (var producer = Clients.producer(highwater.address(), Map.of())) {
            for (TopicPartition each : ends.keySet()) {
                var next = new ProducerRecord<>(each.topic(), each.partition(), "key", "next");
                assertThat(producer.send(next).get().offset()).as("%s", each).isEqualTo(ends.get(each));
            }
        }
        assertThat(Clients.readCommittedValues(highwater.address(), AUDIT))
                .contains("next")
                .doesNotContain("aborted");
    }

    private void startKafka(String classPath) {
        kafka = ProcessCluster.in(directory.resolve("kafka"))
                .nodes(1, Program.KAFKA)
                .release(classPath)
                .listeners("PLAINTEXT", SASL)
                .settings(
                        "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT," + SASL + ":" + SASL,
                        "sasl.enabled.mechanisms=PLAIN",
                        "listener.name.sasl_plaintext.plain.sasl.jaas.config=" + PLAIN_MODULE
                                + "user_mover=\"secret\";",
                        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "super.users=User:ANONYMOUS",
                        "offsets.topic.num.partitions=1",
                        "offsets.topic.replication.factor=1",
                        "transaction.state.log.num.partitions=1",
                        "transaction.state.log.replication.factor=1",
                        "transaction.state.log.min.isr=1",
                        "group.initial.rebalance.delay.ms=0",
                        "log.cleaner.backoff.ms=200",
                        "log.cleaner.dedupe.buffer.size=4194304")
                .build();
        kafka.start();
    }

    private Path loginThatOnlyReads() throws Exception {
        kafka.admin()
                .createAcls(List.of(
                        allow(ResourceType.TOPIC, "*", AclOperation.READ),
                        allow(ResourceType.TOPIC, "*", AclOperation.DESCRIBE),
                        allow(ResourceType.TOPIC, "*", AclOperation.DESCRIBE_CONFIGS),
                        allow(ResourceType.GROUP, "*", AclOperation.DESCRIBE),
                        allow(ResourceType.CLUSTER, "kafka-cluster", AclOperation.DESCRIBE)))
                .all()
                .get();
        assertThatThrownBy(() -> Clients.writeNumbered(kafka.servers(SASL), ORDERS, 0, 1, LOGIN))
                .hasRootCauseInstanceOf(AuthorizationException.class);
        return Files.write(
                directory.resolve("old.properties"),
                LOGIN.entrySet().stream().map(Object::toString).toList());
    }

    private static AclBinding allow(ResourceType type, String name, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:mover", "*", operation, AclPermissionType.ALLOW));
    }

    private void createTopics() throws Exception {
        kafka.admin()
                .createTopics(List.of(
                        new NewTopic(ORDERS, PARTITIONS, (short) 1),
                        new NewTopic(COUNTS, PARTITIONS, (short) 1),
                        new NewTopic(AUDIT, 1, (short) 1),
                        new NewTopic(TABLE, 1, (short) 1).configs(Map.of("cleanup.policy", "compact"))))
                .all()
                .get();
        Clients.writeNumbered(kafka.servers(), AUDIT, 0, 10, Map.of());
        kafka.admin()
                .deleteRecords(Map.of(new TopicPartition(AUDIT, 0), RecordsToDelete.beforeOffset(4)))
                .all()
                .get();

        // The old rows are older than segment.ms, so the first new one closes their segment. No later one is closed.
        long nowMs = System.currentTimeMillis();
        long oldMs = nowMs - Duration.ofDays(8).toMillis();
        var oldRows = new Random(1).ints(200, 0, 1000).mapToObj(number -> MovingApplications.row(number, oldMs));
        Clients.write(kafka.servers(), oldRows.toList(), Map.of("batch.size", "300"));
        Clients.write(kafka.servers(), List.of(MovingApplications.row(1, nowMs)), Map.of());
        assertThat(eventually()
                        .until(() -> Clients.readValues(kafka.servers(), TABLE), rows -> rows.size() == KEYS + 1))
                .containsNull();
    }

    private void endWithAnAbortedTransaction() throws Exception {
        try (var producer = Clients.producer(kafka.servers(), Map.of("transactional.id", AUDIT))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(AUDIT, "aborted")).get();
            producer.abortTransaction();
        }
    }

    /** Returns when the last write was acknowledged. The linger sets the pace. */
    private long writeToKafka() throws Exception {
        try (var producer = Clients.producer(kafka.servers(), Map.of("linger.ms", "20"))) {
            while (isWriting) {
                applications.write(producer);
            }
            return System.nanoTime();
        }
    }

    private void awaitCopied(String topic, int records) {
        eventually()
                .pollInterval(Duration.ofMillis(300))
                .failFast(() -> assertThat(following.isRunning()).isTrue())
                .until(() -> highwater.admin().listTopics().names().get().contains(topic)
                        && Clients.readCommitted(highwater.address(), topic).size() >= records);
    }

    private Path copyLog() {
        return directory.resolve("copy.log");
    }

    private static void run(String words) {
        System.out.print(ShortLivedJvm.output(command(words), 0));
    }

    /** Also prints it. */
    private static List<String> command(String words) {
        System.out.println("$ highwater " + words);
        List<String> command = ShortLivedJvm.command(Program.HIGHWATER.classPath(), HighwaterMain.class.getName());
        command.addAll(List.of(words.split(" ")));
        return command;
    }

    private static Map<TopicPartition, Long> offsets(ProcessCluster cluster, OffsetSpec which) throws Exception {
        Map<TopicPartition, OffsetSpec> all = new HashMap<>();
        for (String topic : TOPICS) {
            Clients.described(cluster.admin(), topic)
                    .forEach(each -> all.put(new TopicPartition(topic, each.partition()), which));
        }
        return cluster.admin().listOffsets(all).all().get().entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, each -> each.getValue().offset()));
    }

    private static List<String> committed(ProcessCluster cluster, String topic) {
        return withOffsets(Clients.readCommitted(cluster.servers(), topic).stream());
    }

    private static List<String> withOffsets(Stream<ConsumerRecord<String, String>> records) {
        return records.sorted(Comparator.comparingInt(ConsumerRecord::partition))
                .map(each -> "%d@%d %d %s=%s"
                        .formatted(each.partition(), each.offset(), each.timestamp(), each.key(), each.value()))
                .toList();
    }
}
