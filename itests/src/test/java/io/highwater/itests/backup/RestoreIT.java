package io.highwater.itests.backup;

import static io.highwater.itests.backup.BackupCommands.errorOf;
import static io.highwater.itests.backup.BackupCommands.resultOf;
import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;
import static org.apache.kafka.common.IsolationLevel.READ_UNCOMMITTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.cli.CommandRun;
import io.highwater.controlplane.format.RestoredNode;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.NodeProcess;
import io.highwater.testkit.HighwaterTestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One backup has each kind of log and of metadata. What does a restored cluster make of it? */
@Tag("long")
class RestoreIT {
    private static final List<String> TOPICS = List.of(
            "plain", "single", "cut", "emptied", "compacted", "again", "large", "old", "tiered", "remote", "open");
    private static final TopicPartition PLAIN = new TopicPartition("plain", 0);
    private static final TopicPartition OPEN = new TopicPartition("open", 0);
    private static final AclBinding ACL = new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, "secret", PatternType.LITERAL),
            new AccessControlEntry("User:app", "*", AclOperation.READ, AclPermissionType.ALLOW));
    private static final ClientQuotaEntity APP = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "app"));
    private static final ConfigResource ALL_BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");
    private static final ConfigResource SHARE_GROUP = new ConfigResource(ConfigResource.Type.GROUP, "workers");
    private static final Map<String, String> SETTINGS = Map.of(
            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users", "User:ANONYMOUS",
            "log.retention.check.interval.ms", "100",
            "log.initial.task.delay.ms", "0",
            "log.cleaner.backoff.ms", "100");

    @TempDir
    static Path root;

    private static BackupCommands commands;
    private static String id;
    private static Map<TopicPartition, List<String>> committed;
    private static Map<TopicPartition, List<String>> uncommitted;
    private static Map<Path, Integer> stores;
    private static long openProducerId;
    private static int leaderEpoch;

    @BeforeAll
    static void backUpAndLoseTheCluster() throws Exception {
        commands = new BackupCommands(Map.of("highwater.backup.store", "file:" + root.resolve("stores/backups")));
        HighwaterTestCluster.Builder builder = HighwaterTestCluster.builder()
                .brokers(3)
                .topic("plain", 2)
                .config("highwater.tiered.store", "file:" + root.resolve("stores/tiered"))
                .config("rlmm.config.remote.log.metadata.topic.num.partitions", "1")
                .config("remote.log.manager.task.interval.ms", "100");
        SETTINGS.forEach(builder::config);
        commands.store().forEach(builder::config);
        try (HighwaterTestCluster cluster = builder.start()) {
            Admin admin = Clients.admin(cluster);
            writeLogs(cluster, admin);
            writeMetadata(admin);
            readInGroups(cluster.bootstrapServers());
            KafkaProducer<String, String> producer = transactional(cluster.bootstrapServers());
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("open", "never committed")).get();
            producer.sendOffsetsToTransaction(
                    Map.of(PLAIN, new OffsetAndMetadata(9)), classicGroup(cluster.bootstrapServers()));
            openProducerId = producerIds(admin).get(0);
            leaderEpoch = leaderEpoch(admin);
            committed = LogsSeen.of(cluster.bootstrapServers(), TOPICS, READ_COMMITTED);
            uncommitted = LogsSeen.of(cluster.bootstrapServers(), TOPICS, READ_UNCOMMITTED);

            id = BackupCommands.backUp(cluster.bootstrapServers());

            producer.commitTransaction();
            producer.close();
        }
        stores = LogsSeen.filesIn(root.resolve("stores"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void allComesBack(int size, @TempDir Path directory) throws Exception {
        try (RestoredNodes nodes = nodes(directory, size)) {
            nodes.nodes().forEach(node -> node.addSettings("highwater.tiered.store=file:" + directory.resolve("own")));
            nodes.restore(id);
            for (NodeProcess node : nodes.nodes()) {
                assertThat(CommandRun.of("verify", node.data().toString()).exitCode())
                        .isZero();
            }
            nodes.startHighwater();
            Admin admin = nodes.admin();
            await().until(() -> admin.describeTopics(TOPICS).allTopicNames().get().values().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .allMatch(partition -> partition.leader() != null
                            && partition.isr().size() == partition.replicas().size()));

            assertThat(LogsSeen.of(nodes.servers(), TOPICS, READ_COMMITTED)).isEqualTo(committed);
            assertThat(LogsSeen.of(nodes.servers(), TOPICS, READ_UNCOMMITTED)).isEqualTo(uncommitted);
            assertMetadata(admin);
            assertThat(admin.describeProducers(List.of(PLAIN))
                            .partitionResult(PLAIN)
                            .get()
                            .activeProducers())
                    .isEmpty();
            assertThat(leaderEpoch(admin)).isGreaterThan(leaderEpoch);
            for (String protocol : List.of("classic", "consumer")) {
                assertThat(read(nodes.servers(), protocol, 1)).containsExactly(4L);
            }
            assertThat(share(nodes.servers())).startsWith(10L);
            try (KafkaProducer<String, String> producer = transactional(nodes.servers())) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("open", "new")).get();
                producer.commitTransaction();
            }
            assertThat(Collections.max(producerIds(admin))).isGreaterThan(openProducerId + 1_000);
            await().untilAsserted(() -> assertThat(Clients.readCommittedValues(nodes.servers(), "open"))
                    .containsExactly("new"));
            assertThat(Clients.readValues(nodes.servers(), "old")).hasSize(1);

            assertThat(setting(admin, ALL_BROKERS, "highwater.restored.from")).isEqualTo(id);
            nodes.finish(id);

            await().until(() -> offset(admin, new TopicPartition("old", 0), OffsetSpec.earliest()) == 1);
            await().until(() ->
                    setting(admin, topic("tiered"), "remote.storage.enable").equals("true"));
            await().until(() -> setting(admin, topic("single"), "retention.ms").equals("99999999999"));
            admin.deleteTopics(List.of("tiered", "remote")).all().get();
        }
        assertThat(LogsSeen.filesIn(root.resolve("stores"))).isEqualTo(stores);
    }

    @Test
    void someTopicsComeBackOnTwoDirectoriesAndOnlyOnce(@TempDir Path directory) throws Exception {
        try (RestoredNodes nodes = nodes(directory, 1)) {
            nodes.node(1).addSettings("log.dirs=" + directory.resolve("a") + "," + directory.resolve("b"));
            List<String> restore = with(nodes.restoreCommand(id, nodes.node(1)), "--topics", "plain,remote");

            assertThat(resultOf(BackupCommands.run(with(restore, "--dry-run")))
                            .getJsonObject("plan")
                            .getJsonArray("topics"))
                    .containsExactly("plain", "remote");
            assertThat(CommandRun.of(with(restore, "--dry-run").toArray(String[]::new))
                            .out())
                    .contains("remote had 1 partitions, and the settings {local.retention.ms=1,");
            assertThat(directory.resolve("a")).doesNotExist();

            resultOf(BackupCommands.run(restore));
            assertThat(errorOf(BackupCommands.run(restore))).contains("holds data");
            nodes.startHighwater();

            assertThat(nodes.admin().listTopics().names().get()).containsExactlyInAnyOrder("plain", "remote");
            assertThat(committed)
                    .containsAllEntriesOf(LogsSeen.of(nodes.servers(), List.of("plain", "remote"), READ_COMMITTED));
            assertThat(errorOf(BackupCommands.run(restore))).contains("holds data");
        }
    }

    @Test
    void refusesTheTieredStoreOfTheOriginal(@TempDir Path directory) {
        try (RestoredNodes nodes = nodes(directory, 1)) {
            nodes.node(1).addSettings("highwater.tiered.store=file://" + root.resolve("stores/tiered") + "/");

            assertThat(errorOf(BackupCommands.run(nodes.restoreCommand(id, nodes.node(1)))))
                    .contains("highwater.tiered.store is that of the original");
        }
    }

    enum Harm {
        DELETED,
        CHANGED,
        CUT
    }

    @Test
    void eachMissingOrAlteredObjectIsNamedAndNeverServed(@TempDir Path directory) throws Exception {
        List<Path> objects = stores.keySet().stream()
                .filter(file -> file.getFileName().toString().startsWith(id))
                .toList();
        assertThat(objects).hasSizeGreaterThan(8);
        try (RestoredNodes nodes = nodes(directory, 1)) {
            List<String> verify = List.of(
                    "backup", "verify", id, "-c", nodes.node(1).settingsFile().toString());
            for (Path object : objects) {
                byte[] good = Files.readAllBytes(object);
                for (Harm harm : Harm.values()) {
                    byte[] bad = Arrays.copyOf(good, good.length - (harm == Harm.CUT ? 1 : 0));
                    bad[bad.length / 2] ^= (byte) (harm == Harm.CHANGED ? 1 : 0);
                    Files.write(object, bad);
                    if (harm == Harm.DELETED) {
                        Files.delete(object);
                    }
                    try {
                        for (List<String> command : List.of(verify, nodes.restoreCommand(id, nodes.node(1)))) {
                            CommandRun run = BackupCommands.run(command);
                            assertThat(run.exitCode()).as("%s %s", harm, run).isOne();
                            assertThat(run.out().lines().reduce((first, last) -> last))
                                    .hasValueSatisfying(line -> assertThat(line)
                                            .contains(object.getFileName().toString()));
                        }
                        Path data = nodes.node(1).data();
                        assertThat(!RestoredNode.isUsed(data) || Files.exists(data.resolve(RestoredNode.UNFINISHED)))
                                .isTrue();
                    } finally {
                        Files.write(object, good);
                    }
                }
            }
            commands.verify(id);
        }
    }

    private static void writeLogs(HighwaterTestCluster cluster, Admin admin) throws Exception {
        String servers = cluster.bootstrapServers();
        List.of("single", "cut", "emptied", "again", "old", "open").forEach(topic -> cluster.createTopic(topic, 1, 2));
        cluster.createTopic("large", 1, 3, Map.of("max.message.bytes", "20000000"));
        cluster.createTopic(
                "tiered",
                1,
                3,
                Map.of("remote.storage.enable", "true", "local.retention.bytes", "1", "segment.bytes", "1048576"));
        cluster.createTopic(
                "remote",
                1,
                3,
                Map.of("remote.storage.enable", "true", "local.retention.ms", "1", "segment.bytes", "1048576"));
        cluster.createTopic(
                "compacted",
                1,
                3,
                Map.of("cleanup.policy", "compact", "segment.ms", "1", "min.cleanable.dirty.ratio", "0"));
        write(servers, "again", 5);
        admin.deleteTopics(List.of("again")).all().get();
        cluster.awaitSameMetadata();
        cluster.createTopic("again", 1);
        cluster.moveLeader("plain", 0);
        Map.of("plain", 10, "single", 1, "cut", 10, "emptied", 10, "again", 2)
                .forEach((topic, count) -> write(servers, topic, count));
        admin.deleteRecords(Map.of(
                        new TopicPartition("cut", 0), RecordsToDelete.beforeOffset(3),
                        new TopicPartition("emptied", 0), RecordsToDelete.beforeOffset(10)))
                .all()
                .get();
        Clients.write(
                servers,
                List.of(new ProducerRecord<>("large", "x".repeat(9 << 20))),
                Map.of("max.request.size", "20000000"));
        long now = System.currentTimeMillis();
        try (KafkaProducer<String, String> producer = Clients.producer(servers, Map.of())) {
            for (int i = 0; i < 8; i++) {
                producer.send(new ProducerRecord<>("compacted", 0, now + 10L * i, "k" + i % 3, i == 5 ? null : "v" + i))
                        .get();
            }
        }
        await().until(() -> cluster.records("compacted").size() == 4);
        writeTiered(servers, admin);
        Clients.write(servers, List.of(new ProducerRecord<>("old", 0, now - 3_600_000, "k", "old")), Map.of());
    }

    /** An aborted transaction reaches from the store to the disk; the other topic has no local record. */
    private static void writeTiered(String servers, Admin admin) throws Exception {
        try (KafkaProducer<String, String> producer = transactional(servers)) {
            for (boolean commits : List.of(true, false)) {
                producer.beginTransaction();
                for (int i = 0; i < 3; i++) {
                    for (String topic : List.of("tiered", "remote")) {
                        producer.send(new ProducerRecord<>(topic, (i + "" + commits).repeat(120_000)))
                                .get();
                    }
                }
                if (commits) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
            }
        }
        await().until(() -> offset(admin, new TopicPartition("tiered", 0), OffsetSpec.earliestLocal()) == 6
                && offset(admin, new TopicPartition("remote", 0), OffsetSpec.earliestLocal()) == 8);
    }

    private static void writeMetadata(Admin admin) throws Exception {
        set(admin, ALL_BROKERS, "min.insync.replicas", "2");
        set(admin, ALL_BROKERS, "message.max.bytes", "2000000");
        set(admin, topic("single"), "retention.ms", "99999999999");
        set(admin, SHARE_GROUP, "share.auto.offset.reset", "earliest");
        admin.createAcls(List.of(ACL)).all().get();
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        APP, List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 5e6)))))
                .all()
                .get();
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                        "app", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), "secret")))
                .all()
                .get();
    }

    private static void assertMetadata(Admin admin) throws Exception {
        assertThat(admin.listTopics().names().get()).containsExactlyInAnyOrderElementsOf(TOPICS);
        assertThat(setting(admin, ALL_BROKERS, "min.insync.replicas")).isEqualTo("2");
        assertThat(setting(admin, ALL_BROKERS, "message.max.bytes")).isEqualTo("2000000");
        assertThat(setting(admin, topic("large"), "max.message.bytes")).isEqualTo("20000000");
        assertThat(setting(admin, SHARE_GROUP, "share.auto.offset.reset")).isEqualTo("earliest");
        assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get()).containsExactly(ACL);
        assertThat(admin.describeClientQuotas(ClientQuotaFilter.all())
                        .entities()
                        .get())
                .isEqualTo(Map.of(APP, Map.of("producer_byte_rate", 5e6)));
        assertThat(admin.describeUserScramCredentials().users().get()).containsExactly("app");
    }

    private static void readInGroups(String servers) {
        for (String protocol : List.of("classic", "consumer")) {
            assertThat(read(servers, protocol, 4)).containsExactly(0L, 1L, 2L, 3L);
        }
        assertThat(share(servers)).hasSize(10);
        write(servers, "plain", 1);
    }

    /** Reads in the group that is named after its protocol, and commits. */
    private static List<Long> read(String servers, String protocol, int count) {
        List<Long> offsets = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer = Clients.consumer(
                servers, Map.of("group.id", protocol, "group.protocol", protocol, "max.poll.records", "1"))) {
            consumer.subscribe(List.of("plain"));
            await().pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(50)).forEach(record -> offsets.add(record.offset()));
                return offsets.size() == count;
            });
            consumer.commitSync();
        }
        return offsets;
    }

    /** Accepts the first records that the share group gets. */
    private static List<Long> share(String servers) {
        List<Long> offsets = new ArrayList<>();
        try (KafkaShareConsumer<String, String> consumer = new KafkaShareConsumer<>(
                Map.<String, Object>of("bootstrap.servers", servers, "group.id", SHARE_GROUP.name()),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.subscribe(List.of("plain"));
            await().pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(50)).forEach(record -> offsets.add(record.offset()));
                return !offsets.isEmpty();
            });
            var unused = consumer.commitSync();
        }
        return offsets;
    }

    private static ConsumerGroupMetadata classicGroup(String servers) {
        try (KafkaConsumer<String, String> consumer = Clients.consumer(servers, Map.of("group.id", "classic"))) {
            return consumer.groupMetadata();
        }
    }

    /** Their default retention would delete the old record. */
    private static RestoredNodes nodes(Path directory, int size) {
        RestoredNodes nodes = new RestoredNodes(directory, size, RestoredNodes.Quorum.STATIC, commands);
        for (NodeProcess node : nodes.nodes()) {
            node.addSettings(SETTINGS);
            node.addSettings(
                    "log.retention.ms=1800000",
                    "transaction.state.log.replication.factor=3",
                    "share.coordinator.state.topic.num.partitions=3",
                    "group.share.min.heartbeat.interval.ms=200",
                    "group.share.heartbeat.interval.ms=200");
        }
        return nodes;
    }

    /** As one batch. */
    private static void write(String servers, String topic, int count) {
        try (KafkaProducer<String, String> producer = Clients.producer(servers, Map.of("linger.ms", "10000"))) {
            for (int i = 0; i < count; i++) {
                var unused = producer.send(new ProducerRecord<>(topic, 0, "k", topic + i));
            }
            producer.flush();
        }
    }

    private static KafkaProducer<String, String> transactional(String servers) {
        KafkaProducer<String, String> producer = Clients.producer(servers, Map.of("transactional.id", "writer"));
        producer.initTransactions();
        return producer;
    }

    private static List<Long> producerIds(Admin admin) throws Exception {
        return admin.describeProducers(List.of(OPEN)).partitionResult(OPEN).get().activeProducers().stream()
                .map(producer -> producer.producerId())
                .toList();
    }

    private static int leaderEpoch(Admin admin) throws Exception {
        return admin.listOffsets(Map.of(PLAIN, OffsetSpec.latest()))
                .partitionResult(PLAIN)
                .get()
                .leaderEpoch()
                .orElseThrow();
    }

    private static long offset(Admin admin, TopicPartition partition, OffsetSpec which) throws Exception {
        return admin.listOffsets(Map.of(partition, which))
                .partitionResult(partition)
                .get()
                .offset();
    }

    private static void set(Admin admin, ConfigResource owner, String name, String value) throws Exception {
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(owner, List.of(change))).all().get();
    }

    private static String setting(Admin admin, ConfigResource owner, String name) throws Exception {
        Config config = admin.describeConfigs(List.of(owner)).all().get().get(owner);
        return Objects.requireNonNull(config).get(name).value();
    }

    private static ConfigResource topic(String name) {
        return new ConfigResource(ConfigResource.Type.TOPIC, name);
    }

    private static List<String> with(List<String> words, String... more) {
        return Stream.concat(words.stream(), Stream.of(more)).toList();
    }
}
