package io.highwater.cli.copy;

import io.highwater.broker.boot.Reason;
import io.highwater.cli.transfer.BatchReader;
import io.highwater.cli.transfer.ClusterAccess;
import io.highwater.cli.transfer.Lane;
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
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;

/**
 * One run of {@code highwater cutover}. It opens all its topics, or none: after a failure they stay locked, and a copy that
 * follows goes on. It can be repeated.
 */
public final class Cutover {
    /** So long the source must be unchanged before anything is done, and so long before the targets are opened. */
    private static final long FIRST_REST_MS = 1_000;

    private static final long WHOLE_REST_MS = 3_000;

    /** The newest offsets of all partitions together that are compared, and the fewest of each. */
    private static final long COMPARED_OFFSETS = 200_000;

    private static final long MIN_COMPARED_OFFSETS = 10;

    private final CopyRun run;
    private final ChosenTopics chosen;
    private final boolean comparesAll;
    private final boolean isDryRun;
    private long restingSinceMs;

    public Cutover(ClusterAccess from, ClusterAccess to, ChosenTopics chosen, boolean comparesAll, boolean isDryRun) {
        this.run = new CopyRun(from, to);
        this.chosen = chosen;
        this.comparesAll = comparesAll;
        this.isDryRun = isDryRun;
    }

    /** Returns the exit code. */
    public int run() throws IOException, InterruptedException {
        SortedMap<String, CopyRequest> requests = chosen.in(run.from);
        if (requests.isEmpty()) {
            throw new IOException(
                    "this login sees no topic at " + run.from.connection().servers());
        }
        if (!run.from.mayDescribe()) {
            if (!chosen.request().isForced()) {
                throw new IOException(GroupCarrier.HIDDEN_GROUPS + ". Add that right, or --force");
            }
            run.shortfalls.add("Groups may lack their offsets: " + GroupCarrier.HIDDEN_GROUPS + ".");
        }
        try (CopySession session = new CopySession(run, MoveState.CUTOVER, isDryRun)) {
            SourceState resting = awaitRest(requests.keySet(), new BatchReader(session.readers));
            MoveLocks locks = new MoveLocks(session.writers);
            List<String> targets =
                    requests.values().stream().map(CopyRequest::target).toList();
            Set<String> leftOver = chosen.isAll()
                    ? locks.among(run.to.topicNames().stream()
                                    .filter(name -> !requests.containsKey(name))
                                    .toList())
                            .keySet()
                    : Set.of();
            Collection<TopicJob> jobs;
            try {
                jobs = prepare(session, requests, resting);
            } catch (IOException | TopicFailure e) {
                if (!isDryRun) {
                    locks.handBack(targets);
                }
                throw new IOException(Reason.of(e) + ". No topic was opened", e);
            }
            open(jobs.stream().map(job -> job.target.name()).toList(), locks);
            leftOver.forEach(
                    name -> run.shortfalls.add(
                            name
                                    + " stays locked, because the source has no such topic. Delete it, or open it with --source-lost."));
        }
        return run.end();
    }

    /** There is no way back from here, so no failure has the exit code 1. */
    private void open(List<String> ready, MoveLocks locks) throws InterruptedException {
        try {
            locks.set(isDryRun ? List.of() : ready, MoveState.NONE);
            if (!ready.isEmpty()) {
                run.print((isDryRun ? "Would open " : "Opened ") + Phrases.list(ready) + " for writers.");
            }
        } catch (IOException e) {
            run.shortfalls.add("The targets are whole, but some may still be locked: " + Reason.of(e)
                    + ". Leave the source stopped, and run the command again.");
        }
    }

    private Collection<TopicJob> prepare(
            CopySession session, SortedMap<String, CopyRequest> requests, SourceState resting)
            throws IOException, InterruptedException {
        CopySession.Opened opened = session.open(session.survey(requests.values()));
        if (!opened.failures.isEmpty()) {
            throw TopicCopy.noted(opened.failures, chosen, run);
        }
        opened.cutOver.values().forEach(topic -> reportEarlier(topic, resting));
        Collection<TopicJob> jobs = opened.jobs.values();
        if (jobs.isEmpty()) {
            return jobs;
        }
        if (!isDryRun) {
            session.catchUp(jobs);
            checkRest(resting);
            session.pump.mark(CopySession.flowsOf(jobs), true);
            run.print("Copied the last "
                    + jobs.stream().mapToLong(job -> job.tally.records.get()).sum() + " records.");
        }
        GroupCarrier carrier = new GroupCarrier(run.to, run.to.admin());
        GroupCarrier.Outcome groups = carrier.carry(resting.groups(), GroupCarrier.destinationsOf(jobs), true);
        LogStarts starts = new LogStarts(run.from, session.writers);
        compare(session, jobs, starts, resting);
        if (!isDryRun) {
            Clock.SYSTEM.sleep(Math.max(0, restingSinceMs + WHOLE_REST_MS - Clock.SYSTEM.monotonicMs()));
            // The first round has shown it the target's offsets, so it notices consumers that have committed since.
            groups = carrier.carry(resting.groups(), GroupCarrier.destinationsOf(jobs), false);
            checkRest(resting);
        }
        if (!groups.blocked.isEmpty() && !chosen.request().isForced()) {
            throw new IOException(String.join("; ", groups.blocked) + ". Stop the consumers there, or add --force");
        }
        groups.blocked.forEach(clause -> run.shortfalls.add("Not carried: " + clause + "."));
        groups.ahead.forEach(run.shortfalls::add);
        run.print((isDryRun ? "Groups that would get" : "Groups that have") + " the offsets of the source: "
                + (groups.equal.isEmpty() ? "none" : Phrases.list(groups.equal)) + ".");
        if (!groups.further.isEmpty()) {
            run.print("Groups that are further in the target, and keep their offsets: " + Phrases.list(groups.further)
                    + ".");
        }
        carryDeletions(starts, CopySession.flowsOf(jobs));
        return jobs;
    }

    /** What the source has deleted must not come back. It is the last step, because it cannot be undone. */
    private void carryDeletions(LogStarts starts, List<Flow> flows) throws IOException, InterruptedException {
        Map<Flow, Long> later = new HashMap<>(starts.laterInSource(flows));
        later.keySet().removeIf(flow -> !CopyTarget.takesDeletions(flow.job));
        for (Flow flow : isDryRun ? List.<Flow>of() : starts.advance(later)) {
            run.shortfalls.add(flow.target().topicPartition() + " keeps the offsets below " + later.remove(flow)
                    + ", which the source has deleted, because this login lacks Delete on it.");
        }
        if (!later.isEmpty()) {
            run.print((isDryRun ? "Would delete" : "Deleted") + " the oldest records, as the source has, of "
                    + Phrases.list(later.keySet().stream()
                            .map(flow -> flow.job.target.name())
                            .distinct()
                            .sorted()
                            .toList())
                    + ".");
        }
    }

    private SourceState awaitRest(Set<String> names, BatchReader reader) throws IOException, InterruptedException {
        long deadlineMs =
                Clock.SYSTEM.monotonicMs() + run.from.retries().maxWait().toMillis();
        for (SourceState before = SourceState.read(run.from, names); ; ) {
            restingSinceMs = Clock.SYSTEM.monotonicMs();
            Clock.SYSTEM.sleep(FIRST_REST_MS);
            SourceState now = SourceState.read(run.from, names);
            String change = now.changeSince(before);
            if (change == null && !chosen.request().isForced()) {
                change = now.findReader(reader);
            }
            if (change == null) {
                return now;
            } else if (isDryRun) {
                run.shortfalls.add("The source is not at rest: " + change + ".");
                return now;
            } else if (Clock.SYSTEM.monotonicMs() >= deadlineMs) {
                throw new IOException("the source is not at rest: " + change + ". Stop its applications first");
            }
            run.console.progress("Waiting for the source: " + change + ".");
            before = now;
        }
    }

    private void checkRest(SourceState resting) throws IOException, InterruptedException {
        String change = SourceState.read(run.from, chosen.in(run.from).keySet()).changeSince(resting);
        if (change != null) {
            throw new IOException("the source has not stayed at rest: " + change);
        }
    }

    private void reportEarlier(TopicOpening topic, SourceState source) {
        run.print(topic.request.target() + " was cut over before.");
        for (LogBounds log : source.logs()) {
            long copied = topic.earlier().endOf(log.partition().partition());
            if (log.partition().topic().equals(topic.source.name()) && log.highWatermark() > copied) {
                run.shortfalls.add(log.partition().topicPartition()
                        + " has got records in the source since its cut-over, from offset " + copied
                        + " on. The target lacks them.");
            }
        }
    }

    /** The copy has checked each batch's checksum and place, and the epochs vouch for the source's history. */
    private void compare(CopySession session, Collection<TopicJob> jobs, LogStarts starts, SourceState resting)
            throws IOException, InterruptedException {
        List<Flow> flows = CopySession.flowsOf(jobs);
        var targets = CopySession.byPartition(run.to.bounds(
                CopySession.lanesOf(flows).stream().map(Lane::partition).toList()));
        long newest = comparesAll
                ? Long.MAX_VALUE
                : Math.max(MIN_COMPARED_OFFSETS, COMPARED_OFFSETS / Math.max(1, flows.size()));
        List<Comparison.Pair> pairs = new ArrayList<>();
        for (TopicJob job : jobs) {
            var sources = CopySession.byPartition(job.bounds);
            for (Flow flow : job.flows) {
                LogBounds source = Objects.requireNonNull(sources.get(flow.source));
                LogBounds target = Objects.requireNonNull(targets.get(flow.target()));
                if (!isDryRun && target.highWatermark() != source.highWatermark()) {
                    job.onDifference(source.partition().topicPartition() + " ends at " + source.highWatermark()
                            + ", and its copy at " + target.highWatermark());
                }
                starts.check(flow, source, target.start(), resting.groups());
                long end = Math.min(target.highWatermark(), source.stable());
                pairs.add(new Comparison.Pair(job, flow.source, Math.max(source.start(), end - newest), end));
            }
        }
        run.print("Compared " + (comparesAll ? "all " : "the newest ") + session.comparison.run(pairs)
                + " records on both sides.");
    }
}
