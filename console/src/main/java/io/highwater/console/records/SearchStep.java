package io.highwater.console.records;

import io.highwater.broker.peer.FetchedBatch.Outcome;
import io.highwater.console.records.SearchCursor.Range;
import io.highwater.console.schema.RecordDecoder;
import io.highwater.console.view.Coverage;
import io.highwater.controlplane.TopicView;
import io.highwater.storage.validation.RecordPreviews;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/** One step of a search: reads on in each partition, and merges their matches by time. The thread of searches. */
final class SearchStep {
    /** Shared by the partitions, after decompression. Each may read as much as one fetch brings. */
    static final int MAX_BYTES = 32 << 20;

    private final TopicView topic;
    private final RecordQuery query;
    private final Map<Integer, PartitionScan> scans = new LinkedHashMap<>();
    private final List<SearchReport.Waiting> waiting = new ArrayList<>();
    private final LeaderReads leaders;
    private final boolean isFirst;
    private List<FoundRecord> found = List.of();

    /** How many partitions have had their turn. The others come first in the next step. */
    private int visited;

    /** The cursor is null for the first step; otherwise it names only partitions that the topic has. */
    SearchStep(
            LeaderReads.Sender sender,
            TopicView topic,
            RecordQuery query,
            @Nullable SearchCursor cursor,
            RecordPreviews.Limits limits,
            @Nullable RecordDecoder decoder) {
        this.topic = topic;
        this.query = query;
        this.isFirst = cursor == null;
        Map<Integer, Range> ranges = new LinkedHashMap<>();
        if (cursor != null) {
            cursor.ranges().forEach(each -> ranges.put(each.partition(), each));
        }
        if (cursor == null || query.origin() == RecordQuery.Origin.NOW) {
            // A partition that is added while the tail is followed is read from its start.
            long offset = cursor == null ? -1 : 0;
            IntStream.rangeClosed(query.firstPartition(), lastPartition())
                    .forEach(index -> ranges.putIfAbsent(index, new Range(index, offset, offset, query.limit())));
        }
        leaders = new LeaderReads(
                sender, ranges.keySet().stream().map(topic.partitions()::get).toList());
        var reader = new MatchReader(query.wanted().asFilter(), limits, decoder);
        ranges.forEach((index, range) ->
                scans.put(index, new PartitionScan(topic.partitions().get(index), range, query, leaders, reader)));
    }

    /** Returns the matches, each with the outcome of its transaction. Makes at least one attempt, however late it is. */
    List<FoundRecord> run(KnownMarkers known, BooleanSupplier isLate) {
        List<FoundRecord> matches = find(isLate);
        var markers = new MarkerSearch(leaders, known, isLate);
        matches.stream()
                .filter(each -> each.outcome() == Outcome.UNKNOWN)
                .forEach(each -> markers.expect(topic.partitions().get(each.partition()), each));
        found = new ArrayList<>();
        Set<Integer> postponed = new HashSet<>();
        for (FoundRecord match : matches) {
            try {
                if (!postponed.contains(match.partition())) {
                    found.add(withOutcome(match, markers));
                    continue;
                }
            } catch (IOException | KafkaException e) {
                postponed.add(match.partition());
                waiting.removeIf(each -> each.partition() == match.partition());
                waiting.add(new SearchReport.Waiting(match.partition(), String.valueOf(e.getMessage())));
            }
            scanOf(match).unread(match.preview().offset());
        }
        return found;
    }

    /** The same, but a match whose marker cannot be reached now is returned with an unknown outcome. */
    List<FoundRecord> runWithoutPostponing(KnownMarkers known, BooleanSupplier isLate) {
        var markers = new MarkerSearch(leaders, known, isLate);
        List<FoundRecord> matches = new ArrayList<>();
        for (FoundRecord match : find(isLate)) {
            try {
                matches.add(withOutcome(match, markers));
            } catch (IOException | KafkaException e) {
                matches.add(match);
            }
        }
        return matches;
    }

    /** The same, but looks for no markers. */
    List<FoundRecord> find(BooleanSupplier isLate) {
        if (isFirst) {
            fitAll(isLate);
        }
        scans.forEach((partition, scan) -> {
            if (visited > 0 && isLate.getAsBoolean()) {
                waiting.add(new SearchReport.Waiting(partition, "the time for one step was over"));
                return;
            }
            visited++;
            List<FoundRecord> matches = new ArrayList<>();
            try {
                scan.read(matches, Math.max(LeaderReads.FETCH_BYTES, MAX_BYTES / scans.size()), isLate);
            } catch (IOException | KafkaException e) {
                waiting.add(new SearchReport.Waiting(partition, String.valueOf(e.getMessage())));
            }
            merge(matches);
        });
        return found;
    }

    /** After {@link #run}, which began at {@code wallMs}. */
    SearchReport report(long wallMs) {
        List<PartitionScan> all = new ArrayList<>(scans.values());
        Collections.rotate(all, -visited);
        List<Range> unread = all.stream()
                .filter(scan -> !scan.hasEnded())
                .map(PartitionScan::range)
                .toList();
        List<SearchReport.Skipped> skipped =
                all.stream().flatMap(PartitionScan::skipped).toList();
        SearchReport.Undecoded undecoded = all.stream()
                .flatMap(PartitionScan::undecoded)
                .reduce((one, other) -> new SearchReport.Undecoded(one.records() + other.records(), one.reason()))
                .orElse(null);
        return new SearchReport(
                found.stream()
                        .map(each -> ShownRecord.of(each, query.wanted().matching()))
                        .toList(),
                unread.isEmpty() ? null : new SearchCursor(topic.id(), query.beganMs(), unread).toString(),
                all.stream().mapToLong(PartitionScan::passed).sum(),
                all.stream().mapToLong(PartitionScan::left).sum(),
                (int) all.stream().filter(scan -> !scan.hasBegun()).count(),
                waiting,
                skipped,
                undecoded,
                beyondEnd(),
                bounds(),
                Coverage.of(wallMs, SearchReport.gaps(waiting, skipped, undecoded)));
    }

    /** Before any is read, so that the moments of all leaders are close together. */
    private void fitAll(BooleanSupplier isLate) {
        for (PartitionScan scan : scans.values()) {
            try {
                scan.fitToLog();
            } catch (IOException | KafkaException e) {
                // The read meets the same failure, and reports it.
            }
            if (isLate.getAsBoolean()) {
                return;
            }
        }
    }

    private SearchReport.Bounds bounds() {
        RecordQuery.Wanted wanted = query.wanted();
        return new SearchReport.Bounds(
                topic.id().toString(),
                lastPartition() - query.firstPartition() + 1,
                topic.partitions().size(),
                wanted.sinceMs() == Long.MIN_VALUE ? null : wanted.sinceMs(),
                wanted.untilMs() == Long.MAX_VALUE ? null : wanted.untilMs());
    }

    private @Nullable String beyondEnd() {
        List<PartitionScan> tooShort = scans.values().stream()
                .filter(scan -> query.origin() == RecordQuery.Origin.OFFSET
                        && scan.highWatermark() >= 0
                        && scan.highWatermark() <= query.at())
                .toList();
        return tooShort.isEmpty()
                ? null
                : String.format(
                        Locale.ROOT,
                        "Offset %,d is not in %s yet: the next offset there is %s%,d.",
                        query.at(),
                        SearchReport.named(tooShort.stream()
                                .map(scan -> scan.range().partition())
                                .toList()),
                        tooShort.size() > 1 ? "at most " : "",
                        tooShort.stream()
                                .mapToLong(PartitionScan::highWatermark)
                                .max()
                                .orElseThrow());
    }

    private int lastPartition() {
        return Math.min(query.lastPartition(), topic.partitions().size() - 1);
    }

    private PartitionScan scanOf(FoundRecord match) {
        return Objects.requireNonNull(scans.get(match.partition()));
    }

    private FoundRecord withOutcome(FoundRecord match, MarkerSearch markers) throws IOException {
        return match.outcome() == Outcome.UNKNOWN
                ? match.with(markers.outcome(
                        topic.partitions().get(match.partition()),
                        match,
                        scanOf(match).markersEndOffset()))
                : match;
    }

    /** Not a sort: producers set any timestamps, and the cursor needs each partition's matches without a hole. */
    private void merge(List<FoundRecord> matches) {
        Queue<FoundRecord> earlier = new ArrayDeque<>(found);
        Queue<FoundRecord> added = new ArrayDeque<>(matches);
        found = new ArrayList<>();
        while (!earlier.isEmpty() || !added.isEmpty()) {
            boolean takesAdded =
                    earlier.isEmpty() || (!added.isEmpty() && precedes(added.element(), earlier.element()));
            FoundRecord next = (takesAdded ? added : earlier).remove();
            if (found.size() < query.limit()) {
                found.add(next);
            } else {
                scanOf(next).unread(next.preview().offset());
            }
        }
    }

    private boolean precedes(FoundRecord one, FoundRecord other) {
        int order = Long.compare(one.preview().timestampMs(), other.preview().timestampMs());
        return query.isBackward() ? order > 0 : order < 0;
    }
}
