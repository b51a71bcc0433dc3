package io.highwater.cli.copy;

import io.highwater.broker.boot.Reason;
import io.highwater.cli.transfer.ClusterAccess;
import io.highwater.cli.transfer.TopicFailure;
import io.highwater.scheduling.Clock;
import io.highwater.storage.log.MoveState;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/** One run of {@code highwater copy} that ends. It copies what is committed when it begins. */
public final class TopicCopy {
    /** A compaction during a round removes records in favour of later ones, which the next round copies. */
    private static final int MAX_ROUNDS = 4;

    private final CopyRun run;
    private final ChosenTopics chosen;
    private final SortedMap<String, String> failures = new TreeMap<>();

    /** The clusters may be the same. */
    public TopicCopy(ClusterAccess from, ClusterAccess to, ChosenTopics chosen) {
        this.run = new CopyRun(from, to);
        this.chosen = chosen;
    }

    /** Returns the exit code. Fails if a topic has stopped, after it has copied the others. */
    public int run(boolean isDryRun, boolean wouldFollow) throws IOException, InterruptedException {
        SortedMap<String, CopyRequest> left = chosen.in(run.from);
        if (left.isEmpty()) {
            throw new IOException(
                    "this login sees no topic at " + run.from.connection().servers());
        }
        while (!left.isEmpty()) {
            try (CopySession session =
                    new CopySession(run, wouldFollow ? MoveState.FOLLOW : MoveState.NONE, isDryRun)) {
                CopySession.Opened opened = session.open(session.survey(left.values()));
                failures.putAll(opened.failures);
                left.keySet().retainAll(opened.jobs.keySet());
                left.replaceAll((name, request) -> request.goingOn());
                if (!isDryRun) {
                    copy(session, opened.jobs.values());
                }
                left.clear();
            } catch (IOException | TopicFailure e) {
                String topic = CopySession.causeOf(e, left.values());
                if (topic == null) {
                    throw e;
                }
                failures.put(topic, Reason.of(e));
                left.remove(topic);
            }
        }
        int exitCode = run.end();
        if (!failures.isEmpty()) {
            throw noted(failures, chosen, run);
        }
        return exitCode;
    }

    static IOException failureOf(SortedMap<String, String> failures, ChosenTopics chosen) {
        return new IOException(
                chosen.named() == null
                        ? failures.firstEntry().getValue()
                        : "these topics have stopped: " + Phrases.list(failures.keySet()));
    }

    /** Prints the reasons, if the failure does not have them. */
    static IOException noted(SortedMap<String, String> failures, ChosenTopics chosen, CopyRun run) {
        if (chosen.named() != null) {
            failures.forEach((topic, reason) -> run.console.note(topic + " has stopped: " + reason + "."));
        }
        return failureOf(failures, chosen);
    }

    private void copy(CopySession session, Collection<TopicJob> jobs) throws IOException, InterruptedException {
        session.catchUp(jobs);
        for (int round = 2; ; round++) {
            List<Flow> compacted = CopySession.flowsOf(jobs).stream()
                    .filter(flow -> flow.hasPassedGap && flow.job.request.reachesEnd())
                    .toList();
            long nowMs = Clock.SYSTEM.wallMs();
            var logs = CopySession.byPartition(run.from.settledBounds(
                    compacted.stream().map(flow -> flow.source).toList()));
            compacted.forEach(flow ->
                    flow.aimAt(Objects.requireNonNull(logs.get(flow.source)).stable(), nowMs));
            if (compacted.stream().noneMatch(Flow::isBehind)) {
                break;
            } else if (round > MAX_ROUNDS) {
                compacted.stream()
                        .filter(Flow::isBehind)
                        .forEach(
                                flow -> run.shortfalls.add(
                                        flow.source.topic()
                                                + " is compacted faster than it is copied, so the target may lack keys. The same command adds them."));
                break;
            }
            session.catchUp(jobs);
        }
        session.pump.mark(CopySession.flowsOf(jobs), true);
        jobs.forEach(this::report);
    }

    private void report(TopicJob job) {
        var logs = CopySession.byPartition(job.bounds);
        job.flows.forEach(
                flow -> run.onEnd(job.request, Objects.requireNonNull(logs.get(flow.source)), flow.written.next()));
        long leftOut = job.tally.leftOut.get();
        run.print("Copied " + job.tally.records + " records (" + Phrases.size(job.tally.bytes.get()) + ") from "
                + job.source.name() + " to " + job.target.name()
                + (job.keepsOffsets ? ", with their offsets." : ", with new offsets.")
                + (leftOut == 0 ? "" : " Left out " + leftOut + " that were copied from there."));
    }
}
