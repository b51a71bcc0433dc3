package io.highwater.controlplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.raft.ElectionState;
import org.apache.kafka.raft.FileQuorumStateStore;
import org.apache.kafka.server.common.KRaftVersion;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DynamicQuorumTest {
    @TempDir
    Path directory;

    @Test
    @Tag("long")
    @Tag("portable")
    void aControllerJoinsALoneNodeAndVotesThen() {
        try (TestNode first =
                        TestNode.combined(1, directory.resolve("1")).start().unfenced();
                TestNode second = TestNode.controller(
                                2,
                                directory.resolve("2"),
                                first.identity.clusterId(),
                                Map.of(
                                        "controller.quorum.bootstrap.servers",
                                        "localhost:" + first.listener.port(),
                                        "controller.quorum.auto.join.enable",
                                        "true"))
                        .start()) {

            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(voters(first)).containsExactlyInAnyOrder(1, 2));

            assertThat(second.controlPlane.isActiveController()).isFalse();
            assertThatThrownBy(second.controlPlane::lifecycle)
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessage("node 2 is no broker");
        }
    }

    @Test
    void aLoneNodeFindsItselfOnAnotherPortAfterARestart() {
        TestNode.combined(1, directory.resolve("1")).start().unfenced().close();

        try (TestNode again = TestNode.combined(1, directory.resolve("1")).start()) {
            again.unfenced();

            assertThat(again.controlPlane.isActiveController()).isTrue();
        }
    }

    @Test
    void aNodeFollowsItsStoredLeaderAlthoughItsLogHasNoAddressOfIt() throws IOException {
        try (TestNode first =
                TestNode.combined(1, directory.resolve("1")).start().unfenced()) {
            Path data = directory.resolve("2");
            Supplier<TestNode> broker =
                    () -> TestNode.broker(2, data, first.identity.clusterId(), first.listener.port(), Map.of());
            broker.get().start().close();
            Path log = data.resolve("__cluster_metadata-0");
            Utils.delete(log.toFile());
            // As after a crash between the first response of the leader and the first append.
            new FileQuorumStateStore(
                            Files.createDirectory(log).resolve("quorum-state").toFile())
                    .writeElectionState(
                            ElectionState.withElectedLeader(1, 1, Optional.empty(), Set.of()),
                            KRaftVersion.KRAFT_VERSION_1);

            try (TestNode second = broker.get().start()) {
                await().failFast(() -> assertThat(second.fault).hasNullValue())
                        .until(() -> second.controlPlane.image().broker(1) != null);
            }
        }
    }

    @Test
    @Tag("long")
    @Tag("portable")
    void thePauseBetweenTwoNoOpRecordsIsNoMetadataLag() {
        try (TestNode first =
                        TestNode.combined(1, directory.resolve("1")).start().unfenced();
                TestNode second = TestNode.broker(
                                2, directory.resolve("2"), first.identity.clusterId(), first.listener.port(), Map.of())
                        .start()) {
            await().untilAsserted(() -> {
                for (TestNode node : List.of(first, second)) {
                    double appliedAtMs = metric(node, "last_applied_record_timestamp");
                    double ageMs = (double) SteadyTime.INSTANCE.milliseconds() - appliedAtMs;
                    assertThat(appliedAtMs).isPositive();
                    assertThat(metric(node, "last_applied_record_lag_ms")).isLessThan(ageMs - 500);
                    assertThat(metric(node, "last_applied_record_timestamp")).isEqualTo(appliedAtMs);
                }
            });

            first.kill();

            await().until(() -> metric(second, "last_applied_record_lag_ms") > 1_000);
        }
    }

    private static double metric(TestNode node, String ending) {
        return node.controlPlane.measurements().stream()
                .filter(each -> each.name().endsWith(ending))
                .findFirst()
                .orElseThrow()
                .value();
    }

    private static List<Integer> voters(TestNode node) {
        DescribeQuorumRequestData request = new DescribeQuorumRequestData()
                .setTopics(List.of(new DescribeQuorumRequestData.TopicData()
                        .setTopicName("__cluster_metadata")
                        .setPartitions(List.of(new DescribeQuorumRequestData.PartitionData()))));
        return node
                .ask(ApiKeys.DESCRIBE_QUORUM, request, DescribeQuorumResponseData.class)
                .topics()
                .get(0)
                .partitions()
                .get(0)
                .currentVoters()
                .stream()
                .map(DescribeQuorumResponseData.ReplicaState::replicaId)
                .toList();
    }
}
