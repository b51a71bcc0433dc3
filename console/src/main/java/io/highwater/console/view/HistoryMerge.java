package io.highwater.console.view;

import io.highwater.broker.inspection.InspectionRequest;
import io.highwater.broker.metrics.WriteTimes;
import io.highwater.broker.observe.history.BrokerHistory.Lag;
import io.highwater.broker.observe.history.BrokerHistory.Mark;
import io.highwater.broker.observe.history.BrokerHistory.Metadata;
import io.highwater.broker.observe.history.BrokerHistory.Rates;
import io.highwater.broker.observe.history.BrokerHistory.Sample;
import io.highwater.broker.observe.history.History;
import io.highwater.broker.observe.history.HistoryQuery;
import io.highwater.broker.observe.history.PartitionCounts;
import io.highwater.broker.observe.status.CoordinatedGroups;
import io.highwater.console.view.HistoryReport.Event;
import io.highwater.console.view.HistoryReport.Point;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Makes one {@link HistoryReport} of the brokers' histories. Pure. */
final class HistoryMerge {
    private final HistoryQuery query;
    private final Map<Integer, ReceivedHistory> brokers;
    private final List<Point> points = new ArrayList<>();
    private final List<Event> events = new ArrayList<>();
    private final ControllerMarks controllers;
    private List<Integer> ranBefore = List.of();

    private HistoryMerge(HistoryQuery query, Map<Integer, ReceivedHistory> brokers) {
        this.query = query;
        this.brokers = brokers;
        this.controllers = new ControllerMarks(brokers.values());
    }

    /** @param registered all brokers, also those without an answer */
    static HistoryReport merge(
            HistoryQuery query, Map<Integer, ReceivedHistory> brokers, Set<Integer> registered, long askedWallMs) {
        HistoryMerge merge = new HistoryMerge(query, brokers);
        long endMs = Math.floorDiv(askedWallMs - ReceivedHistory.GRACE_MS, History.STEP_MS) * History.STEP_MS;
        for (long atMs = endMs - History.KEPT_MS + 2 * History.STEP_MS; atMs <= endMs; atMs += History.STEP_MS) {
            merge.addPoint(atMs);
        }
        merge.addMarks();
        long startMs =
                merge.points.isEmpty() ? askedWallMs : merge.points.get(0).wallMs();
        merge.events.removeIf(each -> each.wallMs() < startMs);
        merge.events.sort(Comparator.comparingLong(Event::wallMs));
        Coverage coverage = merge.gaps(registered).at(askedWallMs);
        return new HistoryReport(
                History.STEP_MS, query.topicId(), merge.points, merge.events, coverage.gaps(), coverage);
    }

    private void addPoint(long wallMs) {
        Map<Integer, Sample> samples = new TreeMap<>();
        brokers.forEach((id, history) -> {
            Sample sample = history.sampleAt(wallMs);
            if (sample != null) {
                samples.put(id, sample);
            }
        });
        controllers.onStep(wallMs);
        Map<String, Number> values = new TreeMap<>();
        Set<Integer> missing = new TreeSet<>();
        if (!samples.isEmpty()) {
            Metadata newest = samples.values().stream()
                    .map(Sample::metadata)
                    .max(Comparator.comparing((Metadata each) -> each.partitions() != null)
                            .thenComparingLong(Metadata::offset))
                    .orElseThrow();
            if (query.group() != null) {
                putLag(wallMs, values);
            } else {
                missing.addAll(ranBefore); // one that has died during this step had traffic in it
                missing.addAll(newest.running());
                missing.removeAll(putRates(samples, values));
                if (!missing.isEmpty()) {
                    values.values().removeIf(sum -> sum.floatValue() == 0); // "at least 0" says nothing
                }
            }
            if (query.equals(HistoryQuery.CLUSTER)) {
                putPartitions(newest.partitions(), values);
                samples.values().forEach(sample -> putLatency(sample.writes(), values));
            }
            ranBefore = newest.running();
        }
        if (!samples.isEmpty() || !points.isEmpty()) {
            points.add(new Point(wallMs, values, List.copyOf(missing)));
        }
    }

    /** While a group moves, two coordinators have a lag for it. */
    private void putLag(long wallMs, Map<String, Number> values) {
        brokers.values().stream()
                .flatMap(each -> Stream.ofNullable(each.lagAt(wallMs)))
                .max(Comparator.comparingLong(Lag::atMs))
                .ifPresent(lag -> values.put("lag", lag.records()));
    }

    /** Returns the brokers that are in the sums. */
    private static Set<Integer> putRates(Map<Integer, Sample> samples, Map<String, Number> values) {
        Set<Integer> counted = new TreeSet<>();
        samples.forEach((id, sample) -> {
            Rates rates = sample.rates();
            if (rates != null) {
                counted.add(id);
                values.merge("recordsIn", rates.recordsIn(), HistoryMerge::sum);
                values.merge("bytesIn", rates.bytesIn(), HistoryMerge::sum);
                values.merge("bytesOut", rates.bytesOut(), HistoryMerge::sum);
            }
        });
        return counted;
    }

    private static void putPartitions(@Nullable PartitionCounts counts, Map<String, Number> values) {
        if (counts != null) {
            values.put("underReplicated", counts.underReplicated());
            values.put("atMinIsr", counts.atMinIsr());
            values.put("underMinIsr", counts.underMinIsr());
            values.put("offline", counts.offline());
        }
    }

    /** Quantiles cannot be added up, so these are of the slowest broker. */
    private static void putLatency(WriteTimes.@Nullable Quantiles writes, Map<String, Number> values) {
        if (writes != null) {
            values.merge("writeMedianMs", writes.medianMs(), HistoryMerge::max);
            values.merge("writeP99Ms", writes.p99Ms(), HistoryMerge::max);
        }
    }

    private static Number sum(Number one, Number other) {
        return one.floatValue() + other.floatValue();
    }

    private static Number max(Number one, Number other) {
        return Math.max(one.floatValue(), other.floatValue());
    }

    /** Of the brokers that have seen an event, the first one knows its time best. */
    private void addMarks() {
        List<Mark> all = new ArrayList<>();
        for (ReceivedHistory each : brokers.values()) {
            each.history()
                    .marks()
                    .forEach(mark -> all.add(new Mark(
                            each.toWallMs(mark.atMs()),
                            mark.kind(),
                            mark.number(),
                            mark.afterOffset(),
                            mark.lastOffset())));
        }
        all.sort(Comparator.comparingLong(Mark::atMs));
        events.addAll(controllers.events()); // first, so that an election precedes other marks of the same time
        List<Mark> distinct = new ArrayList<>();
        for (Mark mark : all) {
            if (distinct.stream().noneMatch(known -> isSame(known, mark))) {
                distinct.add(mark);
                events.add(new Event(mark.atMs(), mark.kind(), mark.number()));
            }
        }
    }

    private static boolean isSame(Mark one, Mark other) {
        return one.afterOffset() < other.lastOffset()
                && other.afterOffset() < one.lastOffset()
                && one.kind().equals(other.kind())
                && (one.number() == other.number() || one.kind().equals(Mark.ELECTIONS));
    }

    private Gaps gaps(Set<Integer> registered) {
        boolean isLeftOut =
                brokers.values().stream().anyMatch(each -> each.history().leftOut());
        return new Gaps()
                .when(registered.isEmpty(), "This node knows no broker yet.")
                .silent(registered, brokers.keySet(), "a part of the history may be missing")
                .when(
                        isLeftOut && query.group() == null,
                        "A broker keeps only its " + History.MAX_TOPICS
                                + " busiest topics, and this one was not always among them.")
                .when(
                        isLeftOut
                                && query.group() != null
                                && points.stream()
                                        .anyMatch(point -> point.values().isEmpty()),
                        "This group may be left out: a coordinator measures at most " + History.MAX_GROUPS
                                + " groups at a time, with " + CoordinatedGroups.MOST_OFFSETS + " offsets, in "
                                + InspectionRequest.MOST_POSITIONS + " partitions of each leader.")
                .when(
                        brokers.values().stream()
                                .anyMatch(each -> each.history().moreMarks()),
                        "Only the last " + History.MAX_MARKS + " events are marked.");
    }
}
