package io.highwater.cli.copy;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.inspection.MoveFields;
import io.highwater.cli.transfer.Leaders;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.ThreadPool;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.jspecify.annotations.Nullable;

/**
 * The thread beside a copy that follows. It looks for new topics, partitions and settings, and carries the offsets of groups,
 * so that neither holds up the records.
 */
final class Steward implements AutoCloseable {
    private static final long MIN_PAUSE_MS = 1_000;

    /** In a large cluster, it pauses so many times as long as it has worked, within a limit. */
    private static final int PAUSE_FACTOR = 5;

    private static final long MAX_PAUSE_MS = 10_000;

    private final CopyRun run;
    private final ChosenTopics chosen;
    private final Supplier<Collection<TopicJob>> moves;
    private final ExecutorService thread = ThreadPool.single("highwater-steward", 1);
    private final Future<?> work;
    private volatile @Nullable Survey newest;
    private volatile long carriedAtMs = Clock.SYSTEM.monotonicMs();
    private Set<String> troubles = Set.of();

    /** What the clusters have shown since a time of the monotonic clock, by the topics' names in the source. */
    record Survey(long sinceMs, Map<String, Sides.Signature> topics) {}

    /** @param moves the topics whose groups are carried */
    Steward(CopyRun run, ChosenTopics chosen, Supplier<Collection<TopicJob>> moves) {
        this.run = run;
        this.chosen = chosen;
        this.moves = moves;
        this.work = thread.submit(this::work);
    }

    /** Null before the first. Fails if the thread has died. */
    @Nullable
    Survey newest() {
        if (work.state() == Future.State.FAILED) {
            throw new IllegalStateException("cannot look at the clusters", work.exceptionNow());
        }
        return newest;
    }

    /** Since all groups that are not active in the target last had the offsets of the source. */
    long groupsAgeMs() {
        return Clock.SYSTEM.monotonicMs() - carriedAtMs;
    }

    private boolean work() throws InterruptedException {
        Map<String, Object> settings = run.to.connection().settings();
        settings.put(AdminClientConfig.CLIENT_ID_CONFIG, MoveFields.FOLLOWING_CLIENT_ID);
        Admin committer = Admin.create(settings);
        try (Leaders readers = new Leaders(run.from, CopyRun.CLIENT_ID);
                Leaders writers = new Leaders(run.to, CopyRun.CLIENT_ID)) {
            GroupCarrier groups = new GroupCarrier(run.to, committer);
            for (long pauseMs = MIN_PAUSE_MS; ; ) {
                Clock.SYSTEM.sleep(pauseMs);
                long startMs = Clock.SYSTEM.monotonicMs();
                Set<String> found = new LinkedHashSet<>();
                try {
                    newest = new Survey(
                            startMs,
                            Sides.read(chosen.in(run.from).values(), readers, writers).stream()
                                    .collect(Collectors.toMap(
                                            sides -> sides.request().source(), Sides::signature)));
                    found.addAll(carry(groups));
                    carriedAtMs = found.isEmpty() ? startMs : carriedAtMs;
                    found.addAll(purge(new LogStarts(run.from, writers)));

                } catch (IOException e) {
                    found.add(Reason.of(e));
                }
                found.stream()
                        .filter(each -> !troubles.contains(each))
                        .forEach(each -> run.console.note("Trying again: " + each + "."));
                troubles = found;
                pauseMs = Math.clamp(PAUSE_FACTOR * (Clock.SYSTEM.monotonicMs() - startMs), MIN_PAUSE_MS, MAX_PAUSE_MS);
            }
        } finally {
            committer.close(Duration.ZERO);
        }
    }

    private List<String> carry(GroupCarrier groups) throws IOException, InterruptedException {
        Collection<TopicJob> jobs = moves.get();
        if (jobs.isEmpty()) {
            return List.of();
        }
        var ofSource = GroupOffsets.read(
                run.from,
                group -> true,
                jobs.stream().map(job -> job.source.name()).collect(Collectors.toSet()),
                false);
        List<String> blocked = groups.carry(ofSource, GroupCarrier.destinationsOf(jobs), false).blocked;
        if (!run.from.mayDescribe()) {
            blocked.add(GroupCarrier.HIDDEN_GROUPS);
        }
        return blocked;
    }

    /** Only the cut-over deletes from other targets, which until then may be the only copy left of what a mistake has deleted. */
    private List<String> purge(LogStarts starts) throws IOException, InterruptedException {
        List<Flow> flows = CopySession.flowsOf(
                moves.get().stream().filter(TopicJob::isPurged).toList());
        return starts.advance(starts.laterInSource(flows)).stream()
                .map(flow -> flow.job.target.name() + " keeps growing, because this login lacks Delete on it")
                .toList();
    }

    @Override
    public void close() {
        thread.shutdownNow();
        var unused = ThreadPool.stop(
                thread, TimeUnit.MILLISECONDS.toSeconds(run.to.connection().timeoutMs()));
    }
}
