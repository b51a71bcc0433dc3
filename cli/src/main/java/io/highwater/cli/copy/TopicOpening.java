package io.highwater.cli.copy;

import io.highwater.cli.transfer.ClusterAccess;
import io.highwater.cli.transfer.EpochMark;
import io.highwater.cli.transfer.Lane;
import io.highwater.cli.transfer.LogBounds;
import io.highwater.cli.transfer.TargetRules;
import io.highwater.storage.log.MoveState;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/**
 * Prepares the target of one topic, and decides whether its records keep their offsets. A {@link CopySession} calls the
 * methods in their order, and between them asks the clusters about all its topics at once.
 */
final class TopicOpening {
    /** Each has a mark, which its coordinator keeps in memory. Only {@code --repartition} multiplies them. */
    private static final int MAX_ROUTES = 50_000;

    final CopyRequest request;
    final TopicDescription source;
    final List<TopicIdPartition> sources;

    private final Sides sides;
    private final CopySession session;
    private final CopyRun run;
    private final CopyTarget settings;
    private final boolean isBlind;
    private final List<Resumption> resumptions = new ArrayList<>();
    private EarlierRuns earlier = EarlierRuns.of(Map.of());
    private List<LogBounds> targetLogs = List.of();
    private @Nullable TopicDescription target;
    private @Nullable TargetRules ofCreated;
    private Map<String, String> changes = Map.of();
    private boolean keepsOffsets;
    private boolean hasMoved;

    TopicOpening(CopySession session, Sides sides) throws IOException, InterruptedException {
        this.session = session;
        this.run = session.run;
        this.sides = sides;
        this.request = sides.request();
        this.target = sides.target();
        session.readers.checkRights("copy from", request.source(), AclOperation.READ);
        session.writers.checkRights("copy into", request.target(), AclOperation.WRITE);
        if (sides.source() == null) {
            throw run.from.noSuchTopic(request.source());
        }
        this.source = sides.source();
        if (request.source().equals(request.target()) && run.from.id().equals(run.to.id())) {
            throw new IOException(source.name() + " would be copied onto itself: name another topic or cluster");
        } else if (session.move != MoveState.NONE) {
            session.writers.checkRights("see the lock of", request.target(), AclOperation.DESCRIBE_CONFIGS);
        } else if (sides.move() != MoveState.NONE) {
            throw new IOException(request.target()
                    + " is the target of a move: go on with --follow, or end it with highwater cutover");
        }
        List<TopicIdPartition> all = ClusterAccess.partitionsOf(source);
        Integer chosen = request.partition();
        if (chosen != null && chosen >= all.size()) {
            throw new IOException(
                    "the topic " + source.name() + " has no partition " + chosen + ": its last is " + (all.size() - 1));
        }
        this.sources = chosen == null ? all : List.of(all.get(chosen));
        if (request.repartitions() && (long) sources.size() * (target == null ? all : targets()).size() > MAX_ROUTES) {
            throw new IOException(
                    "--repartition takes at most " + MAX_ROUTES
                            + " pairs of a source's and a target's partition. Use consume --json with produce --json --repartition");
        }
        this.isBlind = !session.writers.may(request.target(), AclOperation.READ);
        this.settings = new CopyTarget(run, session.writers, sides);
    }

    /** Those that exist. */
    List<TopicIdPartition> targets() {
        return target == null ? List.of() : ClusterAccess.partitionsOf(target);
    }

    /** Where earlier runs may have left marks. */
    Map<Route, MarkStore.Key> keys() {
        Map<Route, MarkStore.Key> keys = new HashMap<>();
        for (TopicIdPartition from : isBlind ? List.<TopicIdPartition>of() : sources) {
            String group = CopyNames.group(run.from, request, from.partition());
            targetsOf(from)
                    .forEach(to -> keys.put(
                            new Route(from.partition(), to.partition()),
                            new MarkStore.Key(group, to.topicPartition())));
        }
        return keys;
    }

    void onMarks(Map<MarkStore.Key, Mark> found) {
        Map<Route, Mark> marks = new HashMap<>();
        keys().forEach((route, key) -> marks.compute(route, (same, none) -> found.get(key)));
        marks.values()
                .removeIf(mark ->
                        !mark.targetId().equals(Objects.requireNonNull(target).topicId()));
        earlier = EarlierRuns.of(marks);
        hasMoved = earlier.haveMoved();
    }

    EarlierRuns earlier() {
        return earlier;
    }

    /** Whether a move was asked for that has ended. */
    boolean isCutOver() {
        return session.move != MoveState.NONE && hasMoved && sides.move() == MoveState.NONE;
    }

    /** Creates or widens the target. In a dry run, partitions that do not exist get no lanes. */
    List<Lane> makeLanes(Map<TopicIdPartition, LogBounds> ofTargets) throws IOException, InterruptedException {
        targetLogs = targets().stream()
                .map(each -> Objects.requireNonNull(ofTargets.get(each)))
                .toList();
        boolean isNew = targetLogs.stream().allMatch(log -> log.highWatermark() == 0);
        if (request.isAgain()) {
            earlier = EarlierRuns.ignored(targetLogs);
        } else if (!earlier.areOf(source)) {
            throw new IOException("the topic " + source.name()
                    + " was deleted and created again since it was copied up to offset "
                    + earlier.endOf(sources.getFirst().partition()) + ". " + CopyRun.alternatives(session.move));
        } else if (earlier.marks().isEmpty() && !isNew) {
            earlier = EarlierRuns.withoutMarks(session, sides, sources, targetLogs);
        }
        chooseOffsets(isNew);
        if (move() != MoveState.NONE) {
            session.readers.checkRights("move", request.source(), AclOperation.DESCRIBE_CONFIGS);
            session.writers.checkRights("move into", request.target(), AclOperation.ALTER_CONFIGS);
        }
        if (target == null) {
            ofCreated = settings.create(plan(run.from.bounds(sources), null), keepsOffsets, move(), session.isDryRun);
            target = session.isDryRun
                    ? null
                    : run.to.topic(request.target()).await(source.partitions().size());
        } else {
            target = settings.fit(target, earlier.targetPartitions(targetLogs.size()), session.isDryRun);
        }
        return resume();
    }

    /** The lanes are open. Returns new ones if the records get new offsets from now on. */
    List<Lane> replaceLanes() throws IOException {
        Lane taken = lanes().stream()
                .filter(lane -> lane.foreignOffset() != Lane.NONE)
                .findFirst()
                .orElse(null);
        if (taken == null) {
            return List.of();
        } else if (!keepsOffsets) {
            earlier = new EarlierRuns(earlier.marks(), false, true);
            return List.of();
        }
        String loss = lanes().stream()
                .map(Lane::takeLoss)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        String fact = taken.partition().topicPartition() + " has or had a record of another writer at offset "
                + taken.foreignOffset();
        if (loss != null) {
            throw new IOException(
                    "the target's " + loss + " since they were copied. " + CopyRun.alternatives(session.move));
        } else if (session.move != MoveState.NONE || !request.isForced()) {
            throw new IOException(fact + ", so later records cannot keep their offsets. Copy into a new topic"
                    + (session.move == MoveState.NONE ? ", or add --force to give them new ones" : ""));
        }
        run.note(request, "Later records get new offsets, because " + fact + ".");
        Map<Route, Mark> marks = new HashMap<>();
        for (Resumption each : resumptions) {
            int index = each.source.partition();
            marks.put(new Route(index, index), each.withNewOffsets(Objects.requireNonNull(target), endOf(index)));
        }
        earlier = new EarlierRuns(marks, false, true);
        keepsOffsets = false;
        return resume();
    }

    Map<TopicIdPartition, EpochMark> epochs() {
        return resumptions.stream().collect(Collectors.toMap(each -> each.source, Resumption::epoch));
    }

    /**
     * Checks both sides. Empty in a dry run if the target does not exist.
     *
     * @param ofSources from after the lanes were opened, because another run may be writing
     */
    Optional<TopicJob> finish(
            Map<TopicIdPartition, LogBounds> ofSources, Map<TopicIdPartition, Long> epochEnds, long plannedAtMs)
            throws IOException, InterruptedException {
        if (!keepsOffsets
                && !request.isAgain()
                && earlier.marks().isEmpty()
                && lanes().stream().anyMatch(lane -> lane.stored() > 0)) {
            throw EarlierRuns.unmarked(request, session.move);
        }
        CopyPlan plan = plan(
                sources.stream()
                        .map(each -> Objects.requireNonNull(ofSources.get(each)))
                        .toList(),
                position());
        plan.notes(request, session.move == MoveState.NONE).forEach(note -> run.note(request, note));
        Optional<TopicJob> job =
                target == null ? Optional.empty() : Optional.of(jobOf(target, plan, epochEnds, plannedAtMs));
        if (plan.leavesOut(request.times())) {
            run.shortfalls.add(
                    "That was the rest of an earlier range. Run the command again for the range that it names now.");
        }
        if (session.isDryRun) {
            run.print("Would copy up to " + plan.offsets() + " records from " + request.source() + " to "
                    + request.target() + ".");
            for (int index = 0; session.move == MoveState.NONE && index < sources.size(); index++) {
                LogBounds log = plan.bounds().get(index);
                run.onEnd(request, log, plan.ends().get(index));
                if (job.isPresent() && plan.first().get(index) < log.start()) {
                    job.get().onDeleted(log.partition(), plan.first().get(index), log.start());
                }
            }
        }
        return job;
    }

    /** The settings that the target must get before the first write. */
    Map<String, String> changes() {
        return changes;
    }

    /** After the first marks are stored, or refused. */
    void checkMarksAreKept() throws IOException {
        if (!isBlind
                && !session.marks.refuses(
                        CopyNames.group(run.from, request, sources.getFirst().partition()))) {
            return;
        }
        String cause = "because this login lacks Read on "
                + (isBlind ? request.target() : "the groups that begin with " + CopyNames.GROUP_PREFIX);
        if (session.move != MoveState.NONE) {
            throw new IOException("cannot keep the marks of " + request.target() + ", " + cause);
        } else if (!keepsOffsets && !request.isAgain() && !targetLogs.stream().allMatch(LogBounds::isEmpty)) {
            throw new IOException(
                    request.target() + " has records, and nothing tells whether an earlier run has copied them, "
                            + cause + ". Add that right; --again copies the whole range anyway");
        }
        run.note(
                request,
                "Another run " + (keepsOffsets ? "will first compare all records" : "cannot go on from this one") + ", "
                        + cause + ".");
    }

    /** Whether the brokers must show a new state before the first write. */
    boolean changesMove() {
        return move() != sides.move();
    }

    private MoveState move() {
        return keepsOffsets ? session.move : MoveState.NONE;
    }

    private void chooseOffsets(boolean isNew) throws IOException, InterruptedException {
        String obstacle = obstacle(isNew);
        keepsOffsets = obstacle == null;
        if (obstacle != null
                && (earlier.arePlaced() || session.move == MoveState.CUTOVER || sides.move() != MoveState.NONE)) {
            throw new IOException(
                    "the records cannot keep their offsets in " + request.target() + ", because " + obstacle);
        } else if (obstacle != null) {
            run.note(
                    request,
                    "The records get new offsets in " + request.target() + ", because " + obstacle + "."
                            + (session.move == MoveState.NONE
                                    ? ""
                                    : " So it is not locked, and gets no offsets of groups."));
        }
    }

    /** Why the records cannot keep their offsets; null if they can. */
    private @Nullable String obstacle(boolean isNew) throws IOException, InterruptedException {
        if (!request.choice().isEmpty()) {
            return "the options choose or place them";
        } else if (!earlier.arePlaced() && !earlier.marks().isEmpty()) {
            return "an earlier run has given its records new ones";
        } else if (!earlier.arePlaced() && !isNew) {
            return "it is not new";
        } else if (!session.takesPlacedBatches()) {
            return "not all brokers of its cluster run Highwater 0.11 or later";
        }
        List<String> missing = session.writers.missingRights(request.target(), AclOperation.ALTER, AclOperation.READ);
        return missing.isEmpty() ? null : "this login lacks " + Phrases.list(missing) + " on it";
    }

    private TopicJob jobOf(
            TopicDescription existing, CopyPlan plan, Map<TopicIdPartition, Long> epochEnds, long plannedAtMs)
            throws IOException, InterruptedException {
        TopicJob job =
                new TopicJob(run, sides, existing, plan, keepsOffsets, move(), hasMoved || move() != MoveState.NONE);
        List<Comparison.Pair> unvouched = new ArrayList<>();
        resumptions.forEach(each -> each.check(job, epochEnds.get(each.source), unvouched));
        var unused = session.comparison.run(unvouched);
        TargetRules rules = ofCreated;
        if (rules == null && move() == MoveState.NONE) {
            rules = settings.check(plan, targetLogs, keepsOffsets, earlier.areOvertaken());
        } else if (rules == null) {
            changes = settings.changesToLock(move(), session.isDryRun);
            rules = settings.rulesWhenLocked();
        }
        for (int index = 0; index < resumptions.size(); index++) {
            Flow flow = resumptions
                    .get(index)
                    .flow(job, plan.earlier() != null, plan.first().get(index), rules, plannedAtMs, run.shortfalls);
            flow.aimAt(plan.ends().get(index), plannedAtMs);
            job.flows.add(flow);
        }
        return job;
    }

    private List<Lane> resume() {
        resumptions.clear();
        for (TopicIdPartition from : sources) {
            Resumption resumption = new Resumption(from, keepsOffsets);
            String group = CopyNames.group(run.from, request, from.partition());
            for (TopicIdPartition to : targetsOf(from)) {
                Mark mark = earlier.marks().get(new Route(from.partition(), to.partition()));
                resumption.add(laneOf(from, to, mark), new MarkStore.Key(group, to.topicPartition()), mark);
            }
            if (!resumption.lanes().isEmpty()) {
                resumptions.add(resumption);
            }
        }
        return lanes();
    }

    private Lane laneOf(TopicIdPartition from, TopicIdPartition to, @Nullable Mark mark) {
        TopicDescription existing = Objects.requireNonNull(target);
        Lane.Place place = mark != null ? mark.place() : Lane.Place.behind(keepsOffsets ? 0 : endOf(to.partition()));
        if (keepsOffsets) {
            return new Lane(to, CopyNames.placingProducer(source, existing), Lane.Kind.PLACED, move(), place);
        }
        long producerId = isBlind
                ? session.blindProducers + from.partition()
                : CopyNames.sharingProducer(source, existing, request, from.partition());
        return new Lane(to, producerId, isBlind ? Lane.Kind.BLIND : Lane.Kind.SHARED, MoveState.NONE, place);
    }

    private List<Lane> lanes() {
        return resumptions.stream().flatMap(each -> each.lanes().stream()).toList();
    }

    private @Nullable CopyPosition position() {
        List<Resumption> begun =
                resumptions.stream().filter(Resumption::hasBegun).toList();
        return begun.isEmpty()
                ? null
                : new CopyPosition(
                        earlier.times(),
                        begun.stream().allMatch(Resumption::isFinished),
                        begun.stream().collect(Collectors.toMap(each -> each.source, Resumption::next)));
    }

    private CopyPlan plan(List<LogBounds> logs, @Nullable CopyPosition position)
            throws IOException, InterruptedException {
        long fromMs = request.times().fromMs();
        return CopyPlan.of(
                request,
                logs,
                fromMs < 0
                        ? Map.of()
                        : run.from.offsets(sources, OffsetSpec.forTimestamp(fromMs), IsolationLevel.READ_COMMITTED),
                position);
    }

    private List<TopicIdPartition> targetsOf(TopicIdPartition from) {
        if (target == null || request.repartitions()) {
            return targets();
        }
        return from.partition() < target.partitions().size()
                ? List.of(new TopicIdPartition(target.topicId(), from.partition(), target.name()))
                : List.of();
    }

    private long endOf(int partition) {
        return partition < targetLogs.size() ? targetLogs.get(partition).highWatermark() : 0;
    }
}
