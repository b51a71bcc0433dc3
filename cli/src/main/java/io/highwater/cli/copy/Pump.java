package io.highwater.cli.copy;

import io.highwater.cli.transfer.BatchReader;
import io.highwater.cli.transfer.EpochMark;
import io.highwater.cli.transfer.Lane;
import io.highwater.cli.transfer.LaneWriter;
import io.highwater.cli.transfer.Leaders;
import io.highwater.cli.transfer.NewBatch;
import io.highwater.cli.transfer.Step;
import io.highwater.cli.transfer.TopicFailure;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.ThreadPool;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/** Moves the records of flows in steps, and keeps their marks. A second thread reads the next step while this one writes. */
final class Pump implements AutoCloseable {
    /** A mark has a point for each, and may have 4,096 characters. */
    private static final int MAX_MARKED_BATCHES = 64;

    /** A log with its source's offsets shows how far it is, so its mark may lag. */
    private static final long MARK_EVERY_MS = 10_000;

    /** So old may the time in the mark of an idle partition get, if it matters. */
    private static final long MAX_IDLE_MARK_MS = 60_000;

    /** Between two fetches of a copy that has caught up. */
    private static final long POLL_MS = 50;

    private final Leaders readers;
    private final BatchReader reader;
    private final LaneWriter writer;
    private final MarkStore marks;
    private final ExecutorService reading = ThreadPool.single("highwater-copy", ThreadPool.LIMITED_BY_CALLER);
    private long markedAtMs = Clock.SYSTEM.monotonicMs();
    private long pollAtMs = markedAtMs;

    Pump(Leaders readers, LaneWriter writer, MarkStore marks) {
        this.readers = readers;
        this.reader = new BatchReader(readers);
        this.writer = writer;
        this.marks = marks;
    }

    /**
     * After a failure, the flows cannot be used any more.
     *
     * @param follows whether to go on beyond the goals of the flows
     * @param goesOn is asked before each step
     */
    void run(List<Flow> flows, boolean follows, BooleanSupplier goesOn) throws IOException, InterruptedException {
        Set<Flow> turns = new LinkedHashSet<>(flows);
        Future<List<Flow.Piece>> ahead = readAhead(turns, follows, goesOn);
        while (ahead != null) {
            List<Flow.Piece> pieces = resultOf(ahead);
            ahead = readAhead(turns, follows, goesOn);
            write(pieces);
            if (Clock.SYSTEM.monotonicMs() - markedAtMs >= MARK_EVERY_MS) {
                writer.confirm(CopySession.lanesOf(flows)); // an idle log can lose records too
                mark(flows.stream().filter(Pump::isMarkOld).toList(), false);
            }
        }
    }

    /** Stores how far the flows are written. */
    void mark(Collection<Flow> flows, boolean isFinished) throws IOException, InterruptedException {
        Map<MarkStore.Key, Mark> all = new HashMap<>();
        flows.forEach(flow ->
                flow.outlets.forEach(outlet -> addMark(all, flow, flow.written, outlet, List.of(), isFinished)));
        marks.save(all);
        markedAtMs = Clock.SYSTEM.monotonicMs();
    }

    /** Gives new logs the first offsets of their sources. */
    void skipToStart(List<Flow> flows) throws IOException, InterruptedException {
        Map<Lane, List<NewBatch>> batches = new LinkedHashMap<>();
        for (Flow flow : flows) {
            Outlet outlet = flow.outlets.getFirst();
            outlet.packer.skipTo(flow.read.next());
            batches.put(outlet.lane, outlet.packer.take());
        }
        writer.write(new Step(batches));
    }

    private static boolean isMarkOld(Flow flow) {
        Sides sides = flow.job.sides;
        return flow.written.next() != flow.marked.next()
                || (sides.maySourceBeCompacted()
                        && flow.written.sinceMs() - flow.marked.sinceMs()
                                > Math.min(MAX_IDLE_MARK_MS, sides.tombstoneMs() / 4));
    }

    private @Nullable Future<List<Flow.Piece>> readAhead(Set<Flow> turns, boolean follows, BooleanSupplier goesOn) {
        turns.removeIf(flow -> !follows && !flow.isBehind());
        return !turns.isEmpty() && goesOn.getAsBoolean() ? reading.submit(() -> read(turns, follows)) : null;
    }

    private List<Flow.Piece> read(Set<Flow> turns, boolean follows) throws IOException, InterruptedException {
        Clock.SYSTEM.sleep(Math.max(0, pollAtMs - Clock.SYSTEM.monotonicMs()));
        long startMs = Clock.SYSTEM.monotonicMs();
        long askedAtMs = Clock.SYSTEM.wallMs();
        Map<TopicIdPartition, BatchReader.Range> ranges = new LinkedHashMap<>();
        turns.forEach(flow -> ranges.put(
                flow.source,
                new BatchReader.Range(flow.read.next(), follows ? Long.MAX_VALUE : flow.goal(), flow.isBehind())));
        var chunks = reader.fetch(ranges, Step.MAX_BYTES, IsolationLevel.READ_COMMITTED);
        List<Flow> answered =
                turns.stream().filter(flow -> chunks.containsKey(flow.source)).toList();
        checkEpochs(answered.stream()
                .filter(flow -> flow.meetsNewEpoch(Objects.requireNonNull(chunks.get(flow.source))))
                .toList());
        List<Flow.Piece> pieces = new ArrayList<>();
        boolean hasMoved = false;
        for (Flow flow : answered) {
            BatchReader.Chunk chunk = Objects.requireNonNull(chunks.get(flow.source));
            pieces.add(flow.take(chunk, askedAtMs, follows, reader));
            if (!chunk.isEmpty()) { // a response has room for only some partitions, so they take turns
                hasMoved = true;
                turns.remove(flow);
                turns.add(flow);
            }
        }
        pollAtMs = follows && !(hasMoved && turns.stream().anyMatch(Flow::isBehind)) ? startMs + POLL_MS : startMs;
        return pieces;
    }

    /** Fails if a source has lost records that its flow has read. */
    void checkEpochs(List<Flow> flows) throws IOException, InterruptedException {
        Map<TopicIdPartition, EpochMark> epochs = new HashMap<>();
        flows.forEach(flow -> epochs.put(flow.source, flow.read.epoch()));
        Map<TopicIdPartition, Long> ends = EpochMark.epochEnds(epochs, readers);
        flows.forEach(flow -> flow.onEpochEnd(ends.getOrDefault(flow.source, Long.MAX_VALUE)));
    }

    private void write(List<Flow.Piece> pieces) throws IOException, InterruptedException {
        Map<Lane, List<NewBatch>> placed = new LinkedHashMap<>();
        Map<MarkStore.Key, Mark> news = new HashMap<>();
        for (Flow.Piece piece : pieces) {
            Flow flow = piece.flow();
            if (flow.job.keepsOffsets) {
                placed.put(flow.outlets.getFirst().lane, piece.batches().getFirst());
            }
            if (piece.progress().hasMissed() != flow.marked.hasMissed()
                    || piece.progress().isDoubted() != flow.marked.isDoubted()) {
                flow.outlets.forEach(outlet -> addMark(news, flow, piece.progress(), outlet, List.of(), false));
            }
        }
        marks.save(news);
        writer.write(new Step(placed));
        List<Flow.Piece> renumbered =
                pieces.stream().filter(piece -> !piece.flow().job.keepsOffsets).toList();
        int longest = renumbered.stream()
                .flatMap(piece -> piece.batches().stream())
                .mapToInt(List::size)
                .max()
                .orElse(0);
        for (int done = 0; done < longest; done += MAX_MARKED_BATCHES) {
            writeMarked(renumbered, done);
        }
        pieces.forEach(piece -> piece.flow().onWritten(piece));
    }

    /** The next batches of each lane that gets new offsets. Its mark says first what each of them stands for. */
    private void writeMarked(List<Flow.Piece> pieces, int done) throws IOException, InterruptedException {
        Map<Lane, List<NewBatch>> batches = new LinkedHashMap<>();
        Map<MarkStore.Key, Mark> ahead = new HashMap<>();
        Map<Outlet, Mark.Point> reached = new HashMap<>();
        for (Flow.Piece piece : pieces) {
            if (piece.batches().stream().allMatch(all -> all.size() <= done)) {
                continue;
            }
            for (int index = 0; index < piece.batches().size(); index++) {
                Outlet outlet = piece.flow().outlets.get(index);
                List<NewBatch> all = piece.batches().get(index);
                int end = Math.min(all.size(), done + MAX_MARKED_BATCHES);
                List<NewBatch> slice = all.subList(Math.min(done, end), end);
                List<Mark.Point> points = Stream.concat(
                                slice.stream().map(Pump::pointBehind),
                                end == all.size() ? Stream.of(piece.ends().get(index)) : Stream.empty())
                        .toList();
                addMark(ahead, piece.flow(), piece.progress(), outlet, points, false);
                batches.put(outlet.lane, slice);
                reached.put(outlet, points.getLast());
            }
        }
        marks.save(ahead);
        writer.write(new Step(batches));
        reached.forEach((outlet, point) -> outlet.written = point);
    }

    private static Mark.Point pointBehind(NewBatch batch) {
        return new Mark.Point(batch.sourceEnd(), batch.nextSequence());
    }

    private void addMark(
            Map<MarkStore.Key, Mark> all,
            Flow flow,
            Flow.Progress progress,
            Outlet outlet,
            List<Mark.Point> ahead,
            boolean isFinished) {
        if (!outlet.lane.isBlind()) {
            List<Mark.Point> points =
                    Stream.concat(Stream.of(outlet.written), ahead.stream()).toList();
            all.put(outlet.key, flow.job.markOf(flow, progress, writer.placeOf(outlet.lane), points, isFinished));
        }
        flow.marked = progress;
    }

    private static List<Flow.Piece> resultOf(Future<List<Flow.Piece>> read) throws IOException, InterruptedException {
        try {
            return read.get();
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case IOException failure -> throw failure;
                case TopicFailure failure -> throw failure;
                case Error error -> throw error;
                case null, default -> throw new IllegalStateException("cannot read the source", e);
            }
        }
    }

    /** The thread uses connections that are closed next. */
    @Override
    public void close() {
        reading.shutdownNow();
        var unused = ThreadPool.stop(
                reading,
                TimeUnit.MILLISECONDS.toSeconds(readers.cluster().connection().timeoutMs()));
    }
}
