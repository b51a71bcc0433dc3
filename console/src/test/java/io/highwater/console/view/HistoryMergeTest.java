package io.highwater.console.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.metrics.WriteTimes;
import io.highwater.broker.observe.history.BrokerHistory;
import io.highwater.broker.observe.history.BrokerHistory.Election;
import io.highwater.broker.observe.history.BrokerHistory.Lag;
import io.highwater.broker.observe.history.BrokerHistory.Mark;
import io.highwater.broker.observe.history.BrokerHistory.Metadata;
import io.highwater.broker.observe.history.BrokerHistory.Rates;
import io.highwater.broker.observe.history.BrokerHistory.Sample;
import io.highwater.broker.observe.history.History;
import io.highwater.broker.observe.history.HistoryQuery;
import io.highwater.broker.observe.history.PartitionCounts;
import io.highwater.console.view.HistoryReport.Point;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Two brokers over six steps. Each has as many records a second as its id, and a clock of its own. */
class HistoryMergeTest {
    private static final long START_MS = 1_800_000_000_000L;
    private static final long NOW_MS = 53_000;
    private static final HistoryQuery GROUP = new HistoryQuery(null, "g");

    private final Map<Integer, ReceivedHistory> answers = new TreeMap<>();

    @Test
    void aSumIsWholeOrNamesWhoIsMissingWhateverSamplesABrokerHasAndWhenItTakesThem() {
        for (int steps = 0; steps < 64; steps++) {
            for (int earlyMs = 0; earlyMs < History.STEP_MS; earlyMs += 500) {
                answer(1, samples(1, 0b111111, 0), List.of(), List.of());
                answer(2, samples(2, steps, earlyMs), List.of(), List.of());

                List<Point> points = merge(HistoryQuery.CLUSTER).points().stream()
                        .filter(each -> each.wallMs() >= START_MS)
                        .toList();

                assertThat(points).hasSize(6);
                for (int step = 0; step < 6; step++) {
                    Point point = points.get(step);
                    String found = point.values().get("recordsIn") + " " + point.missing();
                    assertThat(found)
                            .isIn(((steps >> step) & 1) == 1 ? List.of("3.0 []") : List.of("3.0 []", "1.0 [2]"));
                    assertThat(point.values())
                            .containsEntry("underReplicated", 4)
                            .containsEntry("writeP99Ms", point.missing().isEmpty() ? 20f : 10f);
                }
            }
        }
    }

    @Test
    void whatNobodyKnowsIsNoZero() {
        answer(1, samples(1, 0b100001, 0), List.of(), List.of());

        HistoryReport report = merge(HistoryQuery.CLUSTER);

        assertThat(report.points().subList(2, 5)).allMatch(each -> each.values().isEmpty());
        assertThat(report.points().get(5).values()).containsKey("recordsIn").doesNotContainKey("bytesOut");
        assertThat(report.gaps())
                .isEqualTo(report.coverage().gaps())
                .containsExactly("No answer came from broker 2, so a part of the history may be missing.");
    }

    @Test
    void aFencedBrokerIsMissingOnlyUntilTheStepOfItsDeath() {
        List<Sample> samples = new ArrayList<>(samples(1, 0b111, 0));
        for (long atMs = 30_000; atMs < NOW_MS; atMs += History.STEP_MS) {
            samples.add(new Sample(clock(1, atMs), new Metadata(9, 1, List.of(1), null), new Rates(1, 1, 1), null));
        }
        answer(1, samples, List.of(), List.of());

        HistoryReport report = merge(HistoryQuery.CLUSTER);

        assertThat(report.points()).extracting(each -> each.missing().size()).containsExactly(1, 1, 1, 1, 0, 0);
    }

    @Test
    void aLagFollowsItsCoordinatorAndCountsOnce() {
        answer(1, samples(1, 0b111111, 0), List.of(new Lag(clock(1, 20_000), 7)), List.of());
        answer(2, List.of(), List.of(new Lag(clock(2, 5_000), 5)), List.of());

        assertThat(merge(GROUP).points())
                .extracting(each -> each.values().get("lag"))
                .containsExactly(null, 5L, 7L, 7L, 7L, null);
    }

    @Test
    void anEventIsMarkedOnceAlsoIfABrokerLearnsOfItLate() {
        answer(1, samples(1, 1, 0), List.of(), List.of(new Mark(clock(1, 40_000), Mark.ELECTIONS, 9, 3, 30)));
        answer(
                2,
                List.of(),
                List.of(),
                List.of(
                        new Mark(clock(2, 1), Mark.ELECTIONS, 4, 3, 10),
                        new Mark(clock(2, 2), Mark.ELECTIONS, 5, 10, 20)));

        assertThat(merge(GROUP).marks())
                .extracting(each -> each.wallMs() - START_MS)
                .containsExactly(1L, 2L);
    }

    /** The former controller elects leaders at 1 s. Controller 7 follows it, and may fence a broker 5 ms later. */
    @Test
    void anElectionIsMarkedOnceAndBeforeWhatTheNewControllerDoesWhoeverHasSeenItAndHowLate() {
        for (long electedMs = 10_500; electedMs < 20_000; electedMs += 1_000) {
            for (long lateMs : List.of(0L, 20L, 3_000L, 25_000L)) {
                for (boolean fences : List.of(false, true)) {
                    seesElection(1, electedMs, fences);
                    seesElection(2, electedMs + lateMs, fences);

                    List<HistoryReport.Event> marks =
                            merge(HistoryQuery.CLUSTER).marks();

                    String name = "at %d ms, %d ms late, fences %b".formatted(electedMs, lateMs, fences);
                    assertThat(marks)
                            .as(name)
                            .extracting(each -> each.kind() + " " + each.number())
                            .isEqualTo(List.of("ELECTIONS 1", "CONTROLLER 7", "FENCED 9")
                                    .subList(0, fences ? 3 : 2));
                    assertThat(marks.get(1).wallMs() - START_MS - electedMs)
                            .as(name)
                            .isZero();
                }
            }
        }
    }

    @Test
    void aControllerThatWasActiveOnlyBetweenTwoSamplesIsMarkedToo() {
        for (int broker = 1; broker <= 2; broker++) {
            long atMs = clock(broker, 11_000 + 3_000 * broker);
            answer(
                    broker,
                    samples(broker, 0b111111, 0),
                    List.of(),
                    List.of(),
                    List.of(new Election(atMs, 1, 5, 1), new Election(atMs + 1_000, 2, 6, 1)));
        }

        assertThat(merge(HistoryQuery.CLUSTER).marks())
                .containsExactly(
                        new HistoryReport.Event(START_MS + 14_000, Mark.CONTROLLER, 1),
                        new HistoryReport.Event(START_MS + 15_000, Mark.CONTROLLER, 2));
    }

    @Test
    void aTimeWithoutAControllerIsMarkedAtBothEndsAlsoIfTheSameNodeReturns() {
        List<Sample> samples = IntStream.range(0, 6)
                .mapToObj(step -> new Sample(
                        clock(1, step * History.STEP_MS),
                        new Metadata(1, step == 2 || step == 3 ? -1 : 1, List.of(1, 2), null),
                        null,
                        null))
                .toList();
        for (boolean isNoted : List.of(true, false)) {
            answer(
                    1,
                    samples,
                    List.of(),
                    List.of(),
                    isNoted ? List.of(new Election(clock(1, 34_000), 1, 5, 1)) : List.of());

            assertThat(merge(HistoryQuery.CLUSTER).marks())
                    .containsExactly(
                            new HistoryReport.Event(START_MS + 20_000, Mark.NO_CONTROLLER, -1),
                            new HistoryReport.Event(START_MS + (isNoted ? 34_000 : 40_000), Mark.CONTROLLER, 1));
        }
    }

    @Test
    void limitsAreNamed() {
        answer(1, samples(1, 1, 0), List.of(), List.of());
        answers.put(
                2,
                new ReceivedHistory(new BrokerHistory(0, List.of(), List.of(), List.of(), List.of(), true, true), 0));

        assertThat(merge(GROUP).coverage().gaps().toString()).contains("at most 500 groups", "last 500 events");
        assertThat(merge(new HistoryQuery("id", null)).coverage().gaps().toString())
                .contains("500 busiest topics");
    }

    private void seesElection(int broker, long seenMs, boolean fences) {
        List<Sample> samples = new ArrayList<>();
        for (long atMs = 0; atMs < NOW_MS; atMs += History.STEP_MS) {
            long offset = atMs < 1_000 ? 1 : atMs < seenMs ? 2 : 4;
            Metadata metadata = new Metadata(offset, atMs < seenMs ? 8 : 7, List.of(1, 2), null);
            samples.add(new Sample(clock(broker, atMs), metadata, null, null));
        }
        List<Mark> marks = List.of(
                new Mark(clock(broker, 1_000), Mark.ELECTIONS, 1, 1, 2),
                new Mark(clock(broker, seenMs + 5), Mark.FENCED, 9, 3, 4));
        List<Election> elections = List.of(new Election(clock(broker, seenMs), 7, 5, 2));
        answer(broker, samples, List.of(), marks.subList(0, fences ? 2 : 1), elections);
    }

    /** @param steps a bit for each */
    private static List<Sample> samples(int broker, int steps, long earlyMs) {
        Metadata metadata = new Metadata(1, 2, List.of(1, 2), new PartitionCounts(4, 0, 0, 0));
        return IntStream.range(0, 6)
                .filter(step -> ((steps >> step) & 1) == 1)
                .mapToObj(step -> new Sample(
                        clock(broker, step * History.STEP_MS - earlyMs),
                        metadata,
                        new Rates(broker, 0, 0),
                        new WriteTimes.Quantiles(broker, 10f * broker)))
                .toList();
    }

    private static long clock(int broker, long sinceStartMs) {
        return broker * -77_777_777L + sinceStartMs;
    }

    private void answer(int broker, List<Sample> samples, List<Lag> lags, List<Mark> marks) {
        answer(broker, samples, lags, marks, List.of());
    }

    private void answer(int broker, List<Sample> samples, List<Lag> lags, List<Mark> marks, List<Election> elections) {
        answers.put(
                broker,
                new ReceivedHistory(
                        new BrokerHistory(clock(broker, NOW_MS), samples, lags, marks, elections, false, false),
                        START_MS + NOW_MS));
    }

    private HistoryReport merge(HistoryQuery query) {
        return HistoryMerge.merge(query, answers, Set.of(1, 2), START_MS + NOW_MS);
    }
}
