package io.highwater.itests.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;

/** A partition with three replicas and a stream of writes, whose brokers a test kills. For one thread. */
final class LoadedPartition implements AutoCloseable {
    static final TopicPartition PARTITION = new TopicPartition("first-acks", 0);

    /** An interval of writes that leaves a small machine enough time to start a broker. */
    static final Duration SELDOM = Duration.ofMillis(25);

    private static final Duration WHILE = Duration.ofMillis(500);

    final AckStream acks;

    private final SoakCluster cluster;
    private final Admin admin;
    private final Duration writeInterval;

    LoadedPartition(SoakCluster cluster, Duration writeInterval) throws Exception {
        this.cluster = cluster;
        this.admin = cluster.admin();
        this.writeInterval = writeInterval;
        Conditions.await("all brokers serve")
                .ignoreExceptions()
                .until(() -> admin.describeCluster().nodes().get().size()
                        == cluster.nodes().size());
        admin.createTopics(List.of(new NewTopic(PARTITION.topic(), Map.of(0, List.of(1, 2, 3)))
                        .configs(Map.of("min.insync.replicas", "2"))))
                .all()
                .get();
        acks = new AckStream(cluster.servers(), PARTITION.topic(), writeInterval);
    }

    int controller() throws Exception {
        return admin.describeMetadataQuorum().quorumInfo().get().leaderId();
    }

    /** One of the two voters that are not the active controller, in turn. */
    int otherVoter(int turn) throws Exception {
        return (controller() + turn % 2) % SoakCluster.SIZE + 1;
    }

    /** Moves the partition to this leader and these followers; voters fill up. Returns the replicas, once writes flow. */
    List<Integer> moveTo(Integer... first) throws Exception {
        List<Integer> replicas = Stream.concat(Stream.of(first), Stream.of(1, 2, 3))
                .distinct()
                .limit(SoakCluster.SIZE)
                .toList();
        admin.alterPartitionReassignments(Map.of(PARTITION, Optional.of(new NewPartitionReassignment(replicas))))
                .all()
                .get();
        awaitIsr(replicas);
        Conditions.awaitPreferredLeader(admin, PARTITION, replicas.get(0));
        awaitWrites();
        return replicas;
    }

    /** Kills a replica while the given broker leads, and returns when writes go on without it. */
    void kill(int victim, int leader) throws Exception {
        List<Integer> replicas = moveTo(leader, victim);

        cluster.node(victim).kill();

        awaitIsr(replicas.stream().filter(id -> id != victim).toList());
        acks.awaitOtherLeader(victim);
        awaitWrites();
    }

    void revive(int id) {
        cluster.node(id).start();
        Conditions.awaitFullIsr(admin, PARTITION.topic());
    }

    void awaitWrites() {
        acks.awaitMore(WHILE.dividedBy(writeInterval));
    }

    @Override
    public void close() {
        acks.close();
    }

    private void awaitIsr(List<Integer> ids) {
        await().ignoreExceptions()
                .untilAsserted(() -> assertThat(Conditions.describe(admin, PARTITION.topic())
                                .partitions()
                                .get(0)
                                .isr())
                        .extracting(Node::id)
                        .hasSameElementsAs(ids));
    }
}
