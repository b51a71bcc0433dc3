package io.highwater.controlplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Three combined nodes in this JVM, with a majority vote among them. */
@Tag("long")
class QuorumTest {
    private static final int NODES = 3;
    private static final String SHORT_SESSIONS = "short-sessions";

    @TempDir
    Path directory;

    private final List<TestNode> nodes = new ArrayList<>();
    private final String clusterId = Uuid.randomUuid().toString();
    private Map<String, String> properties = Map.of();

    @BeforeEach
    void start(TestInfo test) {
        List<SocketListener> listeners =
                IntStream.range(0, NODES).mapToObj(i -> new SocketListener(0)).toList();
        properties = Map.of(
                "controller.quorum.voters",
                IntStream.range(0, NODES)
                        .mapToObj(
                                i -> (i + 1) + "@localhost:" + listeners.get(i).port())
                        .collect(Collectors.joining(",")),
                "broker.session.timeout.ms",
                test.getTags().contains(SHORT_SESSIONS) ? "5000" : "120000",
                // Nobody may have to wait for these two: the end of a controller is noticed.
                "controller.quorum.fetch.timeout.ms",
                "60000",
                "controller.quorum.election.backoff.max.ms",
                "60000");
        for (int i = 0; i < NODES; i++) {
            nodes.add(node(i + 1, listeners.get(i)));
        }
        nodes.forEach(TestNode::start);
        nodes.forEach(node -> node.controlPlane.lifecycle().register(-1));
        nodes.forEach(node -> TestNode.await(node.controlPlane.lifecycle().caughtUp()));
        nodes.forEach(node -> TestNode.await(node.controlPlane.lifecycle().readyToUnfence()));
    }

    private TestNode node(int id, SocketListener listener) {
        Map<String, String> own = new HashMap<>(properties);
        // The first election begins after this time.
        own.put("controller.quorum.election.timeout.ms", id == 1 ? "200" : "1000");
        return TestNode.combined(id, directory.resolve("node-" + id), listener, clusterId, own);
    }

    @AfterEach
    void stop() {
        nodes.forEach(TestNode::kill); // the last leader would wait for a successor
    }

    @Test
    @Tag("portable")
    void exactlyOneIsActiveAndAllAgreeWho() {
        await().untilAsserted(() -> assertThat(nodes.stream()
                        .map(node -> node.controlPlane.controllerId())
                        .distinct())
                .hasSize(1));
        assertThat(nodes.stream().filter(node -> node.controlPlane.isActiveController()))
                .hasSize(1);
        DescribeQuorumResponseData quorum =
                standby().ask(ApiKeys.DESCRIBE_QUORUM, describe(), DescribeQuorumResponseData.class);
        assertThat(quorum.topics().get(0).partitions().get(0).currentVoters()).hasSize(NODES);
    }

    @Test
    @Tag("portable")
    void aRequestForwardedByAStandbyIsAnsweredByTheActiveController() {
        createOn(standby(), "orders");

        nodes.forEach(node -> await().until(() -> node.controlPlane.image().topic("orders") != null));
    }

    @Test
    @Tag("portable")
    void theOthersElectASuccessorAndKeepEverything() {
        createOn(active(), "orders");
        TestNode gone = active();

        gone.close();
        nodes.remove(gone);
        createOn(nodes.get(0), "later");

        nodes.forEach(node -> await().until(() -> node.controlPlane.image().topic("later") != null));
        assertThat(nodes.get(0).controlPlane.image().topic("orders")).isNotNull();
        assertThat(nodes.get(0).controlPlane.controllerId().getAsInt()).isNotEqualTo(gone.settings.nodeId());
    }

    @Test
    @Tag("portable")
    void theDeathOfTheActiveControllerIsNoticedBeforeAnyTimeout() {
        TestNode gone = active();

        gone.kill();
        nodes.remove(gone);

        assertThat(active()).isNotSameAs(gone);
    }

    @Test
    @Tag(SHORT_SESSIONS)
    void aBrokerThatFallsSilentIsFencedAndLosesItsLeadership() {
        createOn(active(), "orders");
        TestNode silent = standby();
        int id = silent.settings.nodeId();

        silent.close();
        nodes.remove(silent);

        await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
            ClusterImage image = nodes.get(0).controlPlane.image();
            assertThat(image.broker(id))
                    .satisfies(broker -> assertThat(broker.fenced()).isTrue());
            assertThat(image.partition("orders", 0)).satisfies(partition -> {
                assertThat(partition.inSyncReplicas()).doesNotContain(id).hasSize(2);
                assertThat(partition.leader()).isNotEqualTo(id).isNotNegative();
            });
        });
    }

    @Test
    @Tag("portable")
    void aBrokerThatStandsAsideLosesItsLeadershipsUntilItTakesPartAgain() {
        createOn(active(), "orders");
        PartitionView partition =
                await().until(() -> active().controlPlane.image().partition("orders", 0), view -> view != null);
        BrokerLifecycle leader = nodes.stream()
                .filter(node -> node.settings.nodeId() == partition.leader())
                .findFirst()
                .orElseThrow()
                .controlPlane
                .lifecycle();

        leader.wantFence(true);

        await().untilAsserted(() -> assertThat(active().controlPlane.image().partition("orders", 0))
                .satisfies(now -> {
                    assertThat(now.leader()).isNotNegative().isNotEqualTo(partition.leader());
                    assertThat(now.inSyncReplicas()).doesNotContain(partition.leader());
                }));
        leader.wantFence(false);
        await().until(() -> !leader.fenced());
    }

    @Test
    @Tag("portable")
    void aBrokerIsLetGoWhenItsLeadershipHasMoved() {
        createOn(active(), "orders");
        TestNode leaver = nodes.stream()
                .filter(node -> !node.controlPlane.isActiveController())
                .findFirst()
                .orElseThrow();
        int id = leaver.settings.nodeId();

        TestNode.await(leaver.controlPlane.lifecycle().beginControlledShutdown(0));

        assertThat(leaver.controlPlane.lifecycle().state()).isEqualTo(BrokerLifecycle.State.SHUTTING_DOWN);
        await().untilAsserted(() -> assertThat(active().controlPlane.image().partition("orders", 0))
                .satisfies(partition -> assertThat(partition.inSyncReplicas()).doesNotContain(id)));
    }

    @Test
    @Tag("portable")
    void aLeaderShrinksItsInSyncReplicasAndIsToldTheNewVersion() {
        createOn(active(), "orders");
        PartitionView partition =
                await().until(() -> active().controlPlane.image().partition("orders", 0), view -> view != null);
        TestNode leader = nodes.stream()
                .filter(node -> node.settings.nodeId() == partition.leader())
                .findFirst()
                .orElseThrow();
        List<IsrChangeRequest.Member> itself = List.of(new IsrChangeRequest.Member(
                partition.leader(), leader.controlPlane.lifecycle().brokerEpoch()));
        IsrChangeRequest shrink = new IsrChangeRequest(
                partition.topicId(), 0, partition.leaderEpoch(), partition.partitionEpoch(), itself);
        IsrChangeRequest ofAFormerReign = new IsrChangeRequest(
                partition.topicId(), 0, partition.leaderEpoch() - 1, partition.partitionEpoch(), itself);

        InSyncReplicasAnswer tooLate = TestNode.await(leader.controlPlane.alterPartition(ofAFormerReign));
        InSyncReplicasAnswer answer = TestNode.await(leader.controlPlane.alterPartition(shrink));
        InSyncReplicasAnswer again = TestNode.await(leader.controlPlane.alterPartition(shrink));

        assertThat(tooLate.error()).isEqualTo(Errors.FENCED_LEADER_EPOCH);
        assertThat(answer.error()).isEqualTo(Errors.NONE);
        assertThat(answer.inSyncReplicas()).containsExactly(partition.leader());
        assertThat(answer.partitionEpoch()).isEqualTo(partition.partitionEpoch() + 1);
        assertThat(again.error()).isEqualTo(Errors.INVALID_UPDATE_VERSION);
    }

    @Test
    @Tag("portable")
    void nobodyIsInSyncAsTheBrokerItWasBeforeARestart() {
        createOn(active(), "orders");
        PartitionView partition =
                await().until(() -> active().controlPlane.image().partition("orders", 0), view -> view != null);
        TestNode leader = nodes.stream()
                .filter(node -> node.settings.nodeId() == partition.leader())
                .findFirst()
                .orElseThrow();

        InSyncReplicasAnswer former = TestNode.await(leader.controlPlane.alterPartition(inSync(partition, -1)));
        InSyncReplicasAnswer present = TestNode.await(leader.controlPlane.alterPartition(inSync(partition, 0)));

        assertThat(former.error()).isEqualTo(Errors.INELIGIBLE_REPLICA);
        assertThat(present.error()).isEqualTo(Errors.NONE);
    }

    /** All replicas, the followers as registered so much later than they are. */
    private IsrChangeRequest inSync(PartitionView partition, long later) {
        return new IsrChangeRequest(
                partition.topicId(),
                0,
                partition.leaderEpoch(),
                partition.partitionEpoch(),
                partition.replicas().stream()
                        .map(id -> new IsrChangeRequest.Member(
                                id, brokerEpoch(id) + (id == partition.leader() ? 0 : later)))
                        .toList());
    }

    private long brokerEpoch(int id) {
        return nodes.stream()
                .filter(node -> node.settings.nodeId() == id)
                .findFirst()
                .orElseThrow()
                .controlPlane
                .lifecycle()
                .brokerEpoch();
    }

    @Test
    @Tag("portable")
    void aReplicasDirectoryIsRecorded() {
        createOn(active(), "orders");
        TestNode node = nodes.get(0);
        PartitionView partition =
                await().until(() -> node.controlPlane.image().partition("orders", 0), view -> view != null);
        Uuid own = node.identity.directories().get(0).id();

        TestNode.await(node.controlPlane.assignReplicaToDirectory(partition.topicId(), 0, own));

        await().untilAsserted(() -> assertThat(node.controlPlane.image().partition("orders", 0))
                .satisfies(view ->
                        assertThat(view.directoryOf(node.settings.nodeId())).isEqualTo(own)));
    }

    @Test
    @Tag("portable")
    void aHeldReplicaGetsItsDirectoryOnlyWhenItIsReleased() {
        createOn(active(), "orders");
        createOn(active(), "other");
        ControlPlane plane = active().controlPlane;
        int id = active().settings.nodeId();
        Uuid own = active().identity.directories().get(0).id();
        Uuid orders = await().until(() -> plane.image().topic("orders"), topic -> topic != null)
                .id();
        Uuid other = await().until(() -> plane.image().topic("other"), topic -> topic != null)
                .id();
        TestNode.await(plane.holdReplica(orders, 0));

        var reported = plane.assignReplicaToDirectory(orders, 0, own);
        TestNode.await(plane.assignReplicaToDirectory(other, 0, PartitionView.LOST_DIRECTORY));

        await().until(() ->
                Objects.requireNonNull(plane.image().partition("other", 0)).isHandedOver(id));
        assertThat(Objects.requireNonNull(plane.image().partition("orders", 0)).isHandedOver(id))
                .isTrue();
        plane.releaseReplica(orders, 0);
        TestNode.await(reported);
        await().until(() -> Objects.requireNonNull(plane.image().partition("orders", 0))
                .directoryOf(id)
                .equals(own));
    }

    @Test
    @Tag("portable")
    void theAssignmentOfAReplicaThatIsElsewhereIsNotRepeatedForEver() {
        TestNode node = active();
        createOn(node, "single", 1);
        TestNode other = await().until(
                        () -> nodes.stream()
                                .filter(each -> {
                                    PartitionView view =
                                            each.controlPlane.image().partition("single", 0);
                                    return view != null && !view.replicas().contains(each.settings.nodeId());
                                })
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
        Uuid topicId = Objects.requireNonNull(other.controlPlane.image().topic("single"))
                .id();

        assertThat(other.controlPlane.assignReplicaToDirectory(
                        topicId, 0, other.identity.directories().get(0).id()))
                .succeedsWithin(Duration.ofSeconds(20));
    }

    private TestNode active() {
        return await().atMost(Duration.ofSeconds(30)) // less than the timeouts that must not count
                .until(
                        () -> nodes.stream()
                                .filter(node -> node.controlPlane.isActiveController())
                                .findFirst()
                                .orElse(null),
                        node -> node != null);
    }

    private TestNode standby() {
        TestNode active = active();
        return nodes.stream().filter(node -> node != active).findFirst().orElseThrow();
    }

    private static void createOn(TestNode node, String name) {
        createOn(node, name, NODES);
    }

    private static void createOn(TestNode node, String name, int replicas) {
        CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(20_000);
        request.topics()
                .mustAdd(new CreateTopicsRequestData.CreatableTopic()
                        .setName(name)
                        .setNumPartitions(1)
                        .setReplicationFactor((short) replicas));
        CreateTopicsResponseData answer = node.ask(ApiKeys.CREATE_TOPICS, request, CreateTopicsResponseData.class);
        short error = answer.topics().find(name).errorCode();
        // The request may have been carried out by a controller that was lost before it answered.
        assertThat(Errors.forCode(error)).isIn(Errors.NONE, Errors.TOPIC_ALREADY_EXISTS);
    }

    private static DescribeQuorumRequestData describe() {
        return new DescribeQuorumRequestData()
                .setTopics(List.of(new DescribeQuorumRequestData.TopicData()
                        .setTopicName("__cluster_metadata")
                        .setPartitions(List.of(new DescribeQuorumRequestData.PartitionData().setPartitionIndex(0)))));
    }
}
