package io.highwater.console.why;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.config.TopicSettings;
import io.highwater.broker.inspection.AssignedMember;
import io.highwater.broker.inspection.CoordinatedGroup;
import io.highwater.broker.inspection.CoordinatedTransaction;
import io.highwater.broker.inspection.GroupEventReport;
import io.highwater.broker.inspection.GroupFacts;
import io.highwater.broker.inspection.GroupMember;
import io.highwater.broker.inspection.LeaderState;
import io.highwater.broker.inspection.NodeFacts;
import io.highwater.broker.inspection.NodeHealth;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.broker.inspection.journal.OffsetAnswer;
import io.highwater.broker.inspection.journal.ReaderWatch;
import io.highwater.broker.observe.status.CommitMarks;
import io.highwater.console.why.WhyReport.Finding;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.QuorumState;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** One group reads one partition, which gets 10 records a second. The answers are made each second. */
class GroupDiagnosisTest {
    private static final PartitionName ORDERS = new PartitionName("orders", 0);
    private static final GroupMember MEMBER = new GroupMember("m", "app", "127.0.0.1");
    private static final InetSocketAddress CONNECTION = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

    private long second;
    private final CommitMarks marks = new CommitMarks(() -> second * 1_000);
    private final ReaderWatch watch = new ReaderWatch(() -> second * 1_000);
    private final List<GroupEventReport> events = new ArrayList<>();
    private final List<OffsetAnswer> answers = new ArrayList<>();
    private boolean isMember;
    private boolean hasNewIds;
    private long committed;
    private long logStart;

    /** In seconds; -1 without an open transaction. */
    private long openSince = -1;

    private boolean hasProducerStopped;

    static Stream<Arguments> periodsAndPhases() {
        return IntStream.of(10, 20, 45, 60, 400)
                .boxed()
                .flatMap(period -> IntStream.of(0, 1, 14).mapToObj(phase -> Arguments.of(period, phase)));
    }

    @ParameterizedTest
    @MethodSource("periodsAndPhases")
    void aBatchJobIsNoTrouble(int period, int phase) {
        assertThat(troubles(5L * period, phase, () -> {
                    runFor(period / 4, period);
                    committed = second % period == period / 4 ? end() : committed;
                }))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"5, false", "5, true", "60, false", "60, true", "270, false"})
    void aJobThatEndsAtTheSameRecordIsTroubleAlsoBetweenItsRuns(int period, boolean hasNewIds) {
        this.hasNewIds = hasNewIds;
        Map<Long, String> troubles = troubles(900, 3, () -> runFor(1, period));

        assertThat(LongStream.range(3L * period + 45, 900)).allMatch(at -> "MEMBER_FLAPS".equals(troubles.get(at)));
    }

    @ParameterizedTest
    @MethodSource("periodsAndPhases")
    void transactionsThatCommitAreNoTrouble(int period, int phase) {
        isMember = true;

        assertThat(troubles(3L * period, phase, () -> {
                    openSince = second - second % period;
                    committed = second % 5 == 4 ? stableEnd() : committed;
                }))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true, 300", "false, 930"})
    void aTransactionIsTroubleIfItsProducerStopsOrItsTimeoutDoesNotEndIt(boolean hasStopped, long from) {
        isMember = true;
        openSince = 0;
        hasProducerStopped = hasStopped;

        assertThat(troubles(1_000, 0, () -> {}).firstEntry()).isEqualTo(Map.entry(from, "OPEN_TRANSACTION"));
    }

    @Test
    void anAbandonedGroupIsNoTroubleAlsoWhenItsRecordsExpire() {
        assertThat(troubles(600, 0, () -> logStart = end() / 2)).isEmpty();
        assertThat(report().findings()).extracting(Finding::cause).contains("NO_MEMBERS", "RECORDS_DELETED", "LAG");
    }

    /** Flink assigns itself partitions, and commits at each checkpoint. */
    @ParameterizedTest
    @CsvSource({"2, 1", "2, 5", "10, 1", "20, 5", "60, 1", "60, 5", "290, 1"})
    void aJobWithoutMembersThatFallsBehindIsTroubleUntilItEnds(int period, int perSecond) {
        long gap = Math.max(15, period);
        long ends = 20 * gap;
        for (int phase = 0; phase < 15; phase += 7) {
            GroupDiagnosisTest job = new GroupDiagnosisTest();
            NavigableMap<Long, String> troubles = job.troubles(ends + 6 * gap, phase, () -> {
                job.committed = job.second % period == 0 && job.second <= ends ? perSecond * job.second : job.committed;
            });

            assertThat(LongStream.range(10 * gap, ends)).allMatch(at -> "FALLING_BEHIND".equals(troubles.get(at)));
            assertThat(troubles.lastKey()).isLessThan(ends + 2 * gap + 20);
        }
    }

    /** It begins with a backlog, and ends at any moment. At 10 records a second it stays 100 s behind. */
    @ParameterizedTest
    @CsvSource({"1, 10", "1, 12", "1, 1000", "20, 12", "59, 12", "59, 1000", "61, 1000"})
    void aJobWithoutMembersThatIsFastEnoughIsNoTroubleAlsoWhenItEnds(int period, int perSecond) {
        for (int last = 400; last < 460; last += 7) {
            GroupDiagnosisTest job = new GroupDiagnosisTest();
            int ends = last;

            assertThat(job.troubles(600, 0, () -> {
                        if (job.second > 100 && job.second <= ends && job.second % period == 0) {
                            job.committed = Math.min(job.end(), perSecond * (job.second - 100));
                        }
                    }))
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 20", "2, 20", "3, 20", "2, 100", "3, 100", "8, 400"})
    void aGroupThatIsResetByHandIsNoTrouble(int times, int period) {
        assertThat(troubles((times + 5L) * period + 100, 7, () -> {
                    committed = Math.min(times, Math.max(0, second - 100) / period);
                }))
                .isEmpty();
    }

    @Test
    void aResetDoesNotReviveAJobThatHasEnded() {
        NavigableMap<Long, String> troubles =
                troubles(600, 0, () -> committed = second < 400 ? Math.min(second, 200) : 300);

        assertThat(troubles.lastKey()).isBetween(200L, 250L);
    }

    @Test
    void recordsThatAMemberDeletesAfterItsNextCommitAreNotLost() {
        isMember = true;
        assertThat(troubles(60, 0, () -> committed = end())).isEmpty();

        logStart = end();

        assertThat(report().findings()).extracting(Finding::cause).doesNotContain("RECORDS_DELETED");
    }

    @Test
    void noSkipIsClaimedJustAfterAChangeOfLeader() {
        runFor(1, 2);
        answers.add(new OffsetAnswer(0, "NO_COMMIT", "g", "orders", 0, -1, -1, "app", MEMBER.host()));
        answers.add(new OffsetAnswer(5_000, "LATEST", "", "orders", 0, 664, 0, "app", MEMBER.host(), true));

        assertThat(report().findings()).noneMatch(each -> each.text().contains("skipped"));
    }

    @Test
    void aBeginningWithoutASkipIsToldAlsoAfterAChangeOfLeader() {
        runFor(1, 2);
        answers.add(new OffsetAnswer(0, "NO_COMMIT", "g", "orders", 0, -1, -1, "app", MEMBER.host()));
        answers.add(new OffsetAnswer(0, "EARLIEST", "", "orders", 0, 0, 0, "app", MEMBER.host(), true));

        assertThat(report().findings()).extracting(Finding::cause).contains("READING_BEGAN");
    }

    /** Each step is a kind of answer, and its time in seconds after the member has joined. */
    @ParameterizedTest
    @CsvSource({
        "app, NO_COMMIT@0 LATEST@0, RECORDS_SKIPPED",
        "app, NO_COMMIT@0 BY_TIME@0, RECORDS_SKIPPED",
        "app, NO_COMMIT@0 EARLIEST@0, READING_BEGAN",
        "app, NO_COMMIT@0 EARLIEST@0 LATEST@5, READING_BEGAN",
        "app, EARLIEST@0 NO_COMMIT@5 LATEST@5, RECORDS_SKIPPED",
        "app, NO_COMMIT@0 EARLIEST@0 LATEST@0, ",
        "app, NO_COMMIT@0 LATEST@0 EARLIEST@5, ",
        "app, LATEST@0, ",
        "app, NO_COMMIT@50 LATEST@50, ",
        "monitor, NO_COMMIT@0 LATEST@0, "
    })
    void onlyAMemberWithoutAnOffsetBeginsWhereItAsks(String client, String steps, @Nullable String cause) {
        runFor(1, 2);
        for (String step : steps.split(" ", -1)) {
            String[] parts = step.split("@", 2);
            answers.add(new OffsetAnswer(
                    Long.parseLong(parts[1]) * 1_000,
                    parts[0],
                    parts[0].equals("NO_COMMIT") ? "g" : "",
                    "orders",
                    0,
                    parts[0].equals("EARLIEST") ? 0 : 50,
                    0,
                    client,
                    MEMBER.host()));
        }

        assertThat(report().findings())
                .filteredOn(each -> each.text().contains("began at"))
                .extracting(Finding::cause)
                .containsExactlyElementsOf(Stream.ofNullable(cause).toList());
    }

    private void runFor(int seconds, int period) {
        if (isMember != (second % period < seconds)) {
            isMember = !isMember;
            events.add(new GroupEventReport(
                    second * 1_000,
                    "g",
                    true,
                    isMember ? "MEMBER_JOINED" : "MEMBER_LEFT",
                    hasNewIds ? new GroupMember("m", "app" + second / period, MEMBER.host()) : MEMBER,
                    0,
                    ""));
        }
    }

    /** The cause in the answer about the cluster, by second. A member's fetch is seen a second after its records. */
    private NavigableMap<Long, String> troubles(long seconds, int phase, Runnable step) {
        NavigableMap<Long, String> troubles = new TreeMap<>();
        for (second = 0; second < seconds; second++) {
            step.run();
            if (second % 15 == phase) {
                marks.onChecked(List.of(new CommitMarks.Seen(
                        "g", ORDERS, committed, logStart, Evidence.readableEnd(leader(), committed))));
            }
            ClusterDiagnosis.of(evidence()).findings().stream()
                    .filter(Finding::trouble)
                    .forEach(each -> troubles.put(second, each.cause()));
            if (isMember) {
                watch.onFetch(ORDERS.asKafkas(), CONNECTION, "app", stableEnd(), false);
            }
        }
        return troubles;
    }

    private WhyReport report() {
        return Objects.requireNonNull(GroupDiagnosis.of(evidence(), "g"));
    }

    private long end() {
        return 10 * second;
    }

    private long stableEnd() {
        return openSince < 0 ? end() : 10 * openSince;
    }

    private ReplicaState leader() {
        var open = openSince < 0
                ? null
                : new LeaderState.BlockingTransaction(7, 0, stableEnd(), hasProducerStopped ? second * 1_000 : 0);
        return new ReplicaState(
                "orders",
                0,
                1,
                0,
                logStart,
                end(),
                stableEnd(),
                end(),
                -1,
                new ReplicaState.LogSize(0, 0, 1, 0),
                new LeaderState(0, List.of(1), 1, List.of(), true, 0, false, open, null, List.of()));
    }

    private Evidence evidence() {
        List<GroupMember> members = isMember ? List.of(MEMBER) : List.of();
        var group = new CoordinatedGroup(
                "g",
                "classic",
                isMember ? "Stable" : "Empty",
                members.size(),
                List.of(new CoordinatedGroup.Committed("orders", 0, committed)),
                members.stream()
                        .map(each -> new AssignedMember(each, List.of(ORDERS)))
                        .toList());
        var details =
                new GroupFacts.GroupDetails(group, List.of(), members, null, List.of(), null, false, marks.of("g"));
        var node = new NodeFacts(
                List.of(),
                0,
                List.of(),
                List.of(),
                false,
                List.of(),
                new NodeHealth("WELL", false, true, List.of(), List.of(), List.of()),
                new NodeFacts.RefusedClients(List.of(), List.of()),
                List.of());
        return new Evidence(
                ClusterImage.empty(),
                new TopicSettings(setting -> null),
                second * 1_000,
                new Evidence.Nodes(1, new QuorumState(1, List.of()), Set.of(), Map.of(1, node), Map.of(), Map.of()),
                Map.of(
                        1,
                        new GroupFacts(
                                true,
                                false,
                                List.of(details),
                                events.subList(Math.max(0, events.size() - 64), events.size()),
                                List.of(),
                                List.of(),
                                answers,
                                List.of())),
                Map.of(ORDERS, leader()),
                Map.of(),
                Map.of(),
                ProgressFindings.suspects(details)
                        .collect(Collectors.toMap(
                                name -> name,
                                name -> Map.of(1, watch.ask(name.asKafkas()).orElseThrow()))),
                Map.of(),
                List.of(new CoordinatedTransaction(
                        "sink", 7, 0, "Ongoing", 900_000, (second - openSince) * 1_000, List.of(ORDERS))));
    }
}
