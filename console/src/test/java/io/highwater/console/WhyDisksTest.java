package io.highwater.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.config.TopicSettings;
import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.Condition;
import io.highwater.broker.inspection.GroupFacts;
import io.highwater.broker.inspection.InspectionResponse;
import io.highwater.broker.inspection.InspectionResponse.ReplicaAnswer;
import io.highwater.broker.inspection.LeaderState;
import io.highwater.broker.inspection.NodeFacts;
import io.highwater.broker.inspection.NodeHealth;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.broker.inspection.Sight;
import io.highwater.broker.inspection.journal.IsrHistory;
import io.highwater.broker.inspection.journal.Journal;
import io.highwater.broker.observe.status.BrokerStatus;
import io.highwater.console.why.Inquiry;
import io.highwater.console.why.WhyReport;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ImageBuilder;
import io.highwater.controlplane.QuorumState;
import io.highwater.replication.FollowerView;
import io.highwater.scheduling.Clock;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Asked at a controller. Broker 3 has the only replica of a topic. */
class WhyDisksTest {
    private List<NodeFacts.Directory> directories = List.of();
    private List<Condition> conditions = List.of();
    private ClusterImage image = new ImageBuilder()
            .broker(TestImages.brokerWithHttp(3))
            .topic(TestImages.topic("orders", 1, 3))
            .build();

    @Test
    void aLeaderWhoseReplicaIsOfflineIsTrouble() throws Exception {
        ReplicaAnswer failed = new ReplicaAnswer(null, "KAFKA_STORAGE_ERROR");
        WhyReport report = whyWith(failed);

        assertThat(inquiry(failed)
                        .cluster()
                        .toCompletableFuture()
                        .get(30, TimeUnit.SECONDS)
                        .seenBy(Sight.whole())
                        .summary())
                .startsWith("Clients cannot write to the only partition or read from it.");
        assertThat(whyWith(failed).severity()).isEqualTo("critical");
        assertThat(report.summary()).doesNotContain("no check finds");
        assertThat(report.findings())
                .filteredOn(WhyReport.Finding::trouble)
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.cause()).isEqualTo("PARTITION_OFFLINE");
                    assertThat(finding.text()).contains("orders-0 cannot be read or written", "broker 3");
                });
    }

    @Test
    void whatFillsADiskIsNamedAlsoIfItsBrokerLeadsNothing() throws Exception {
        conditions = List.of(Condition.diskFull("/full", List.of("6 GiB of topic orders", "3 GiB of strays")));

        assertThat(whyWith(new ReplicaAnswer(null, "NOT_LEADER_OR_FOLLOWER")).findings())
                .filteredOn(finding -> finding.cause().equals("DISK_FULL"))
                .singleElement()
                .satisfies(finding -> assertThat(finding.text())
                        .contains("broker 3", "/full", "6 GiB of topic orders; 3 GiB of strays"));
    }

    @Test
    void allTroublesOfDisksAreNamed() throws Exception {
        directories = List.of(new NodeFacts.Directory("/gone", false, -1, -1, List.of()));
        conditions = List.of(
                Condition.trouble(Cause.DISK_STALLED, "", "the disk of log directory /slow crawls", ""),
                Condition.diskFull("/full", List.of("9 GiB of strays")),
                Condition.directoryOffline("/gone"));

        assertThat(whyWith(new ReplicaAnswer(null, "NOT_LEADER_OR_FOLLOWER")).findings())
                .extracting(finding -> finding.cause() + " " + finding.trouble())
                .containsExactly("DISK_STALLED true", "DISK_FULL true", "DIRECTORY_OFFLINE true");
    }

    @Test
    void aLeaderWithAFullDiskIsTrouble() throws Exception {
        LeaderState leader = new LeaderState(0, List.of(3), 1, List.of(), true, 0, false, null, null, List.of());
        ReplicaState state =
                new ReplicaState("orders", 0, 3, 0, 0, 0, 0, 0, -1, new ReplicaState.LogSize(0, 0, 1, 0), leader);

        assertThat(whyWith(new ReplicaAnswer(state, null, false)).summary()).contains("no check finds");
        assertThat(whyWith(new ReplicaAnswer(state, null, true)).findings())
                .filteredOn(WhyReport.Finding::trouble)
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.cause()).isEqualTo("DISK_FULL");
                    assertThat(finding.text()).contains("orders-0", "broker 3");
                });
    }

    @Test
    void aFullDiskUnderTheTopicOfGroupsIsNamedForAnotherTopic() throws Exception {
        image = new ImageBuilder()
                .broker(TestImages.brokerWithHttp(3))
                .topic(TestImages.topic("orders", 1, 3))
                .topic(TestImages.topic("__consumer_offsets", 1, 3))
                .build();
        LeaderState leader = new LeaderState(0, List.of(3), 1, List.of(), true, 0, false, null, null, List.of());
        ReplicaAnswer full = new ReplicaAnswer(withOneRecord("__consumer_offsets", leader), null, true);

        assertThat(whyWith(full).findings())
                .anyMatch(finding ->
                        finding.cause().equals("DISK_FULL") && finding.text().contains("Groups that are stored there"));
    }

    @ParameterizedTest
    @CsvSource({"4999, false", "5000, true"})
    void writesWaitForAFollowerThatFetchesButDoesNotGetOn(long lagMs, boolean isTrouble) throws Exception {
        List<FollowerView> followers = List.of(new FollowerView(4, 0, 0, lagMs, 100));
        LeaderState leader = new LeaderState(0, List.of(3, 4), 1, followers, true, 0, false, null, null, List.of());

        WhyReport report = whyWith(new ReplicaAnswer(withOneRecord("orders", leader), null, false));

        assertThat(report.findings().stream().anyMatch(each -> each.cause().equals("WRITES_WAIT")))
                .isEqualTo(isTrouble);
    }

    private static ReplicaState withOneRecord(String topic, LeaderState leader) {
        return new ReplicaState(topic, 0, 3, 0, 0, 0, 0, 1, -1, new ReplicaState.LogSize(0, 0, 1, 0), leader);
    }

    private WhyReport whyWith(ReplicaAnswer replica) throws Exception {
        return Objects.requireNonNull(inquiry(replica)
                .topic("orders", () -> false)
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS)
                .seenBy(Sight.whole()));
    }

    private Inquiry inquiry(ReplicaAnswer replica) {
        CompletableFuture<@Nullable InspectionResponse> answer = new CompletableFuture<>();
        answer.complete(new InspectionResponse(
                        List.of(replica),
                        List.of(),
                        null,
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        null,
                        List.of(),
                        List.of(),
                        null)
                .with(GroupFacts.none(true))
                .withNode(new NodeFacts(
                        directories,
                        replica.state() == null ? 1 : 0,
                        List.of(),
                        List.of(),
                        false,
                        List.of(),
                        new NodeHealth("WELL", false, true, List.of(), List.of(), List.of()),
                        new NodeFacts.RefusedClients(List.of(), List.of()),
                        conditions)));
        return new Inquiry(
                new BrokerStatus(1, "cluster", new Journal(() -> 5), new IsrHistory(() -> 5), Clock.SYSTEM),
                (broker, request) -> answer,
                () -> image,
                new TopicSettings(setting -> null),
                () -> CompletableFuture.completedFuture(new QuorumState(1, List.of())),
                () -> 5,
                Runnable::run,
                listener -> false);
    }
}
