package io.highwater.cli.copy;

import io.highwater.cli.transfer.BatchReader;
import io.highwater.cli.transfer.ClusterAccess;
import io.highwater.cli.transfer.EpochMark;
import io.highwater.cli.transfer.Lane;
import io.highwater.cli.transfer.LaneWriter;
import io.highwater.cli.transfer.Leaders;
import io.highwater.cli.transfer.LogBounds;
import io.highwater.storage.log.MoveState;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/**
 * The position that a copy of release 0.10 has left in the {@link PositionTopic}. It becomes the first marks of that copy.
 *
 * @param about the range's times, the target's partitions, the offsets that were missed, and the sum of the target's ends
 * @param next for each chosen partition of the source, all below it is written
 * @param pending the end of the step that the intent is for
 */
record OldPosition(
        List<Long> about,
        List<Long> next,
        List<Long> pending,
        @Nullable Intent intent,
        long writtenAtMs) {
    private static final int ABOUT_NUMBERS = 5;

    /** Null if there is none, or this login may not read it. */
    static @Nullable OldPosition read(Leaders writers, String job) throws IOException, InterruptedException {
        PositionTopic positions = new PositionTopic(writers, job, PositionTopic.mayRead(writers));
        Map<String, List<Long>> entry = positions.read().get("position");
        if (entry == null) {
            return null;
        } else if (entry.getOrDefault("copy", List.of()).size() < ABOUT_NUMBERS) {
            throw new IOException("the position in " + PositionTopic.NAME + " cannot be read; --again ignores it");
        }
        return new OldPosition(
                entry.getOrDefault("copy", List.of()),
                entry.getOrDefault("next", List.of()),
                entry.getOrDefault("pending", List.of()),
                Intent.in(entry),
                positions.writtenAtMs());
    }

    /** The keys of a copy's positions begin with this. Its options follow. */
    static String jobOf(ClusterAccess ofSource, TopicDescription source, TopicDescription target) {
        return "copy " + ofSource.id() + " " + source.topicId() + " " + target.topicId();
    }

    /** Whether others have written to the target since the run has finished. */
    boolean isOvertakenIn(List<LogBounds> targets) {
        return intent == null && endOf(targets) > about.get(4);
    }

    Map<Route, Mark> marks(
            Sides sides, List<TopicIdPartition> sources, List<LogBounds> targets, Leaders readers, Leaders writers)
            throws IOException, InterruptedException {
        CopyRequest request = sides.request();
        if (intent == null && endOf(targets) < about.get(4) && !request.isForced()) {
            throw lost(request);
        }
        Map<Route, Long> reached =
                intent == null ? Map.of() : ofLastStep(intent, sides, sources, targets, readers, writers);
        Set<Mark.Flag> flags =
                intent == null ? Set.of(Mark.Flag.FINISHED) : about.get(3) > 0 ? Set.of(Mark.Flag.MISSED) : Set.of();
        Map<Route, Mark> marks = new HashMap<>();
        for (int index = 0; index < Math.min(next.size(), sources.size()); index++) {
            for (LogBounds target : targets) {
                Route lane = new Route(
                        sources.get(index).partition(), target.partition().partition());
                if (request.repartitions() || lane.source() == lane.target()) {
                    marks.put(
                            lane,
                            new Mark(
                                    sources.get(index).topicId(),
                                    target.partition().topicId(),
                                    flags,
                                    about.get(2).intValue(),
                                    times(),
                                    writtenAtMs,
                                    writtenAtMs,
                                    EpochMark.NONE,
                                    Lane.Place.behind(target.highWatermark()),
                                    List.of(new Mark.Point(reached.getOrDefault(lane, next.get(index)), 0))));
                }
            }
        }
        return marks;
    }

    /** The intent has the first sequence number of each partition that the step has records for, in their order. */
    private Map<Route, Long> ofLastStep(
            Intent step,
            Sides sides,
            List<TopicIdPartition> sources,
            List<LogBounds> targets,
            Leaders readers,
            Leaders writers)
            throws IOException, InterruptedException {
        SortedSet<Integer> written = new TreeSet<>();
        forEachOfLastStep(sides.request(), sources, readers, (lane, offset) -> written.add(lane.target()));
        if (written.size() != step.sequences().size()
                || sides.maySourceBeCompacted()
                || hasLostStart(sources, readers)) {
            if (!sides.request().isForced()) {
                throw new IOException(
                        "a run of 0.10 was interrupted behind the offsets " + next
                                + ", and the source may have changed since. --force goes on there, and can write its last 8 MiB twice");
            }
            return new HashMap<>();
        }
        List<Lane> lanes = written.stream()
                .map(index -> new Lane(
                        targets.get(index).partition(),
                        step.producerId(),
                        Lane.Kind.SHARED,
                        MoveState.NONE,
                        Lane.Place.behind(targets.get(index).start())))
                .toList();
        writers.checkRights("go on in", sides.request().target(), AclOperation.READ);
        new LaneWriter(writers).open(lanes);
        Map<Integer, Long> stored = new HashMap<>();
        lanes.forEach(lane -> stored.put(
                lane.partition().partition(), lane.stored() - step.sequences().get(stored.size())));
        if (!sides.request().isForced() && stored.values().stream().anyMatch(count -> count < 0)) {
            throw lost(sides.request());
        }
        Map<Route, Long> reached = new HashMap<>();
        forEachOfLastStep(sides.request(), sources, readers, (lane, offset) -> {
            if (stored.merge(lane.target(), -1L, Long::sum) >= 0) {
                reached.put(lane, offset + 1);
            }
        });
        return reached;
    }

    private boolean hasLostStart(List<TopicIdPartition> sources, Leaders readers)
            throws IOException, InterruptedException {
        List<LogBounds> logs = readers.cluster().bounds(sources);
        return IntStream.range(0, pending.size())
                .anyMatch(index -> next.get(index)
                        < Math.min(pending.get(index), logs.get(index).start()));
    }

    private void forEachOfLastStep(
            CopyRequest request, List<TopicIdPartition> sources, Leaders readers, BiConsumer<Route, Long> visitor)
            throws IOException, InterruptedException {
        for (int index = 0; index < pending.size(); index++) {
            int partition = sources.get(index).partition();
            new BatchReader(readers)
                    .forEach(
                            sources.get(index),
                            next.get(index),
                            pending.get(index),
                            IsolationLevel.READ_COMMITTED,
                            (record, producer) -> {
                                if (times().covers(record.timestamp())) {
                                    visitor.accept(
                                            new Route(
                                                    partition,
                                                    request.partitionFor(
                                                            record,
                                                            partition,
                                                            about.get(2).intValue())),
                                            record.offset());
                                }
                            });
        }
    }

    private static IOException lost(CopyRequest request) {
        return new IOException(
                request.target() + " has lost records since they were copied. " + CopyRun.alternatives(MoveState.NONE));
    }

    private TimeRange times() {
        return new TimeRange(about.get(0), about.get(1));
    }

    private static long endOf(List<LogBounds> logs) {
        return logs.stream().mapToLong(LogBounds::highWatermark).sum();
    }
}
