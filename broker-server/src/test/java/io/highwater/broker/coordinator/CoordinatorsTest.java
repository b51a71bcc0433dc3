package io.highwater.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.RoleListener;
import io.highwater.broker.replicas.TestNode;
import io.highwater.controlplane.TopicView;
import io.highwater.coordination.group.GroupCoordination;
import io.highwater.coordination.group.GroupRequestContext;
import io.highwater.coordination.group.ShareGroupServices;
import io.highwater.coordination.runtime.StateTopic;
import io.vertx.core.Future;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What coordinators learn of elections: real partitions, and the group coordinator over them. */
class CoordinatorsTest {
    private static final String OFFSETS = Topic.GROUP_METADATA_TOPIC_NAME;
    private static final int PARTITIONS = 3;

    @TempDir
    private Path directory;

    private final Coordinators coordinators = new Coordinators();
    private TestNode node;
    private GroupCoordination groups;

    @BeforeEach
    void start() throws Exception {
        node = new TestNode(directory);
        groups = new GroupCoordination(
                TestNode.ID,
                Map.of("offsets.topic.num.partitions", Integer.toString(PARTITIONS)),
                new LocalStateTopic(
                        node.partitions,
                        OFFSETS,
                        (id, producerId, epoch, partitions, adds) -> Future.succeededFuture(Map.of())),
                (member, described) -> true,
                ShareGroupServices.NONE);
        coordinators.add(groups);
        node.listener = coordinators;
        assertThat(ask(0)).isEqualTo(Errors.NOT_COORDINATOR);
    }

    @AfterEach
    void close() throws IOException {
        groups.close();
        node.close();
    }

    @Test
    void noGroupIsServedUntilAllRolesOfAnImageAreGiven() {
        List<Errors> before = new CopyOnWriteArrayList<>();
        node.listener = new RoleListener() {
            @Override
            public void onRoleChanged(Partition partition) {
                coordinators.onRoleChanged(partition);
                before.add(ask(partition.topicPartition().partition()));
            }

            @Override
            public void onRolesGiven() {
                coordinators.onRolesGiven();
            }
        };

        node.create(OFFSETS, PARTITIONS);

        assertThat(before).hasSize(PARTITIONS).containsOnly(Errors.NOT_COORDINATOR);
        assertThat(List.of(ask(0), ask(1), ask(2))).containsOnly(Errors.NONE);
    }

    @Test
    void aBrokerThatLosesAPartitionCoordinatesItNoMore() {
        TopicView topic = node.create(OFFSETS, PARTITIONS);
        assertThat(ask(0)).isEqualTo(Errors.NONE);

        node.change(TestNode.view(OFFSETS, topic.id(), 0, 1, 1, 2, List.of(TestNode.ID, 2), Uuid.ZERO_UUID));

        assertThat(ask(0)).isEqualTo(Errors.NOT_COORDINATOR);
        assertThat(ask(1)).isEqualTo(Errors.NONE);
    }

    @Test
    void aReplicaThatStepsDownWithinItsEpochCoordinatesNoMore() {
        node.create(OFFSETS, PARTITIONS);
        assertThat(ask(0)).isEqualTo(Errors.NONE);
        Partition partition = node.partitions.lookup(OFFSETS, 0).partition();

        partition.follow(-1, partition.role().leaderEpoch(), 1);

        assertThat(ask(0)).isEqualTo(Errors.NOT_COORDINATOR);
    }

    @Test
    void aLeadershipThatIsLostAtOnceIsNeverTakenUp() {
        node.listener = partition -> coordinators.onRoleChanged(partition); // and not yet that all roles are given
        TopicView topic = node.create(OFFSETS, PARTITIONS);
        node.change(TestNode.view(OFFSETS, topic.id(), 0, 1, 1, 2, List.of(TestNode.ID, 2), Uuid.ZERO_UUID));

        coordinators.onRolesGiven();

        assertThat(ask(0)).isEqualTo(Errors.NOT_COORDINATOR);
        assertThat(ask(1)).isEqualTo(Errors.NONE);
    }

    @Test
    void aFailedDiskEndsTheLeadershipsOfAllItsPartitions() {
        node.create("orders", 1);
        node.create(OFFSETS, PARTITIONS);
        assertThat(ask(0)).isEqualTo(Errors.NONE);

        node.failDisk(new TopicPartition("orders", 0));

        await().until(() -> ask(0) == Errors.NOT_COORDINATOR);
    }

    private Errors ask(int partition) {
        String group = String.valueOf((char) ('0' + partition)); // its hash is 48 and more, and 48 is a multiple of 3
        assertThat(StateTopic.partitionFor(group, PARTITIONS)).isEqualTo(partition);
        GroupRequestContext caller = new GroupRequestContext(
                ApiKeys.OFFSET_FETCH,
                (short) 9,
                "client",
                InetAddress.getLoopbackAddress(),
                KafkaPrincipal.ANONYMOUS,
                "PLAINTEXT",
                SecurityProtocol.PLAINTEXT,
                0);
        return Errors.forCode(groups.fetchOffsets(caller, new OffsetFetchRequestGroup().setGroupId(group), false)
                .orTimeout(20, TimeUnit.SECONDS)
                .join()
                .errorCode());
    }
}
