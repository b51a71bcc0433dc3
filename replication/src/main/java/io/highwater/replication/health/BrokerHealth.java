package io.highwater.replication.health;

import io.highwater.replication.DiskHealth.State;
import io.highwater.replication.health.FollowerLinks.Link;
import io.highwater.replication.health.FollowerLinks.Progress;
import io.highwater.replication.health.Handover.Case;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Decides whether this broker can do its job, and what follows if it cannot: the one place that weighs what its detectors
 * report. For one thread.
 */
public final class BrokerHealth {
    /**
     * If no other broker answers, clients are sent away for so long. By then those that can reach a new leader have found
     * it. If the others are dead, the rest can at least read here.
     */
    public static final long SEND_AWAY_MS = 60_000;

    /** Afterwards a replica on a full disk fetches again. Only that tells it of deleted records, which may free the disk. */
    private static final long FULL_PAUSE_MS = 60_000;

    private final int nodeId;
    private final long sessionTimeoutMs;
    private final PeerHealth answers = new PeerHealth();
    private final Handover handover = new Handover();
    private boolean isCutOff;
    private long notCutOffAtMs;
    private long hadControllerAtMs;

    public BrokerHealth(int nodeId, long sessionTimeoutMs, long nowMs) {
        this.nodeId = nodeId;
        this.sessionTimeoutMs = sessionTimeoutMs;
        this.notCutOffAtMs = nowMs;
        this.hadControllerAtMs = nowMs;
    }

    /** Whether the next verdicts depend on how the other brokers are. They are then to be asked at each tick. */
    public boolean wantsAnswers(Signs signs) {
        boolean hasDiskTrouble = signs.disk() != State.WELL || signs.isFull();
        return (hasDiskTrouble && !handover.wantsFence())
                || (!signs.hasController()
                        && signs.followers().values().stream().anyMatch(Link::hasLeft));
    }

    /** Another broker has said whether it is well, in answer to a question of {@code askedAtMs}. */
    public void onAnswer(int brokerId, boolean isWell, long askedAtMs) {
        answers.onAnswer(brokerId, isWell, askedAtMs);
    }

    /** The question to another broker has failed. */
    public void onNoAnswer(int brokerId) {
        answers.onNoAnswer(brokerId);
    }

    /**
     * Decides. To be called ten times a second.
     *
     * @param copies all replicas of this broker; not asked while all is well
     * @param judgesLinks false if broken links are only reported, and left to Kafka's timeouts
     */
    public Verdict onTick(Signs signs, Supplier<List<Copy>> copies, boolean judgesLinks, long nowMs) {
        // A bad disk can block the event loops that serve the followers.
        boolean isDiskWell = signs.disk() == State.WELL;
        Set<Integer> silent = isDiskWell ? silentFollowers(signs.followers()) : Set.of();
        Set<Integer> judged = judgesLinks ? silent : Set.of();
        Case now = caseOf(signs, judged, copies, nowMs);
        handover.onTick(now, isDiskWell, copies, nowMs);
        hadControllerAtMs = signs.hasController() ? nowMs : hadControllerAtMs;
        isCutOff = judgesLinks && isCutOff(signs, copies, nowMs);
        notCutOffAtMs = isCutOff ? notCutOffAtMs : nowMs;
        Set<Integer> unreachable = new HashSet<>(signs.unreachable());
        unreachable.addAll(
                followers(signs.followers(), link -> link.isExpected() && link.progress() == Progress.SILENT));
        boolean isWell = isDiskWell && !signs.isFull() && !handover.isAway() && !isCutOff;
        return new Verdict(
                now.trouble(),
                handover.wantsFence(),
                handover.givenUp(),
                now.trouble() != Trouble.DISK_FULL || handover.troubledForMs(nowMs) < FULL_PAUSE_MS,
                handover.neededBy(),
                handover.returnAfterMs(nowMs),
                judged,
                isCutOff,
                isCutOff && (nowMs - notCutOffAtMs < SEND_AWAY_MS || hasMovedOn(signs, nowMs)),
                new HealthReport(isWell, handover.isAway(), isDiskWell ? unreachable : signs.unreachable()));
    }

    /** Followers that are cut off together fall silent up to a fetch apart. The first must not go while the next counts. */
    private static Set<Integer> silentFollowers(Map<Integer, Link> links) {
        boolean isAnySilent =
                links.values().stream().anyMatch(link -> link.isExpected() && link.progress() == Progress.SILENT);
        Progress from = isAnySilent ? Progress.LATE : Progress.SILENT;
        return followers(links, link -> link.progress().compareTo(from) >= 0);
    }

    private static Set<Integer> followers(Map<Integer, Link> links, Predicate<Link> which) {
        return links.entrySet().stream()
                .filter(each -> which.test(each.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

    private Case caseOf(Signs signs, Set<Integer> silent, Supplier<List<Copy>> copies, long nowMs) {
        Predicate<Copy> hasWellOthers = copy -> copy.isSparedWith(answers.countWell(copy.othersInSync(), nowMs));
        if (signs.disk().isStalled()) {
            Trouble trouble = signs.disk() == State.HANGS ? Trouble.DISK_HANGS : Trouble.DISK_CRAWLS;
            return new Case(trouble, true, copy -> true, hasWellOthers);
        }
        if (signs.isFull()) {
            boolean areAllFull = copies.get().stream().noneMatch(Copy::hasRoom);
            return new Case(Trouble.DISK_FULL, areAllFull, copy -> !copy.hasRoom(), hasWellOthers);
        }
        // Both ends must say so: a follower that is only busy, or has a slow link, does not complain.
        Reports reports = signs.reports();
        Set<Integer> unreaching =
                silent.stream().filter(id -> reports.complains(id, nodeId)).collect(Collectors.toSet());
        Predicate<Copy> isUnreached = copy -> isUnreached(copy, unreaching);
        if (unreaching.isEmpty() || copies.get().stream().noneMatch(isUnreached)) {
            return Case.NONE;
        }
        return new Case(
                Trouble.UNREACHED,
                silent.containsAll(followers(signs.followers(), Link::isExpected)),
                isUnreached,
                copy -> copy.isSparedForLinkWith(reports.countWorking(copy.othersInSync())));
    }

    /** Whether more followers do not reach this leader than it may remove from the ISR. */
    private static boolean isUnreached(Copy copy, Set<Integer> unreaching) {
        long lost = copy.othersInSync().stream().filter(unreaching::contains).count();
        return copy.role() == Copy.Role.LEADER
                && lost > 0
                && !copy.isSparedForLinkWith(1 + copy.othersInSync().size() - lost);
    }

    /**
     * While a follower fetches, this broker still leads, so a lost quorum stops no writes. Nor is it cut off if the others
     * have died: they close their connections, and answer no question.
     */
    private boolean isCutOff(Signs signs, Supplier<List<Copy>> copies, long nowMs) {
        List<Link> expected =
                signs.followers().values().stream().filter(Link::isExpected).toList();
        if (signs.hasController()
                || expected.stream().anyMatch(link -> link.progress() != Progress.SILENT && !link.hasLeft())) {
            return false;
        }
        if (hasMovedOn(signs, nowMs)) {
            return true;
        }
        // If a partition needs this broker, the controller waits for the end of its session.
        return expected.stream().anyMatch(link -> !link.hasLeft())
                && (isCutOff
                        || nowMs - hadControllerAtMs >= sessionTimeoutMs
                        || copies.get().stream()
                                .allMatch(copy ->
                                        copy.isSparedWith(copy.othersInSync().size())));
    }

    /** Whether a follower has left although it is alive. */
    private boolean hasMovedOn(Signs signs, long nowMs) {
        return followers(signs.followers(), link -> link.isExpected() && link.hasLeft()).stream()
                .anyMatch(id -> answers.isAlive(id, nowMs));
    }
}
