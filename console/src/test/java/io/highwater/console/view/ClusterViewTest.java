package io.highwater.console.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.config.TopicSettings;
import io.highwater.broker.inspection.CoordinatedGroup;
import io.highwater.broker.inspection.CoordinatedGroup.Committed;
import io.highwater.broker.inspection.EventFilter;
import io.highwater.broker.inspection.InspectionRequest;
import io.highwater.broker.inspection.InspectionResponse;
import io.highwater.broker.inspection.InspectionResponse.ReplicaAnswer;
import io.highwater.broker.inspection.IsrFilter;
import io.highwater.broker.inspection.LeaderState;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.broker.inspection.ReplicaState.LogSize;
import io.highwater.broker.inspection.journal.IsrHistory;
import io.highwater.broker.inspection.journal.Journal;
import io.highwater.broker.observe.http.Json;
import io.highwater.broker.observe.http.Viewer;
import io.highwater.broker.observe.status.BrokerStatus;
import io.highwater.console.TestImages;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ImageBuilder;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import io.highwater.replication.FollowerView;
import io.highwater.scheduling.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Asked at broker 1, which has nothing; broker 2 leads two partitions that broker 3 follows. */
class ClusterViewTest {
    private static final PartitionName FIRST = new PartitionName("orders", 0);
    private static final PartitionName SECOND = new PartitionName("orders", 1);

    private final Set<Integer> silent = new HashSet<>();

    /** By broker 2. */
    private final List<CoordinatedGroup> coordinated = new ArrayList<>();

    /** By both brokers. */
    private final List<PartitionName> asked = new ArrayList<>();

    private final ClusterImage image = new ImageBuilder()
            .broker(TestImages.broker(1, false))
            .broker(TestImages.brokerWithHttp(2))
            .broker(TestImages.brokerWithHttp(3))
            .topic(TestImages.topic("orders", 2, 2, 3))
            .build();
    private final ClusterView view = viewOf(image);

    @Test
    void eachPartitionHasWhatItsBrokersAnswer() {
        List<PartitionReport> reports = partitions(SECOND, FIRST);

        assertThat(reports).extracting(PartitionReport::partition).containsExactly(1, 0);
        assertThat(reports).extracting(PartitionReport::logEnd).containsExactly(11L, 10L);
        assertThat(reports.get(0).replicas()).extracting(ReplicaStatus::logEnd).containsExactly(11L, 9L);
    }

    @Test
    void aBrokerThatDoesNotAnswerIsNotKnown() {
        silent.add(3);

        PartitionReport report = partitions(FIRST).get(0);

        assertThat(report.replicas()).extracting(ReplicaStatus::known).containsExactly(true, false);
        assertThat(report.logEnd()).isEqualTo(10);
    }

    @Test
    void theControllerSaysWhoRunsAndOnlyWithoutOneDoesSilenceCount() {
        silent.add(3);

        assertThat(view.cluster(Viewer.OF_ALL, Selection.ALL)
                        .toCompletableFuture()
                        .join()
                        .body()
                        .brokers())
                .extracting(broker -> broker.state() + " " + broker.late())
                .containsExactly("RUNNING false", "RUNNING false", "RUNNING true");
        assertThat(new ClusterSummary(image, new TopicSettings(name -> null))
                        .report("cluster", 1, -1, new ClusterSummary.Late(Set.of(2, 3), silent))
                        .brokers())
                .extracting(broker -> broker.state() + " " + broker.late())
                .containsExactly("RUNNING false", "RUNNING true", "UNREACHABLE true");
    }

    @ParameterizedTest
    @CsvSource({"2,3,0,0", "2,2,1,0", "2,1,0,1", "2,0,0,0", "5,3,1,0"})
    void partitionsAtAndUnderTheMinimumAreCounted(int minimum, int inSync, int at, int under) {
        List<Integer> all = List.of(1, 2, 3);
        List<Integer> none = List.of();
        Uuid id = new Uuid(7, 7);
        var partition = new PartitionView(
                "t",
                id,
                0,
                inSync == 0 ? -1 : 1,
                0,
                0,
                all,
                all.subList(0, inSync),
                none,
                none,
                none,
                none,
                List.of(id, id, id),
                false);
        ClusterImage one = new ImageBuilder()
                .topic(new TopicView("t", id, List.of(partition)))
                .build();

        ClusterReport report = new ClusterSummary(one, new TopicSettings(name -> minimum))
                .report("cluster", 1, 1, new ClusterSummary.Late(Set.of(), Set.of()));

        assertThat(report.topics())
                .map(each -> List.of(each.atMinIsr(), each.underMinIsr()))
                .containsExactly(List.of(at, under));
    }

    @Test
    void aPartitionThatDoesNotExistSaysSo() {
        assertThat(partitions(new PartitionName("orders", 7)).get(0).error())
                .isEqualTo("there is no partition orders-7");
    }

    @Test
    void openPagesShareReports() {
        List<PartitionReport> first = shown(60_000, FIRST);
        List<PartitionReport> both = shown(60_000, FIRST, SECOND);

        assertThat(both).extracting(PartitionReport::partition).containsExactly(0, 1);
        assertThat(both.get(0)).isSameAs(first.get(0));
        assertThat(asked).containsExactly(FIRST, FIRST, SECOND, SECOND);
    }

    @Test
    void anOldReportIsNotShown() {
        shown(60_000, FIRST);

        shown(0, FIRST);

        assertThat(asked).containsExactly(FIRST, FIRST, FIRST, FIRST);
    }

    @Test
    void theLintHasWhatOtherBrokersCannotLoad() {
        ClusterImage brokers = new ImageBuilder()
                .broker(TestImages.brokerWithHttp(2))
                .broker(TestImages.brokerWithHttp(3))
                .build();

        assertThat(viewOf(brokers)
                        .lint(Viewer.OF_ALL, Selection.ALL, 9)
                        .toCompletableFuture()
                        .join()
                        .body()
                        .findings())
                .filteredOn(finding -> finding.rule().equals("not-loaded"))
                .extracting(finding -> finding.text())
                .containsExactly("node 3: no zstd");
    }

    @Test
    void topicsAndFindingsAreCountedFilteredAndSortedBeforeTheyAreCut() {
        ImageBuilder many =
                new ImageBuilder().broker(TestImages.brokerWithHttp(2)).broker(TestImages.brokerWithHttp(3));
        for (int i = 0; i < 10_000; i++) {
            many.topic(TestImages.topic("A" + i, 1, 2));
        }
        ClusterView large = viewOf(many.topic(TestImages.topic("orders", 7, 2)).build());

        Covered<ClusterReport> all = large.cluster(Viewer.OF_ALL, Selection.ALL)
                .toCompletableFuture()
                .join();
        assertThat(all.body().totals().partitions()).isEqualTo(10_007);
        assertThat(all.body().topics().get(1_999).name()).isEqualTo("A1999");
        assertThat(all.coverage().gaps()).containsExactly("Only 2,000 of 10,001 topics are listed.");
        for (Selection each : List.of(
                new Selection("RDER", null, null, null),
                new Selection("", "-partitions", null, null),
                new Selection("", "-name", null, null),
                new Selection("", null, "orders", null))) {
            assertThat(large.cluster(Viewer.OF_ALL, each)
                            .toCompletableFuture()
                            .join()
                            .body()
                            .topics()
                            .get(0)
                            .name())
                    .isEqualTo("orders");
        }
        assertThat(large.lint(Viewer.OF_ALL, Selection.ALL, 1_000)
                        .toCompletableFuture()
                        .join()
                        .coverage()
                        .gaps())
                .containsExactly("Only 1,000 of 10,002 findings are listed.");
        LintReport found = large.lint(Viewer.OF_ALL, new Selection("orders", null, null, null), 1_000)
                .toCompletableFuture()
                .join()
                .body();
        assertThat(found.warnings()).isEqualTo(10_002);
        assertThat(found.findings()).extracting(each -> each.topic()).containsExactly("orders");
    }

    @Test
    void eachAnswerThatNeedsASilentBrokerNamesIt() {
        silent.add(3);
        ClusterView asking = viewOf(new ImageBuilder()
                .broker(TestImages.brokerWithHttp(3))
                .topic(TestImages.topic("orders", 1, 3))
                .topic(TestImages.topic("__consumer_offsets", 1, 3))
                .topic(TestImages.topic("__transaction_state", 1, 3))
                .build());

        List<CompletionStage<? extends Covered<?>>> answers = List.of(
                asking.partition(Viewer.OF_ALL, FIRST),
                Objects.requireNonNull(asking.topic(Viewer.OF_ALL, "orders", 0)),
                asking.events(Viewer.OF_ALL, new EventFilter(null, null, -1, 0, 9), null, -1),
                asking.isrChanges(Viewer.OF_ALL, new IsrFilter(null, -1)),
                asking.groups(Viewer.OF_ALL, Selection.ALL),
                asking.usage(Viewer.OF_ALL, Selection.ALL),
                asking.transactions(Viewer.OF_ALL),
                asking.lint(Viewer.OF_ALL, Selection.ALL, 99));

        assertThat(answers)
                .allSatisfy(answer -> assertThat(
                                Json.write(answer.toCompletableFuture().join()))
                        .containsPattern("\"coverage\":\\{\"complete\":false,\"wallMs\":5,\"gaps\":\\[.*broker 3"));
    }

    @Test
    void aGroupIsFoundByItsNameAmongMoreThanAreRead() {
        List<Committed> offsets = Collections.nCopies(39, new Committed("orders", 0, 1));
        for (int i = 0; i < 4_000; i++) {
            coordinated.add(new CoordinatedGroup("g" + (1_000 + i), "classic", "Empty", 0, offsets, List.of()));
        }
        coordinated.add(new CoordinatedGroup("Warehouse", "classic", "Empty", 0, List.of(), List.of()));
        coordinated.add(new CoordinatedGroup("warehouse", "classic", "Empty", 0, List.of(), List.of()));
        coordinated.sort(Comparator.comparing(CoordinatedGroup::id));

        assertThat(groups(new Selection("", null, null, "warehouse"))).containsExactly("warehouse");
        assertThat(groups(new Selection("HOUSE", null, null, null))).containsExactly("Warehouse", "warehouse");
    }

    private List<String> groups(Selection selection) {
        GroupsReport report = view.groups(Viewer.OF_ALL, selection)
                .toCompletableFuture()
                .join()
                .body();
        assertThat(report.more()).isFalse();
        return report.groups().stream().map(GroupsReport.GroupState::id).toList();
    }

    private ClusterView viewOf(ClusterImage cluster) {
        return new ClusterView(
                new BrokerStatus(1, "cluster", new Journal(() -> 5), new IsrHistory(() -> 5), Clock.SYSTEM),
                this::ask,
                this::ask,
                () -> cluster,
                () -> 1,
                new TopicSettings(name -> null),
                () -> 5,
                Runnable::run);
    }

    private List<PartitionReport> shown(long maxAgeMs, PartitionName... names) {
        return view.partitions(Viewer.OF_ALL, List.of(names), maxAgeMs)
                .toCompletableFuture()
                .join()
                .body()
                .partitions();
    }

    private List<PartitionReport> partitions(PartitionName... names) {
        return shown(0, names);
    }

    private CompletionStage<@Nullable InspectionResponse> ask(BrokerView broker, InspectionRequest request) {
        if (silent.contains(broker.id())) {
            return CompletableFuture.completedFuture(null);
        }
        asked.addAll(request.replicas());
        List<ReplicaAnswer> replicas = request.replicas().stream()
                .map(name -> new ReplicaAnswer(
                        broker.id() == 2
                                ? replica(
                                        name,
                                        10 + name.partition(),
                                        new LeaderState(
                                                1,
                                                List.of(2, 3),
                                                1,
                                                List.of(new FollowerView(3, 0, 9, 0, 5)),
                                                true,
                                                0,
                                                false,
                                                null,
                                                null,
                                                List.of()))
                                : replica(name, 9, null),
                        null))
                .toList();
        return CompletableFuture.completedFuture(new InspectionResponse(
                replicas,
                List.of(),
                null,
                List.of(),
                coordinated.stream()
                        .filter(each -> broker.id() == 2 && request.groups() && request.wantsGroup(each.id()))
                        .limit(500)
                        .toList(),
                List.of(),
                List.of(),
                null,
                broker.id() == 3 ? List.of("no zstd") : List.of(),
                List.of(),
                null));
    }

    private static ReplicaState replica(PartitionName name, long logEnd, @Nullable LeaderState asLeader) {
        return new ReplicaState(
                name.topic(), name.partition(), 2, 5, 0, 9, 9, logEnd, -1, new LogSize(0, 0, 1, 0), asLeader);
    }
}
