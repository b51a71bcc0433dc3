package io.highwater.itests.damage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.broker.inspection.DamagedRange;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.MixedCluster;
import io.highwater.storage.dir.AsideFiles;
import io.highwater.testkit.DamagedBatch;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.PartitionCondition;
import io.highwater.testkit.TestBroker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Damage that no single replica can repair. Each test has its own topic, with one record in each batch. */
@Tag("long")
@Tag("gate")
class RepairIT {
    private static final int RECORDS = 20;
    private static final Pattern COMMAND = Pattern.compile("--add-config '(\\S+)=\\[(\\S+)]'");

    private static HighwaterTestCluster cluster;

    @BeforeAll
    static void start() {
        cluster = HighwaterTestCluster.builder()
                .brokers(3)
                .config("highwater.scrub.interval.ms", "100")
                .config("offsets.topic.replication.factor", "1")
                .config("offsets.topic.num.partitions", "1")
                .start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    @Tag("portable")
    void replicasThatAreAllDamagedRepairEachOther() throws Exception {
        List<String> written = write("all", List.of(1, 2, 3));
        byte[] whole = Files.readAllBytes(segment(1, "all"));

        damage(1, "all", 2, 12);
        damage(2, "all", 0, 7);
        damage(3, "all", 7, RECORDS);

        for (int id : List.of(1, 2, 3)) {
            eventually().untilAsserted(() -> assertThat(segment(id, "all")).hasBinaryContent(whole));
        }
        assertThat(Clients.readValues(cluster.bootstrapServers(), "all")).isEqualTo(written);
    }

    @Test
    void onlyWhatNoReplicaHasIsNamedAndGivenUp() throws Exception {
        List<String> written = new ArrayList<>(write("lost", List.of(1, 2)));
        cluster.broker(2).stop();
        damage(2, "lost", 8, 15);
        damage(1, "lost", 3, 10);
        byte[] damaged = Files.readAllBytes(segment(1, "lost"));
        assertThat(awaitEvent("lost", "Waits for a good copy")).contains("offsets [3-9]", "broker 2 does not answer");
        cluster.broker(2).start();

        String report = awaitEvent("lost", "No replica has a good copy of offsets [8-9]");
        assertThat(segment(1, "lost")).hasBinaryContent(damaged);
        accept(report);

        written.subList(8, 10).clear();
        assertThat(Clients.readValues(cluster.bootstrapServers(), "lost")).isEqualTo(written);
        eventually().untilAsserted(() -> assertThat(segment(1, "lost")).hasSameBinaryContentAs(segment(2, "lost")));
    }

    /** The batch lies behind more offsets than are asked for one by one. */
    @Test
    void anAcceptedLossSparesOneBatchAmidTheDamageOfAnotherReplica() throws Exception {
        cluster.createTopic("amid", List.of(List.of(1, 2)), Map.of());
        try (var producer =
                Clients.producer(cluster.bootstrapServers(), Map.of("linger.ms", "60000", "batch.size", "100000"))) {
            for (int batch = 0; batch < 40; batch++) {
                for (int i = 0; i < 1_000; i++) {
                    var unused = producer.send(new ProducerRecord<>("amid", Integer.toString(batch)));
                }
                producer.flush();
            }
        }
        cluster.broker(2).stop();
        damage(2, "amid", 1, 25);
        damage(2, "amid", 26, 39);
        damage(1, "amid", 1, 39);
        awaitEvent("amid", "Waits for a good copy");
        cluster.broker(2).start();
        awaitEvent("amid", "No replica has a good copy of offsets [1000-24999, 26000-38999]");

        accept(awaitEvent("amid", "No replica has a good copy of offsets [1000-38999]"));

        assertThat(awaitEvent("amid", "from brokers [2]")).contains("Repaired segment");
        assertThat(Clients.readValues(cluster.bootstrapServers(), "amid"))
                .hasSize(3_000)
                .containsOnly("0", "25", "39");
    }

    @Test
    @Tag("portable")
    void anOnlyReplicaStartsBehindItsDeletedOldestSegment() throws Exception {
        cluster.createTopic("oldest", List.of(List.of(3)), Map.of("segment.bytes", "1048576"));
        Clients.write(
                cluster.bootstrapServers(),
                Collections.nCopies(3, new ProducerRecord<>("oldest", "x".repeat(600_000))),
                Map.of());
        cluster.broker(3).stop();
        Files.delete(cluster.broker(3).directory().resolve("oldest-0/" + "0".repeat(20) + ".log"));

        cluster.broker(3).start();

        var unused = awaitEvent("oldest", "The log now starts at offset 1");
        assertThat(Clients.readValues(cluster.bootstrapServers(), "oldest").size())
                .isEqualTo(2);
    }

    @Test
    @Tag("portable")
    void abortedRecordsStayHiddenWhenTheirMarkerIsGivenUpAndTheBytesAreKept() throws Exception {
        cluster.createTopic("aborted", List.of(List.of(3)), Map.of());
        try (var producer = Clients.producer(cluster.bootstrapServers(), Map.of("transactional.id", "writer"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("aborted", "hidden")).get();
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("aborted", "seen")).get();
            producer.commitTransaction();
        }
        eventually()
                .until(
                        () -> Clients.readCommittedValues(cluster.bootstrapServers(), "aborted"),
                        List.of("seen")::equals);
        damage(3, "aborted", 1, 2);
        byte[] damaged = Files.readAllBytes(segment(3, "aborted"));

        accept(awaitEvent("aborted", "No replica has a good copy of offsets [1-1]"));

        assertThat(Clients.readCommittedValues(cluster.bootstrapServers(), "aborted"))
                .containsExactly("seen");
        try (Stream<Path> kept = Files.walk(cluster.broker(3).directory().resolve(AsideFiles.DIRECTORY_NAME))) {
            assertThat(kept).anySatisfy(file -> assertThat(file).isRegularFile().hasBinaryContent(damaged));
        }
    }

    @Test
    void aCoordinatorLoadsOnceTheLossIsAccepted() throws Exception {
        TopicPartition consumed = new TopicPartition("consumed", 0);
        cluster.createTopic("consumed", 1);
        for (String group : List.of("first", "second")) {
            Clients.admin(cluster)
                    .alterConsumerGroupOffsets(group, Map.of(consumed, new OffsetAndMetadata(7)))
                    .all()
                    .get();
        }
        TestBroker coordinator = cluster.leaderOf("__consumer_offsets", 0);
        coordinator.stop();
        damage(coordinator.id(), "__consumer_offsets", 0, 1);
        coordinator.start();

        accept(awaitEvent("__consumer_offsets", "No replica has a good copy"));

        assertThat(Clients.admin(cluster)
                        .listConsumerGroupOffsets("second")
                        .partitionsToOffsetAndMetadata()
                        .get())
                .containsEntry(consumed, new OffsetAndMetadata(7));
    }

    @Test
    void aTransactionDoesNotStayOpenBecauseARecoveryHasSkippedItsMarker() throws Exception {
        cluster.createTopic("skipped", List.of(List.of(3, 1, 2)), Map.of());
        try (var producer = Clients.producer(cluster.bootstrapServers(), Map.of("transactional.id", "once"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("skipped", "first")).get();
            producer.commitTransaction();
        }
        cluster.await("skipped", 0, PartitionCondition.highWatermark(2));
        Clients.writeNumbered(cluster.bootstrapServers(), "skipped", 0, 1, Map.of());
        byte[] whole = Files.readAllBytes(segment(3, "skipped"));
        cluster.broker(3).restart(); // flushes the log
        cluster.broker(3).kill();
        damage(3, "skipped", 1, 2);

        cluster.broker(3).start();

        eventually().untilAsserted(() -> assertThat(segment(3, "skipped")).hasBinaryContent(whole));
        eventually().until(() -> {
            Clients.admin(cluster)
                    .electLeaders(ElectionType.PREFERRED, Set.of(new TopicPartition("skipped", 0)))
                    .partitions()
                    .get();
            return cluster.leaderOf("skipped", 0).id() == 3;
        });
        assertThat(Clients.readCommittedValues(cluster.bootstrapServers(), "skipped"))
                .containsExactly("first", "skipped-0");
    }

    @Test
    @Tag("portable")
    void aBatchThatTheTestKitDamagesIsRepairedAndRead() throws Exception {
        List<String> written = write("kit", List.of(1, 2, 3));

        DamagedBatch batch = cluster.leaderOf("kit", 0).damage("kit", 0, 5);
        eventually().until(batch::isRepaired); // before it is found, a consumer may get the bad checksum

        assertThat(Clients.readValues(cluster.bootstrapServers(), "kit")).isEqualTo(written);
        assertThat(awaitEvent("kit", "Repaired segment")).contains("[5-5]");
    }

    @Test
    @Tag("portable")
    void aReplicaShowsItsDamagedRange() throws Exception {
        write("shown", List.of(1));

        DamagedBatch batch = cluster.broker(1).damage("shown", 0, 5);

        eventually()
                .until(
                        () -> Objects.requireNonNull(cluster.state("shown", 0).replica(1))
                                .damaged(),
                        List.of(new DamagedRange(5, 6))::equals);
        assertThat(batch.isRepaired()).isFalse();
        assertThatThrownBy(() -> cluster.broker(1).damage("shown", 0, RECORDS))
                .hasMessageContaining("no valid batch has offset 20");
    }

    @Test
    @Tag("portable")
    void aMistypedLossIsRefused() {
        assertThatThrownBy(() -> accept("--add-config 'highwater.accepted.losses=[orders-0:5]'"))
                .hasMessageContaining("orders-0:5")
                .hasMessageContaining("TOPIC-PARTITION:FIRST-LAST:TOPIC_ID");
    }

    @Test
    @Tag("portable")
    void anAcceptedLossOfOtherOffsetsIsNamed() throws Exception {
        write("unfit", List.of(2));
        damage(2, "unfit", 4, 5);
        String report = awaitEvent("unfit", "No replica has a good copy of offsets [4-4]");

        accept(report.replace("unfit-0:4-4:", "unfit-0:3-3:"));

        assertThat(awaitEvent("unfit", "do not cover them"))
                .contains("accepted losses [unfit-0:3-3:", "=[unfit-0:4-4:");
        accept(report);
        assertThat(awaitEvent("unfit", "Repaired segment")).contains("[4-4]");
    }

    private static List<String> write(String topic, List<Integer> replicas) throws Exception {
        cluster.createTopic(topic, List.of(replicas), Map.of());
        List<String> values =
                IntStream.range(0, RECORDS).mapToObj(Integer::toString).toList();
        try (var producer = Clients.producer(cluster.bootstrapServers(), Map.of())) {
            for (String value : values) {
                producer.send(new ProducerRecord<>(topic, value)).get();
            }
        }
        return values;
    }

    /** Flips the last byte of the batches from {@code first} to {@code end} (exclusive), in one write. */
    private static void damage(int brokerId, String topic, int first, int end) throws IOException {
        byte[] bytes = Files.readAllBytes(segment(brokerId, topic));
        for (int batch = 0, at = 0; batch < end; batch++) {
            at += 12 + ByteBuffer.wrap(bytes).getInt(at + 8);
            if (batch >= first) {
                bytes[at - 1] ^= 1;
            }
        }
        Files.write(segment(brokerId, topic), bytes, StandardOpenOption.WRITE);
    }

    private static String awaitEvent(String topic, String text) {
        return eventually()
                .until(
                        () -> cluster.lastEvents().stream()
                                .filter(event -> event.contains(topic + "-0") && event.contains(text))
                                .findAny(),
                        Optional::isPresent)
                .orElseThrow();
    }

    /** Does what the command in the report does. */
    private static void accept(String report) throws Exception {
        Matcher command = COMMAND.matcher(report);
        assertThat(command.find()).as(report).isTrue();
        Clients.admin(cluster)
                .incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.BROKER, ""),
                        List.of(new AlterConfigOp(
                                new ConfigEntry(command.group(1), command.group(2)), AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    private static Path segment(int brokerId, String topic) {
        return cluster.broker(brokerId).directory().resolve(topic + "-0").resolve("0".repeat(20) + ".log");
    }

    private static ConditionFactory eventually() {
        return MixedCluster.eventually().atMost(Duration.ofMinutes(1)).ignoreExceptions();
    }
}
