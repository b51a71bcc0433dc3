package io.highwater.cli.copy;

import io.highwater.broker.boot.Reason;
import io.highwater.cli.transfer.ClusterAccess;
import io.highwater.cli.transfer.ClusterRetries;
import io.highwater.cli.transfer.TopicFailure;
import io.highwater.scheduling.Clock;
import io.highwater.storage.log.MoveState;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** One run of {@code highwater copy --follow}. It ends when none of its topics can go on: they are cut over, or have stopped. */
public final class Follow {
    private static final long STATUS_EVERY_MS = 10_000;
    private static final long RETRY_STOPPED_MS = 60_000;
    private static final long RETRY_WAITING_MS = 2_000;
    private static final long PAUSE_MS = 500;

    /** A failure can come from a cut-over, or from a log that has lost records which the next session copies again. */
    private static final int MAX_FAILURES = 3;

    /** A session that has copied for so long shows that the failures before it have passed. */
    private static final long STEADY_MS = 60_000;

    private static final Set<Followed.State> ENDS = Set.of(Followed.State.STOPPED, Followed.State.CUT_OVER);

    private final CopyRun run;
    private final ChosenTopics chosen;

    /** By their names in the source. Other threads read it. */
    private final SortedMap<String, Followed> topics = new ConcurrentSkipListMap<>();

    private final Map<String, String> said = new HashMap<>();
    private final Set<String> printed = new HashSet<>();
    private final Map<String, CopyRequest> known = new HashMap<>();

    /** By topic, since a session has last been steady. */
    private final Map<String, Integer> failures = new HashMap<>();

    private long openedAtMs;
    private long statusAtMs = Clock.SYSTEM.monotonicMs();

    /** The clusters may be the same. */
    public Follow(ClusterAccess from, ClusterAccess to, ChosenTopics chosen) {
        this.run = new CopyRun(from, to);
        this.chosen = chosen;
    }

    /**
     * Returns the exit code.
     *
     * @param metrics where to serve them, or null
     */
    public int run(@Nullable InetSocketAddress metrics) throws IOException, InterruptedException {
        try (Steward steward = new Steward(
                        run,
                        chosen,
                        () -> jobs().stream()
                                .filter(job -> job.move == MoveState.FOLLOW)
                                .toList());
                var _ = metrics == null ? null : new FollowMetrics(metrics, topics, steward::groupsAgeMs)) {
            while (!follow(steward)) {
                Clock.SYSTEM.sleep(PAUSE_MS);
            }
        }
        SortedMap<String, String> reasons = new TreeMap<>();
        namesIn(Set.of(Followed.State.STOPPED))
                .forEach(name -> reasons.put(
                        name, Objects.requireNonNull(topics.get(name)).reason()));
        if (!reasons.isEmpty()) {
            throw TopicCopy.failureOf(reasons, chosen);
        }
        run.print("All topics are cut over.");
        return run.shortfalls.exitCode();
    }

    /** One session. Returns false if another has to follow. */
    private boolean follow(Steward steward) throws IOException, InterruptedException {
        try (CopySession session = new CopySession(run, MoveState.FOLLOW, false)) {
            follow(session, steward);
            return true;
        } catch (IOException | TopicFailure e) {
            onFailure(e);
            return false;
        }
    }

    private void follow(CopySession session, Steward steward) throws IOException, InterruptedException {
        Set<String> all = new TreeSet<>(topics.keySet());
        all.addAll(chosen.in(run.from).keySet());
        if (all.isEmpty()) {
            run.console.note("Waiting for topics: this login sees none in the source.");
        }
        open(session, all);
        long steadyAtMs = Clock.SYSTEM.monotonicMs() + STEADY_MS;
        while (topics.isEmpty() || topics.values().stream().anyMatch(topic -> !ENDS.contains(topic.state()))) {
            List<Flow> flows = CopySession.flowsOf(jobs());
            if (flows.isEmpty()) {
                Clock.SYSTEM.sleep(PAUSE_MS);
            }
            session.pump.run(flows, true, () -> {
                printStatus();
                if (Clock.SYSTEM.monotonicMs() >= steadyAtMs) {
                    failures.clear();
                }
                return changed(steward.newest()).isEmpty();
            });
            Set<String> changed = changed(steward.newest());
            if (!changed.isEmpty()) {
                open(session, changed);
            }
        }
    }

    /** A topic that has stopped waits a while, unless it has changed. */
    private void open(CopySession session, Set<String> names) throws IOException, InterruptedException {
        List<CopyRequest> requests = chosen.among(names).values().stream()
                .filter(each -> names.contains(each.source()))
                .toList();
        requests.forEach(request -> known.put(request.source(), request));
        List<Sides> wanted = new ArrayList<>();
        for (Sides sides : session.survey(requests)) {
            String name = sides.request().source();
            Followed before = topics.get(name);
            if (sides.source() == null && chosen.isAll()) {
                topics.remove(name);
                said.remove(name);
                known.remove(name);
                run.console.note(name + " was deleted in the source. Its target stays as it is.");
            } else if (sides.move() == MoveState.CUTOVER) {
                failures.remove(name);
                set(
                        name,
                        Followed.State.CUTTING_OVER,
                        sides.signature(),
                        null,
                        "",
                        name + " waits for the end of its cut-over.");
            } else if (before != null
                    && before.state() == Followed.State.STOPPED
                    && (before.signature() == null || before.signature().equals(sides.signature()))
                    && !isDue(before)) {
                stop(name, sides.signature(), before.reason());
            } else if (!sides.isAvailable()) {
                set(
                        name,
                        Followed.State.WAITING,
                        sides.signature(),
                        null,
                        "",
                        name + " waits for a partition that has no leader.");
            } else {
                wanted.add(sides);
            }
        }
        CopySession.Opened opened = session.open(wanted);
        openedAtMs = Clock.SYSTEM.monotonicMs();
        for (Sides sides : wanted) {
            String name = sides.request().source();
            TopicJob job = opened.jobs.get(name);
            if (job != null) {
                set(
                        name,
                        Followed.State.COPYING,
                        sides.signatureWith(job.target, job.move),
                        job,
                        "",
                        "Following " + name
                                + (job.keepsOffsets
                                        ? ", with its offsets and groups. Its target is locked until highwater cutover."
                                        : "."));
            } else if (opened.cutOver.containsKey(name)) {
                set(name, Followed.State.CUT_OVER, sides.signature(), null, "", name + " is cut over.");
            } else {
                stop(name, sides.signature(), opened.failures.getOrDefault(name, ""));
            }
        }
    }

    private void onFailure(Exception failure) throws IOException {
        String name = CopySession.causeOf(failure, known.values());
        String reason = Reason.of(failure);
        Followed before = name == null ? null : topics.get(name);
        if (name != null && failures.merge(name, 1, Integer::sum) >= MAX_FAILURES) {
            stop(name, before == null ? null : before.signature(), reason);
        } else if (name != null || (failure instanceof IOException cause && ClusterRetries.isUnavailable(cause))) {
            run.console.note("Beginning again: " + reason + ".");
        } else {
            throw new IOException(reason, failure);
        }
    }

    private void stop(String name, Sides.@Nullable Signature signature, String reason) {
        set(name, Followed.State.STOPPED, signature, null, reason, name + " has stopped: " + reason + ".");
    }

    private void set(
            String name,
            Followed.State state,
            Sides.@Nullable Signature signature,
            @Nullable TopicJob job,
            String reason,
            String sentence) {
        Followed before = topics.get(name);
        topics.put(
                name,
                new Followed(
                        state,
                        signature,
                        Clock.SYSTEM.monotonicMs(),
                        job == null && before != null ? before.job() : job,
                        reason));
        if (!sentence.equals(said.put(name, sentence))) {
            run.console.note(sentence);
        }
    }

    /** The topics that have to be opened again, or for the first time. A survey from before their last opening says nothing. */
    private Set<String> changed(Steward.@Nullable Survey survey) {
        Set<String> names = new TreeSet<>();
        if (survey != null) {
            survey.topics().keySet().stream()
                    .filter(name -> !topics.containsKey(name) && survey.sinceMs() > openedAtMs)
                    .forEach(names::add);
            topics.forEach((name, topic) -> {
                if (isDue(topic)
                        || (survey.sinceMs() > topic.atMs()
                                && !Objects.equals(
                                        topic.signature(), survey.topics().get(name)))) {
                    names.add(name);
                }
            });
        }
        return names;
    }

    private static boolean isDue(Followed topic) {
        long ageMs = Clock.SYSTEM.monotonicMs() - topic.atMs();
        return (topic.state() == Followed.State.STOPPED && ageMs >= RETRY_STOPPED_MS)
                || (topic.state() == Followed.State.WAITING && ageMs >= RETRY_WAITING_MS);
    }

    private List<String> namesIn(Set<Followed.State> states) {
        return topics.entrySet().stream()
                .filter(each -> states.contains(each.getValue().state()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private List<TopicJob> jobs() {
        return topics.values().stream()
                .filter(topic -> topic.state() == Followed.State.COPYING)
                .map(Followed::job)
                .filter(Objects::nonNull)
                .toList();
    }

    private void printStatus() {
        run.shortfalls.sentences().stream().filter(printed::add).forEach(run.console::note);
        long nowMs = Clock.SYSTEM.monotonicMs();
        if (nowMs - statusAtMs >= STATUS_EVERY_MS) {
            statusAtMs = nowMs;
            List<String> stopped = namesIn(Set.of(Followed.State.STOPPED, Followed.State.WAITING));
            run.print("Copied "
                    + jobs().stream().mapToLong(job -> job.tally.records.get()).sum() + " records. " + lag()
                    + (stopped.isEmpty() ? "" : " Stopped: " + Phrases.list(stopped) + "."));
        }
    }

    private String lag() {
        List<String> unknown = new ArrayList<>();
        long offsets = 0;
        long lagMs = 0;
        for (var each : topics.entrySet()) {
            OptionalLong ofTopic = each.getValue().lagOffsets();
            if (ofTopic.isEmpty() && each.getValue().state() != Followed.State.CUT_OVER) {
                unknown.add(each.getKey());
            }
            offsets += ofTopic.orElse(0);
            lagMs = Math.max(lagMs, each.getValue().lagMs().orElse(0));
        }
        return unknown.isEmpty()
                ? "Lag: " + offsets + " offsets, " + Phrases.duration(lagMs) + "."
                : "The lag of " + Phrases.list(unknown) + " is not known.";
    }
}
