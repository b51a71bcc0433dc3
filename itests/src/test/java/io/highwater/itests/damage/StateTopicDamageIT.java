package io.highwater.itests.damage;

import static io.highwater.itests.rig.InJvmQuorum.VOTERS;
import static io.highwater.itests.rig.InJvmQuorum.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.InJvmQuorum;
import io.highwater.itests.share.ShareGroups;
import io.highwater.itests.tiering.TieredCluster;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One bit of each state topic is flipped on the node that coordinates, while it is stopped and while it runs. */
@Tag("long")
class StateTopicDamageIT {
    private static final List<TopicPartition> STATE = Stream.of(
                    "__consumer_offsets", "__transaction_state", "__share_group_state", "__remote_log_metadata")
            .map(topic -> new TopicPartition(topic, 0))
            .toList();
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final int RECORDS = 12;
    private static final int COORDINATOR = 1;

    /** Within the first record of a log. */
    private static final int POSITION = 70;

    @TempDir
    Path directory;

    private final Map<TopicPartition, byte[]> good = new HashMap<>();

    @Test
    void eachIsRepairedAndItsStateStays() throws Exception {
        try (InJvmQuorum cluster = new InJvmQuorum(
                directory,
                false,
                "highwater.scrub.interval.ms=-1",
                "highwater.tiered.store=file:" + directory.resolve("store"),
                "remote.log.manager.task.interval.ms=100",
                "log.initial.task.delay.ms=0",
                "log.retention.check.interval.ms=100",
                "log.cleaner.min.compaction.lag.ms=3600000",
                "replica.fetch.backoff.ms=100",
                "offsets.topic.num.partitions=1",
                "transaction.state.log.num.partitions=1",
                "share.coordinator.state.topic.num.partitions=1",
                "rlmm.config.remote.log.metadata.topic.num.partitions=1")) {
            long producerId = createState(cluster);
            for (TopicPartition partition : STATE) {
                cluster.admin()
                        .alterPartitionReassignments(
                                Map.of(partition, Optional.of(new NewPartitionReassignment(VOTERS))))
                        .all()
                        .get();
            }
            makeCoordinator(cluster);

            cluster.inJvm(COORDINATOR).stop();
            flipEach(cluster);
            cluster.inJvm(COORDINATOR).start();
            cluster.inJvm(COORDINATOR).awaitServing();
            awaitInSync(cluster);
            elect(cluster); // nothing but the loads of the coordinators finds the damage
            awaitRepaired(cluster);
            makeCoordinator(cluster);
            assertState(cluster, producerId);

            flipEach(cluster);
            cluster.admin()
                    .incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.BROKER, ""),
                            List.of(new AlterConfigOp(
                                    new ConfigEntry("highwater.scrub.interval.ms", "500"), AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            awaitRepaired(cluster);
            makeCoordinator(cluster);
            assertState(cluster, producerId);
        }
    }

    /** Returns the id of the transactional producer. */
    private static long createState(InJvmQuorum cluster) throws Exception {
        Admin admin = cluster.admin();
        admin.createTopics(List.of(new NewTopic(ORDERS.topic(), Map.of(0, VOTERS)).configs(TieredCluster.TIERED)))
                .all()
                .get();
        try (var producer = Clients.producer(cluster.servers(), Map.of("transactional.id", "payments"))) {
            producer.initTransactions();
            producer.beginTransaction();
            for (int i = 0; i < RECORDS; i++) {
                producer.send(new ProducerRecord<>(ORDERS.topic(), "x".repeat(1_500)))
                        .get();
            }
            producer.commitTransaction();
        }
        admin.alterConsumerGroupOffsets("readers", Map.of(ORDERS, new OffsetAndMetadata(7)))
                .all()
                .get();
        eventually()
                .untilAsserted(() -> admin.alterShareGroupOffsets("workers", Map.of(ORDERS, 5L))
                        .all()
                        .get());
        eventually()
                .until(() -> admin.listOffsets(Map.of(ORDERS, OffsetSpec.earliestLocal()))
                                .partitionResult(ORDERS)
                                .get()
                                .offset()
                        > 0);
        return admin.describeTransactions(List.of("payments"))
                .description("payments")
                .get()
                .producerId();
    }

    private static void assertState(InJvmQuorum cluster, long producerId) throws Exception {
        Admin admin = cluster.admin();
        assertThat(admin.listConsumerGroupOffsets("readers")
                        .partitionsToOffsetAndMetadata()
                        .get())
                .extractingByKey(ORDERS)
                .returns(7L, OffsetAndMetadata::offset);
        assertThat(admin.describeTransactions(List.of("payments"))
                        .description("payments")
                        .get())
                .returns(producerId, TransactionDescription::producerId)
                .returns(TransactionState.COMPLETE_COMMIT, TransactionDescription::state);
        eventually()
                .untilAsserted(() -> assertThat(ShareGroups.offsets(admin, "workers"))
                        .extractingByKey(ORDERS)
                        .returns(5L, SharePartitionOffsetInfo::startOffset));
        assertThat(Clients.readCommittedValues(cluster.servers(), ORDERS.topic()))
                .hasSize(RECORDS);
    }

    private void flipEach(InJvmQuorum cluster) throws IOException {
        for (TopicPartition partition : STATE) {
            good.put(partition, head(cluster, partition));
            try (RandomAccessFile file =
                    new RandomAccessFile(firstSegment(cluster, partition).toFile(), "rw")) {
                file.seek(POSITION);
                file.write(head(cluster, partition)[POSITION] ^ 1);
            }
        }
    }

    private void awaitRepaired(InJvmQuorum cluster) {
        eventually().untilAsserted(() -> {
            List<TopicPartition> damaged = new ArrayList<>();
            for (TopicPartition partition : STATE) {
                if (!Arrays.equals(head(cluster, partition), good.get(partition))) {
                    damaged.add(partition);
                }
            }
            assertThat(damaged)
                    .as(
                            "still damaged; the log:%n%s",
                            cluster.inJvm(COORDINATOR).log())
                    .isEmpty();
        });
    }

    private static void makeCoordinator(InJvmQuorum cluster) {
        awaitInSync(cluster);
        eventually().until(() -> {
            elect(cluster);
            return partitions(cluster).allMatch(partition -> partition.leader().id() == COORDINATOR);
        });
    }

    private static void elect(InJvmQuorum cluster) throws Exception {
        Set<TopicPartition> all = new HashSet<>(STATE);
        all.add(ORDERS);
        cluster.admin().electLeaders(ElectionType.PREFERRED, all).partitions().get();
    }

    private static void awaitInSync(InJvmQuorum cluster) {
        eventually()
                .until(() -> partitions(cluster)
                        .allMatch(partition -> partition.isr().size() == VOTERS.size()));
    }

    private static Stream<TopicPartitionInfo> partitions(InJvmQuorum cluster) {
        return Stream.concat(STATE.stream(), Stream.of(ORDERS))
                .map(partition ->
                        Clients.described(cluster.admin(), partition.topic()).get(0));
    }

    private static byte[] head(InJvmQuorum cluster, TopicPartition partition) throws IOException {
        return Arrays.copyOf(Files.readAllBytes(firstSegment(cluster, partition)), POSITION + 1);
    }

    private static Path firstSegment(InJvmQuorum cluster, TopicPartition partition) {
        return cluster.data(COORDINATOR).resolve(partition.toString()).resolve("0".repeat(20) + ".log");
    }
}
