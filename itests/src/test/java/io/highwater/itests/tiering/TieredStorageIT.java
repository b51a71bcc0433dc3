package io.highwater.itests.tiering;

import static io.highwater.itests.tiering.TieredCluster.TIERED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.itests.rig.Background;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.MixedCluster;
import io.highwater.itests.share.ShareGroups;
import io.highwater.storage.segment.BatchHeader;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.PartitionCondition;
import io.highwater.testkit.TestBroker;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients and operators see of tiered storage. */
@Tag("long")
@Tag("gate")
class TieredStorageIT {
    private static final long FIRST_MS = System.currentTimeMillis() - 3_600_000;
    private static final Map<String, String> SMALL_BATCHES = Map.of("batch.size", "700");
    private static final Map<String, String> NO_RESET = Map.of("auto.offset.reset", "none");

    @TempDir
    static Path shared;

    private static TieredCluster one;

    @BeforeAll
    static void start() {
        one = TieredCluster.start(shared, 1, Map.of());
    }

    @AfterAll
    static void stop() {
        one.close();
    }

    @Test
    void oldRecordsLeaveTheDiskAndAreStillReadAndFound() throws Exception {
        List<String> written = create(one, "read", 1, 500);
        one.awaitRemoteBelow("read", 500);

        assertThat(Clients.readValues(one.servers(), "read")).isEqualTo(written);
        assertThat(Clients.readAll(one.servers(), "read", Map.of("max.partition.fetch.bytes", "1")))
                .hasSize(500);
        assertThat(one.offset("read", OffsetSpec.earliest())).isZero();
        assertThat(one.offset("read", OffsetSpec.latestTiered())).isEqualTo(499);
        assertThat(one.offset("read", OffsetSpec.earliestPendingUpload())).isEqualTo(500);
        for (int offset : List.of(0, 1, 137, 499)) {
            assertThat(one.offset("read", OffsetSpec.forTimestamp(FIRST_MS + 10L * offset - 5)))
                    .isEqualTo(offset);
        }
        assertThat(one.offset("read", OffsetSpec.forTimestamp(FIRST_MS + 5_000)))
                .isEqualTo(-1);
    }

    /** The checksum does not cover it. */
    @ParameterizedTest
    @ValueSource(ints = {2, -2})
    void aRemoteBatchWithAWrongOffsetIsNotServed(int change) throws Exception {
        String topic = "wrong" + (change > 0 ? "up" : "down");
        // Tiered later, or the local retention could end the first segment after one batch.
        one.cluster().createTopic(topic, 1, 1, Map.of("internal.segment.bytes", "4096"));
        write(one, topic, 0, 100);
        one.set(topic, TIERED);
        one.awaitRemoteBelow(topic, 100);
        Path object = of(topic, one.objects()).stream()
                .filter(each -> each.toString().endsWith(".log"))
                .findFirst()
                .orElseThrow();
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(object));
        int second = BatchHeader.sizeInBytes(bytes, 0);
        long damagedOffset = bytes.getLong(second);
        Files.write(object, bytes.putLong(second, damagedOffset + change).array());

        TopicPartition partition = new TopicPartition(topic, 0);
        try (var consumer = Clients.consumer(one.servers(), Map.of("fetch.max.wait.ms", "10"))) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            MixedCluster.eventually().pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(50));
                return one.events()
                        .contains("is damaged behind byte " + second + ": a batch begins at offset "
                                + (damagedOffset + change));
            });
            consumer.poll(Duration.ZERO);
            assertThat(consumer.position(partition)).isEqualTo(damagedOffset);
        }
    }

    @Test
    void aShareGroupGetsRemoteRecords() throws Exception {
        create(one, "jobs", 1, 200);
        one.awaitRemoteBelow("jobs", 200);
        ShareGroups.configure(one.admin(), "workers", Map.of("share.auto.offset.reset", "earliest"));
        Set<Long> offsets = new HashSet<>();
        try (var consumer = ShareGroups.consumer(one.servers(), "workers", "jobs", Map.of())) {
            ShareGroups.consume(consumer, 200, record -> {
                offsets.add(record.offset());
                return AcknowledgeType.ACCEPT;
            });
        }
        assertThat(offsets).hasSize(200);
    }

    @Test
    void aShareGroupBeginsAtARemoteTimeAndItsDeadLettersHaveTheirValues() throws Exception {
        create(one, "tasks", 1, 200);
        one.cluster().createTopic("dlq.tasks", 1, 1, Map.of("errors.deadletterqueue.group.enable", "true"));
        one.awaitRemoteBelow("tasks", 200);
        Clients.writeNumbered(one.servers(), "tasks", 200, 201, Map.of());
        ShareGroups.configure(
                one.admin(),
                "picky",
                Map.of(
                        "share.auto.offset.reset",
                        "by_duration:P36500D",
                        "errors.deadletterqueue.topic.name",
                        "dlq.tasks",
                        "errors.deadletterqueue.copy.record.enable",
                        "true"));
        try (var consumer = ShareGroups.consumer(one.servers(), "picky", "tasks", Map.of())) {
            ShareGroups.consume(
                    consumer, 201, record -> record.offset() == 5 ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT);
        }

        String rejected = Clients.readValues(one.servers(), "tasks").get(5);
        MixedCluster.eventually()
                .untilAsserted(() -> assertThat(Clients.readValues(one.servers(), "dlq.tasks"))
                        .containsOnly(rejected));
    }

    @ParameterizedTest(name = "cleanup.policy={0}")
    @ValueSource(strings = {"delete", ""})
    void aTopicThatWasCompactedLeavesTheDiskAndIsReadAsBefore(String policy) throws Exception {
        String topic = "former-" + policy;
        one.cluster()
                .createTopic(topic, 1, 1, Map.of("internal.segment.bytes", "4096", "min.cleanable.dirty.ratio", "0"));
        Clients.write(
                one.servers(),
                IntStream.range(0, 50)
                        .mapToObj(i -> new ProducerRecord<>(topic, "key", i + "-".repeat(500)))
                        .toList(),
                Map.of("batch.size", "700", "enable.idempotence", "false"));
        one.set(topic, Map.of("cleanup.policy", "compact"));
        MixedCluster.eventually()
                .until(() -> Clients.readValues(one.servers(), topic).size() < 10);
        one.set(topic, Map.of("cleanup.policy", policy));
        List<String> before = Clients.readValues(one.servers(), topic);

        one.set(topic, TIERED);

        one.awaitRemoteBelow(topic, 50);

        assertThat(Clients.readValues(one.servers(), topic)).isEqualTo(before);
    }

    @Test
    void partitionsWhoseObjectsAreMissingHoldUpNoOther() throws Exception {
        one.cluster().createTopic("some", 20, 1, TIERED);
        List<TopicPartition> all = IntStream.range(0, 20)
                .mapToObj(index -> new TopicPartition("some", index))
                .toList();
        Clients.write(
                one.servers(),
                all.stream()
                        .map(each -> new ProducerRecord<>("some", each.partition(), "key", "value"))
                        .toList(),
                Map.of());
        Map<TopicPartition, OffsetSpec> localStarts =
                all.stream().collect(Collectors.toMap(each -> each, each -> OffsetSpec.earliestLocal()));
        MixedCluster.eventually()
                .untilAsserted(() -> assertThat(
                                one.admin().listOffsets(localStarts).all().get().values())
                        .allMatch(start -> start.offset() == 1));
        for (Path object : one.objects()) {
            if (object.toString().contains("some-") && !object.getParent().endsWith("19")) {
                Files.delete(object);
            }
        }

        try (var consumer = Clients.consumer(one.servers(), Map.of())) {
            consumer.assign(all);
            MixedCluster.eventually()
                    .pollInSameThread()
                    .until(() -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
        }
        one.admin().deleteTopics(List.of("some")).all().get(); // or they burden each later round
    }

    @Test
    void abortedRecordsAreSkippedWhereverTheirMarkerIs() throws Exception {
        one.cluster().createTopic("txn", 1, 1, TIERED);
        List<String> committed = new ArrayList<>();
        try (var producer = Clients.producer(one.servers(), Map.of("transactional.id", "txn", "batch.size", "700"))) {
            producer.initTransactions();
            for (int round = 0; round < 6; round++) {
                producer.beginTransaction();
                for (int i = 0; i < 100; i++) { // several segments
                    String value = round + "-" + i + "-".repeat(100);
                    var unused = producer.send(new ProducerRecord<>("txn", value));
                    if (round % 2 == 0) {
                        committed.add(value);
                    }
                }
                producer.flush();
                if (round % 2 == 0) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
            }
        }
        one.awaitRemoteBelow("txn", 590);

        assertThat(Clients.readCommittedValues(one.servers(), "txn")).isEqualTo(committed);
    }

    @Test
    void deleteRecordsAndRetentionRemoveRemoteSegments() throws Exception {
        List<String> written = create(one, "expiring", 1, 500);
        one.awaitRemoteBelow("expiring", 500);

        one.admin()
                .deleteRecords(Map.of(new TopicPartition("expiring", 0), RecordsToDelete.beforeOffset(211)))
                .all()
                .get();
        one.awaitObjects(objects -> assertThat(of("expiring", objects))
                .isNotEmpty()
                .noneMatch(object -> object.getFileName().toString().startsWith("0".repeat(20))));
        assertThat(Clients.readValues(one.servers(), "expiring")).isEqualTo(written.subList(211, 500));

        one.set("expiring", Map.of("retention.bytes", "10000"));
        MixedCluster.eventually().until(() -> one.offset("expiring", OffsetSpec.earliest()) > 350);
        assertThat(Clients.readValues(one.servers(), "expiring")).hasSizeBetween(70, 150);

        one.set("expiring", Map.of("retention.ms", "1000"));
        one.awaitObjects(objects -> assertThat(of("expiring", objects)).isEmpty());
        assertThat(one.offset("expiring", OffsetSpec.earliest())).isEqualTo(500);
        assertThat(one.offset("expiring", OffsetSpec.latestTiered())).isEqualTo(499);
    }

    @Test
    void switchingItOffGivesUpTheRemotePart() throws Exception {
        create(one, "off", 1, 200);
        one.awaitRemoteBelow("off", 200);
        one.set("off", Map.of("remote.log.copy.disable", "true", "local.retention.bytes", "-2"));
        List<String> local = write(one, "off", 200, 300);
        assertThat(Clients.readValues(one.servers(), "off")).hasSize(300);

        one.takeStoreAway();
        one.set("off", Map.of("remote.storage.enable", "false", "remote.log.delete.on.disable", "true"));
        one.set("off", Map.of("remote.log.delete.on.disable", "false"));
        one.bringStoreBack();

        one.awaitObjects(objects -> assertThat(of("off", objects)).isEmpty());
        assertThat(Clients.readValues(one.servers(), "off")).isEqualTo(local);
    }

    @Test
    void itIsNotSwitchedOffWithoutConsentToTheDeletionEvenIfItsValueHasASpace() {
        one.cluster().createTopic("spaced", 1, 1, Map.of("remote.storage.enable", "true "));

        assertThatThrownBy(() -> one.set("spaced", Map.of("remote.storage.enable", "false")))
                .hasMessageContaining("remote.log.delete.on.disable");
    }

    /** KAFKA-15351 and KAFKA-16452. */
    @Test
    void aRestartKeepsTheRemotePartEvenWithoutCheckpointsAndEpochs(@TempDir Path directory) throws Exception {
        try (TieredCluster tiered = TieredCluster.start(directory, 1, Map.of())) {
            TestBroker broker = tiered.cluster().broker(1);
            List<String> written = new ArrayList<>(create(tiered, "t", 1, 200));
            tiered.awaitRemoteBelow("t", 200);
            broker.kill();
            broker.start();
            written.addAll(write(tiered, "t", 200, 400));
            tiered.awaitRemoteBelow("t", 400);
            broker.stop();
            try (Stream<Path> files = Files.walk(broker.directory())) {
                for (Path file : files.filter(each -> each.endsWith("t-0/leader-epoch-checkpoint")
                                || each.endsWith("log-start-offset-checkpoint")
                                || each.endsWith("replication-offset-checkpoint"))
                        .toList()) {
                    Files.delete(file);
                }
            }
            broker.start();
            written.addAll(write(tiered, "t", 400, 410));

            assertThat(values(Clients.readAll(tiered.servers(), "t", NO_RESET))).isEqualTo(written);
        }
    }

    /** Also KAFKA-19952. */
    @Test
    void anOutageOfTheStoreLosesNothingAndStopsNeitherWritesNorRetention(@TempDir Path directory) throws Exception {
        try (TieredCluster tiered = TieredCluster.start(directory, 1, Map.of())) {
            List<String> written = new ArrayList<>(create(tiered, "t", 1, 200));
            create(tiered, "deleted", 1, 200);
            tiered.awaitRemoteBelow("t", 200);
            tiered.awaitRemoteBelow("deleted", 200);
            tiered.takeStoreAway();
            tiered.admin().deleteTopics(List.of("deleted")).all().get();
            written.addAll(write(tiered, "t", 200, 400));
            tiered.awaitEvent("Cannot copy a segment to the remote store");

            create(tiered, "limited", 1, 500);
            tiered.set("limited", Map.of("retention.bytes", "10000"));
            MixedCluster.eventually().until(() -> tiered.offset("limited", OffsetSpec.earliest()) > 350);
            assertThat(tiered.offset("t", OffsetSpec.earliestLocal())).isEqualTo(200);

            Background<List<ConsumerRecord<String, String>>> reader =
                    new Background<>(() -> Clients.readAll(tiered.servers(), "t", NO_RESET));
            tiered.awaitEvent("Cannot read from the remote store");
            tiered.bringStoreBack();

            assertThat(values(reader.result())).isEqualTo(written);
            tiered.awaitRemoteBelow("t", 400);
            tiered.awaitObjects(objects -> assertThat(of("deleted", objects)).isEmpty());
        }
    }

    @Test
    void aDamagedSegmentIsNotCopied(@TempDir Path directory) throws Exception {
        try (TieredCluster tiered = TieredCluster.start(directory, 1, Map.of())) {
            tiered.cluster().createTopic("t", 1, 1, Map.of("internal.segment.bytes", "4096"));
            write(tiered, "t", 0, 200);
            tiered.cluster().broker(1).damage("t", 0, 100);
            tiered.set("t", TIERED);

            tiered.awaitEvent("it waits for the repair of damaged records");
            assertThat(tiered.offset("t", OffsetSpec.latestTiered())).isBetween(1L, 99L);
        }
    }

    /** Also KAFKA-16105. */
    @Test
    void aNewReplicaBeginsBehindTheRemotePartAndKnowsItsProducers(@TempDir Path directory) throws Exception {
        try (TieredCluster tiered = TieredCluster.start(directory, 3, Map.of())) {
            TopicPartition partition = new TopicPartition("t", 0);
            tiered.cluster().createTopic("t", List.of(List.of(1)), TIERED);
            List<String> written = new ArrayList<>(write(tiered, "t", 0, 300));
            tiered.awaitRemoteBelow("t", 300);

            tiered.admin()
                    .alterPartitionReassignments(
                            Map.of(partition, Optional.of(new NewPartitionReassignment(List.of(2, 3)))))
                    .all()
                    .get();
            tiered.cluster().await("t", 0, PartitionCondition.inSyncReplicas(2, 3));

            assertThat(tiered.admin()
                            .describeProducers(List.of(partition))
                            .partitionResult(partition)
                            .get()
                            .activeProducers())
                    .singleElement()
                    .satisfies(producer -> assertThat(producer.lastSequence()).isEqualTo(299));
            tiered.cluster().leaderOf("t", 0).kill();
            written.addAll(write(tiered, "t", 300, 400));
            assertThat(values(Clients.readAll(tiered.servers(), "t", NO_RESET))).isEqualTo(written);
        }
    }

    /** A leader that has written nothing has an epoch that the next one does not know. */
    @Test
    void aReplicaWithOnlyRemoteRecordsKeepsItsOffsetsAfterItHasLed(@TempDir Path directory) throws Exception {
        try (TieredCluster tiered = TieredCluster.start(directory, 3, Map.of())) {
            HighwaterTestCluster cluster = tiered.cluster();
            cluster.createTopic("t", List.of(List.of(1, 2, 3)), TIERED);
            List<String> written = new ArrayList<>(write(tiered, "t", 0, 100));
            cluster.broker(1).stop();
            cluster.await("t", 0, PartitionCondition.leader(2));
            cluster.broker(1).start();
            cluster.await("t", 0, PartitionCondition.inSyncReplicas(1, 2, 3));
            tiered.awaitRemoteBelow("t", 100);
            tiered.takeStoreAway();

            tiered.admin()
                    .electLeaders(ElectionType.PREFERRED, Set.of(new TopicPartition("t", 0)))
                    .all()
                    .get();
            cluster.await("t", 0, PartitionCondition.leader(1));
            written.addAll(write(tiered, "t", 100, 101));

            cluster.await("t", 0, PartitionCondition.logEndOffset(2, 101));
            tiered.bringStoreBack();
            assertThat(values(Clients.readAll(tiered.servers(), "t", NO_RESET))).isEqualTo(written);
        }
    }

    private static List<String> create(TieredCluster tiered, String topic, int replicas, int records) {
        tiered.cluster().createTopic(topic, 1, replicas, TIERED);
        return write(tiered, topic, 0, records);
    }

    private static List<String> write(TieredCluster tiered, String topic, int from, int to) {
        List<ProducerRecord<String, String>> records = IntStream.range(from, to)
                .mapToObj(i ->
                        new ProducerRecord<String, String>(topic, 0, FIRST_MS + 10L * i, null, i + "-".repeat(100)))
                .toList();
        Clients.write(tiered.servers(), records, SMALL_BATCHES);
        return records.stream().map(ProducerRecord::value).toList();
    }

    private static List<String> values(List<ConsumerRecord<String, String>> records) {
        return records.stream().map(ConsumerRecord::value).toList();
    }

    private static List<Path> of(String topic, List<Path> objects) {
        return objects.stream()
                .filter(object ->
                        object.getParent().getParent().getFileName().toString().startsWith(topic + "-"))
                .toList();
    }
}
