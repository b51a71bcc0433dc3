package io.highwater.cli.copy;

import io.highwater.broker.boot.Reason;
import io.highwater.cli.transfer.ClusterRetries;
import io.highwater.cli.transfer.EpochMark;
import io.highwater.cli.transfer.Lane;
import io.highwater.cli.transfer.LaneWriter;
import io.highwater.cli.transfer.Leaders;
import io.highwater.cli.transfer.LogBounds;
import io.highwater.cli.transfer.TopicFailure;
import io.highwater.scheduling.Clock;
import io.highwater.storage.log.MoveState;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/** The connections and the open topics of a copy, until its first failure. For one thread. */
final class CopySession implements AutoCloseable {
    final CopyRun run;
    final MoveState move;
    final boolean isDryRun;
    final Leaders readers;
    final Leaders writers;
    final LaneWriter writer;
    final MarkStore marks;
    final Comparison comparison;
    final Pump pump;

    /** The first id for lanes that cannot see what earlier runs have written. */
    final long blindProducers = CopyNames.randomProducer();

    private @Nullable Boolean takesPlacedBatches;

    /** What has become of the topics, by their names in the source. */
    static final class Opened {
        final SortedMap<String, TopicJob> jobs = new TreeMap<>();
        final SortedMap<String, String> failures = new TreeMap<>();

        /** The moves that have ended. */
        final SortedMap<String, TopicOpening> cutOver = new TreeMap<>();
    }

    private interface Attempt {
        void run() throws IOException, InterruptedException;
    }

    private interface Phase {
        void run(TopicOpening topic) throws IOException, InterruptedException;
    }

    /** @param move the state that it gives the targets which keep their offsets */
    CopySession(CopyRun run, MoveState move, boolean isDryRun) {
        this.move = move;
        this.run = run;
        this.isDryRun = isDryRun;
        this.readers = new Leaders(run.from, CopyRun.CLIENT_ID);
        this.writers = new Leaders(run.to, CopyRun.CLIENT_ID);
        this.writer = new LaneWriter(writers);
        this.marks = new MarkStore(writers, move == MoveState.FOLLOW);
        this.comparison = new Comparison(readers, writers);
        this.pump = new Pump(readers, writer, marks);
    }

    List<Sides> survey(Collection<CopyRequest> requests) throws IOException, InterruptedException {
        return Sides.read(requests, readers, writers);
    }

    /** A topic that cannot be copied stops no other. */
    Opened open(List<Sides> all) throws IOException, InterruptedException {
        Opened opened = new Opened();
        List<TopicOpening> topics = new ArrayList<>();
        takesPlacedBatches = null;
        for (Sides sides : all) {
            attempt(sides.request(), opened, () -> topics.add(new TopicOpening(this, sides)));
        }
        Map<MarkStore.Key, Mark> found = marks.read(
                topics.stream().flatMap(topic -> topic.keys().values().stream()).toList());
        topics.forEach(topic -> topic.onMarks(found));
        topics.stream()
                .filter(TopicOpening::isCutOver)
                .forEach(topic -> opened.cutOver.put(topic.source.name(), topic));
        topics.removeIf(TopicOpening::isCutOver);

        var ofTargets = byPartition(run.to.bounds(
                topics.stream().flatMap(topic -> topic.targets().stream()).toList()));
        List<Lane> lanes = new ArrayList<>();
        forEach(topics, opened, topic -> lanes.addAll(topic.makeLanes(ofTargets)));
        writer.open(lanes);
        forEach(topics, opened, topic -> writer.open(topic.replaceLanes()));

        long plannedAtMs = Clock.SYSTEM.wallMs();
        List<TopicIdPartition> sources =
                topics.stream().flatMap(topic -> topic.sources.stream()).toList();
        var ofSources =
                byPartition(move == MoveState.NONE ? run.from.settledBounds(sources) : run.from.bounds(sources));
        Map<TopicIdPartition, EpochMark> epochs = new HashMap<>();
        topics.forEach(topic -> epochs.putAll(topic.epochs()));
        Map<TopicIdPartition, Long> epochEnds = EpochMark.epochEnds(epochs, readers);
        forEach(
                topics,
                opened,
                topic -> topic.finish(ofSources, epochEnds, plannedAtMs)
                        .ifPresent(job -> opened.jobs.put(topic.source.name(), job)));
        lock(topics, opened);
        if (!isDryRun) {
            writers.awaitSettings(topics.stream()
                    .filter(TopicOpening::changesMove)
                    .collect(Collectors.toMap(
                            topic -> topic.request.target(), topic -> Map.of(MoveState.SETTING, move.text()))));
            pump.mark(flowsOf(opened.jobs.values()), false);
            forEach(topics, opened, TopicOpening::checkMarksAreKept);
            skipToStart(opened.jobs.values());
        }
        return opened;
    }

    /** Together, because applications wait for a cut-over. Each one that fails is then retried alone, or fails with its cause. */
    private void lock(List<TopicOpening> topics, Opened opened) throws IOException, InterruptedException {
        Set<String> failed = run.to.tryConfigure(
                topics.stream()
                        .filter(topic -> !topic.changes().isEmpty())
                        .collect(Collectors.toMap(topic -> topic.request.target(), TopicOpening::changes)),
                isDryRun);
        forEach(topics, opened, topic -> {
            if (failed.contains(topic.request.target())) {
                run.to.topic(topic.request.target()).configure(topic.changes(), Set.of(), isDryRun);
            }
        });
    }

    /** Whether the records of a new target could keep their offsets. */
    boolean takesPlacedBatches() throws IOException, InterruptedException {
        if (takesPlacedBatches == null) {
            takesPlacedBatches = writers.takePlacedBatches();
        }
        return takesPlacedBatches;
    }

    /** Copies up to the goals of the jobs, and checks that neither side has lost any of that. */
    void catchUp(Collection<TopicJob> jobs) throws IOException, InterruptedException {
        pump.run(flowsOf(jobs), false, () -> {
            long records =
                    jobs.stream().mapToLong(job -> job.tally.records.get()).sum();
            long bytes = jobs.stream().mapToLong(job -> job.tally.bytes.get()).sum();
            run.console.progress(records + " records (" + Phrases.size(bytes) + ") copied, up to "
                    + jobs.stream().mapToLong(TopicJob::remaining).sum() + " to go");
            return true;
        });
        pump.checkEpochs(flowsOf(jobs));
        writer.confirm(lanesOf(flowsOf(jobs)));
    }

    static List<Flow> flowsOf(Collection<TopicJob> jobs) {
        return jobs.stream().flatMap(job -> job.flows.stream()).toList();
    }

    static List<Lane> lanesOf(List<Flow> flows) {
        return flows.stream()
                .flatMap(flow -> flow.outlets.stream())
                .map(outlet -> outlet.lane)
                .toList();
    }

    static Map<TopicIdPartition, LogBounds> byPartition(List<LogBounds> logs) {
        return logs.stream().collect(Collectors.toMap(LogBounds::partition, log -> log));
    }

    /** A new log gets empty batches up to the start of its source, and then begins there too, if the login may say so. */
    private void skipToStart(Collection<TopicJob> jobs) throws IOException, InterruptedException {
        List<Flow> fresh = flowsOf(jobs).stream()
                .filter(flow ->
                        flow.job.keepsOffsets && flow.outlets.getFirst().lane.stored() == 0 && flow.read.next() > 0)
                .toList();
        pump.skipToStart(fresh);
        var unused = new LogStarts(run.from, writers)
                .advance(fresh.stream().collect(Collectors.toMap(flow -> flow, flow -> flow.read.next())));
    }

    private void forEach(List<TopicOpening> topics, Opened opened, Phase phase)
            throws IOException, InterruptedException {
        for (TopicOpening topic : topics) {
            attempt(topic.request, opened, () -> phase.run(topic));
        }
        topics.removeIf(topic -> opened.failures.containsKey(topic.source.name()));
    }

    private static void attempt(CopyRequest request, Opened opened, Attempt attempt)
            throws IOException, InterruptedException {
        try {
            attempt.run();
        } catch (IOException | TopicFailure e) {
            if (e instanceof IOException failure && ClusterRetries.isUnavailable(failure)) {
                throw failure;
            }
            opened.jobs.remove(request.source());
            opened.failures.put(request.source(), Reason.of(e));
        }
    }

    /** The name in the source of the topic that has caused a failure; null if no single one has. */
    static @Nullable String causeOf(Exception failure, Collection<CopyRequest> requests) {
        String topic = TopicFailure.topicOf(failure);
        return requests.stream()
                .filter(each -> each.source().equals(topic) || each.target().equals(topic))
                .map(CopyRequest::source)
                .findFirst()
                .orElse(null);
    }

    @Override
    public void close() {
        try (readers;
                writers;
                marks) {
            pump.close();
        }
    }
}
