package io.highwater.console.why;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.api.TestCluster;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.inspection.CommitProgress;
import io.highwater.broker.inspection.CoordinatedGroup;
import io.highwater.broker.inspection.CoordinatedGroup.Committed;
import io.highwater.broker.inspection.CoordinatedTransaction;
import io.highwater.broker.inspection.GroupEventReport;
import io.highwater.broker.inspection.GroupFacts;
import io.highwater.broker.inspection.GroupFacts.GroupDetails;
import io.highwater.broker.inspection.GroupMember;
import io.highwater.broker.inspection.InspectionRequest;
import io.highwater.broker.inspection.InspectionResponse;
import io.highwater.broker.inspection.InspectionResponse.ReplicaAnswer;
import io.highwater.broker.inspection.InspectionResponse.Unread;
import io.highwater.broker.inspection.LeaderState;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.broker.inspection.journal.MissedRead;
import io.highwater.broker.inspection.journal.OffsetAnswer;
import io.highwater.controlplane.ImageBuilder;
import io.highwater.controlplane.TopicView;
import io.highwater.scheduling.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Broker 0 coordinates one group. Broker N leads orders-N, which has 10 records, and broker 1 all transactions. */
class GroupSurveyTest {
    private static final long NOW_MS = 1_000_000;
    private static final GroupMember MEMBER = new GroupMember("m", "client", "host");
    private static final PartitionBounds AT_REST = new PartitionBounds(0, 10, 10);

    private final ImageBuilder image = new ImageBuilder();
    private final Map<Integer, Long> committed = new HashMap<>();
    private final Map<Integer, PartitionBounds> logs = new HashMap<>();
    private final Map<Integer, MissedRead> missed = new HashMap<>();
    private final Map<Integer, OffsetAnswer> offsetAnswers = new HashMap<>();
    private final List<GroupEventReport> events = new ArrayList<>();
    private final List<CommitProgress> progress = new ArrayList<>();
    private final Set<Integer> silent = new HashSet<>();
    private final List<Integer> asked = new ArrayList<>();
    private final List<InspectionRequest> requests = new ArrayList<>();
    private List<GroupMember> members = List.of();

    private final GroupSurvey survey = new GroupSurvey(
            0,
            request -> CompletableFuture.completedFuture(answer(0, request)),
            (broker, request) -> {
                asked.add(broker.id());
                requests.add(request);
                return CompletableFuture.completedFuture(
                        silent.contains(broker.id()) ? null : answer(broker.id(), request));
            },
            () -> NOW_MS,
            Runnable::run,
            Clock.SYSTEM);

    @ParameterizedTest
    @ValueSource(ints = {4, 10, 20, 100})
    void anIdleCoordinatorAsksThreeLeadersInTurnAndOnlyForOffsets(int size) {
        settle(size);
        Set<Integer> reached = new HashSet<>();

        for (int i = 0; i < turns(size); i++) {
            GroupSurvey.Result result = check();

            assertThat(asked).hasSize(3);
            assertThat(requests).allMatch(each -> each.replicas().isEmpty() && !each.transactions());
            assertThat(result.isComplete()).isTrue();
            assertThat(lag(result)).isEqualTo(4L * size);
            reached.addAll(asked);
        }
        assertThat(reached).hasSize(size - 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 10, 100})
    void deletedRecordsOfAGroupWithoutMembersAreFoundWithinOneRoundOfTurns(int size) {
        settle(size);
        logs.put(size - 1, new PartitionBounds(8, 10, 10));

        IntStream.range(1, turns(size)).forEach(i -> check());

        assertThat(setbacks(check())).singleElement().asString().contains("from offset 6 of orders-" + (size - 1));
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 10, 100})
    void aGrowingLagIsFollowedAtEachCheck(int size) {
        settle(size);
        for (long end = 11; end < 16; end++) {
            long next = end;
            logs.replaceAll((index, before) -> new PartitionBounds(0, next, next));

            long lag = lag(check());

            if (end > 11) {
                assertThat(lag).isEqualTo((end - 6) * size);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 10, 100})
    void onlyTheLeaderAndTheCoordinatorsAreAskedAboutATransactionThatHoldsAGroupBack(int size) {
        settle(size);
        members = List.of(MEMBER);
        logs.put(2, new PartitionBounds(0, 6, 10));

        assertThat(setbacks(check())).containsExactly("transaction \"pay\" held it back at offset 6 of orders-2");
        assertThat(requests).filteredOn(InspectionRequest::transactions).hasSize(1);
        assertThat(requests).filteredOn(each -> !each.replicas().isEmpty()).hasSize(1);
    }

    @Test
    void aTransactionThatNoGroupHasReachedCostsNoRequest() {
        members = List.of(MEMBER);
        settle(10);
        logs.put(2, new PartitionBounds(0, 9, 10));

        check();

        assertThat(asked).hasSize(9);
    }

    @Test
    void aGroupWithMembersHasItsOwnLeadersAskedAtEachCheckAndNoOthers() {
        members = List.of(MEMBER);
        settle(100);
        committed.keySet().retainAll(Set.of(1, 2, 3, 4, 5));
        check();

        check();

        assertThat(asked).containsExactly(1, 2, 3, 4, 5);
    }

    @Test
    void aLeaderIsAskedAtOnceAfterACommitWithoutMembers() {
        settle(100);
        committed.put(77, 12L);
        logs.put(77, new PartitionBounds(0, 15, 15));

        assertThat(lag(check())).isEqualTo(4 * 99 + 3);
    }

    @Test
    void whatAFormerLeaderHasSeenIsFetchedOnceAndKept() {
        members = List.of(MEMBER);
        settle(3);
        missed.put(2, new MissedRead(NOW_MS, "orders", 2, 1, 5, MEMBER.clientId(), MEMBER.host()));
        lead(List.of(0, 1, 1));

        List<String> found = setbacks(check());

        assertThat(found).singleElement().asString().contains("from offset 1 of orders-2");
        assertThat(setbacks(check())).isEqualTo(found);
        assertThat(asked).containsExactly(1);
    }

    @Test
    void theStartOfAMemberThatHasGoneWithoutACommitIsFound() {
        settle(100);
        committed.clear();
        check();
        events.add(new GroupEventReport(NOW_MS - 9_000, "g", true, "MEMBER_JOINED", MEMBER, 10, ""));
        offsetAnswers.put(0, offsetAnswer(OffsetAnswer.NO_COMMIT, "g", -1));
        offsetAnswers.put(77, offsetAnswer(OffsetAnswer.LATEST, "", 10));

        assertThat(setbacks(check())).singleElement().asString().contains("it began at offset 10 of orders-77");
        assertThat(asked).containsExactly(77);
    }

    @Test
    void whereACommitStandsStillTheFollowersWatchTheirConsumersToo() {
        members = List.of(MEMBER);
        settle(10);
        committed.keySet().retainAll(Set.of(4));
        check();
        CommitProgress.Mark since = new CommitProgress.Mark(30_000, 6, 10);
        progress.add(new CommitProgress(new PartitionName("orders", 4), since, since, null, null));

        check();

        assertThat(asked).containsExactly(4, 5);
        assertThat(requests).allMatch(each -> each.node().readers().equals(List.of(new PartitionName("orders", 4))));
    }

    @Test
    void silentLeadersLeaveTheLagUnknownAndTakeTurnsToo() {
        members = List.of(MEMBER);
        settle(20);
        members = List.of();
        committed.replaceAll((index, offset) -> 7L);
        IntStream.range(1, 20).forEach(silent::add);
        check();
        check();

        GroupSurvey.Result result = check();

        assertThat(asked).hasSize(3);
        assertThat(result.isComplete()).isFalse();
        assertThat(LagTotals.of(result.evidence(), result.offsets()).byGroup()).isEmpty();
    }

    private static OffsetAnswer offsetAnswer(String kind, String group, long offset) {
        return new OffsetAnswer(NOW_MS - 8_000, kind, group, "orders", 77, offset, 0, MEMBER.clientId(), MEMBER.host());
    }

    private static int turns(int size) {
        return (size + 1) / 3;
    }

    /** The group stands at offset 6 everywhere, and two checks have seen that. */
    private void settle(int size) {
        for (int id = 0; id < size; id++) {
            image.broker(TestCluster.broker(id, false, BrokerConfig.HTTP_LISTENER));
            committed.put(id, 6L);
            logs.put(id, AT_REST);
        }
        lead(IntStream.range(0, size).boxed().toList());
        image.topic(TestCluster.topic(Topic.TRANSACTION_STATE_TOPIC_NAME, 2, 1));
        check();
        check();
    }

    private void lead(List<Integer> leaders) {
        Uuid id = new Uuid(1, 2);
        image.topic(new TopicView(
                "orders",
                id,
                IntStream.range(0, leaders.size())
                        .mapToObj(index -> TestCluster.partition(
                                "orders",
                                id,
                                index,
                                leaders.get(index),
                                List.of(leaders.get(index), (leaders.get(index) + 1) % leaders.size())))
                        .toList()));
    }

    private GroupSurvey.Result check() {
        asked.clear();
        requests.clear();
        return survey.check(image.build()).toCompletableFuture().join();
    }

    private static long lag(GroupSurvey.Result result) {
        return LagTotals.of(result.evidence(), result.offsets()).byGroup().get("g");
    }

    private List<String> setbacks(GroupSurvey.Result result) {
        return Setbacks.of(result.evidence(), group(), result.offsets()::get).stream()
                .map(each -> each.event().text())
                .toList();
    }

    private GroupDetails group() {
        List<Committed> offsets = new ArrayList<>();
        committed.forEach((index, offset) -> offsets.add(new Committed("orders", index, offset)));
        CoordinatedGroup group = new CoordinatedGroup("g", "classic", "", members.size(), offsets, List.of());
        return new GroupDetails(group, List.of(), members, null, List.of(), null, false, progress);
    }

    private InspectionResponse answer(int broker, InspectionRequest request) {
        GroupFacts facts = new GroupFacts(
                true,
                false,
                broker == 0 ? List.of(group()) : List.of(),
                broker == 0 ? events : List.of(),
                Stream.ofNullable(missed.get(broker)).toList(),
                List.of(),
                Stream.ofNullable(offsetAnswers.get(broker)).toList(),
                List.of());
        return new InspectionResponse(
                request.replicas().stream().map(name -> replica(broker, name)).toList(),
                request.positions().stream()
                        .map(each -> unread(each, logs.get(each.partition())))
                        .toList(),
                null,
                List.of(),
                List.of(),
                request.transactions()
                        ? List.of(new CoordinatedTransaction("pay", 9, 0, "Ongoing", 60_000, 20_000, List.of()))
                        : List.of(),
                List.of(),
                request.groupFacts() == null ? null : facts,
                List.of(),
                List.of(),
                null);
    }

    private static Unread unread(InspectionRequest.Position at, PartitionBounds log) {
        return new Unread(
                at.topic(),
                at.partition(),
                at.offset(),
                log.logStartOffset(),
                log.highWatermark(),
                -1,
                log.lastStableOffset());
    }

    private ReplicaAnswer replica(int broker, PartitionName name) {
        PartitionBounds log = logs.get(name.partition());
        LeaderState.BlockingTransaction open = log.lastStableOffset() < log.highWatermark()
                ? new LeaderState.BlockingTransaction(9, 0, log.lastStableOffset(), 0)
                : null;
        return new ReplicaAnswer(
                new ReplicaState(
                        name.topic(),
                        name.partition(),
                        broker,
                        5,
                        log.logStartOffset(),
                        log.highWatermark(),
                        log.lastStableOffset(),
                        log.highWatermark(),
                        -1,
                        new ReplicaState.LogSize(0, 0, 1, 0),
                        new LeaderState(1, List.of(broker), 1, List.of(), true, 0, false, open, null, List.of())),
                null);
    }
}
