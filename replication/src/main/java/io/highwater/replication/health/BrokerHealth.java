package io.highwater.replication.health;

import io.highwater.replication.DiskHealth.State;
import io.highwater.replication.health.FollowerLinks.Link;
import io.highwater.replication.health.FollowerLinks.Progress;
import io.highwater.replication.health.Handover.Case;
import java.util.HashMap;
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
    /** No controller fences a broker for a shorter pause, even if that began just before a heartbeat was due. */
    static final long LONG_PAUSE_MS = 1_500;

    /** On a full link, a follower may complain for a moment, until bytes reach it again. */
    private static final long COMPLAINT_MS = 1_500;

    /** Afterwards a replica on a full disk fetches again. Only that tells it of deleted records, which may free the disk. */
    private static final long FULL_PAUSE_MS = 60_000;

    private final int nodeId;
    private final PeerHealth answers = new PeerHealth();
    private final Handover handover = new Handover();
    private final LeadershipDoubt doubt;
    private final UnreplicatedWrites unreplicated;

    /** When each follower last got a large response without complaining. */
    private final Map<Integer, Long> receivingAtMs = new HashMap<>();

    private ServiceLevel service = ServiceLevel.FULL;
    private long leaseEndMs = Long.MAX_VALUE;

    public BrokerHealth(int nodeId, long sessionTimeoutMs, long nowMs) {
        this.nodeId = nodeId;
        this.doubt = new LeadershipDoubt(sessionTimeoutMs, answers, nowMs);
        this.unreplicated = new UnreplicatedWrites(sessionTimeoutMs, nowMs);
    }

    /**
     * Until then, the last verdict lets leaders acknowledge what only they have. The time runs out by itself, because after
     * a pause of the process, requests are served before the next tick.
     */
    public long leaseEndMs() {
        return leaseEndMs;
    }

    /** This process has stood still. */
    public void onOwnPause(long pauseMs, long nowMs) {
        if (pauseMs >= LONG_PAUSE_MS) {
            doubt.onLongPause(nowMs);
        }
    }

    /**
     * The brokers on whose answers the next verdicts depend, which are to be asked at each tick. With a bad disk, they are
     * those that could take over its partitions. Without a controller, they are the followers that have left.
     */
    public Set<Integer> wantsAnswersOf(Signs signs, Supplier<List<Copy>> copies) {
        Set<Integer> brokers = new HashSet<>();
        if ((signs.disk() != State.WELL || signs.isFull()) && !handover.wantsFence()) {
            copies.get().forEach(copy -> brokers.addAll(copy.othersInSync()));
        }
        if (!signs.hasController()) {
            brokers.addAll(signs.followers(Link::hasLeft));
        }
        return brokers;
    }

    /** Whether it holds acknowledgements, and a {@link LocalBroker#confirmRoles} that begins now could end that. */
    public boolean wantsConfirmation(long nowMs) {
        return service == ServiceLevel.HOLDS_ACKNOWLEDGEMENTS && doubt.canBeEndedAt(nowMs);
    }

    /** A {@link LocalBroker#confirmRoles} of {@code askedAtMs} has ended. After a failure, the hold runs out by itself. */
    public void onConfirmation(boolean hasSucceeded, long askedAtMs) {
        doubt.onConfirmation(hasSucceeded, askedAtMs);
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
     * Decides. To be called as often as {@link HealthLoop} says.
     *
     * @param copies all replicas of this broker; not asked while all is well
     * @param judgesLinks false if broken links are only reported, and left to Kafka's timeouts
     */
    public Verdict onTick(Signs signs, Supplier<List<Copy>> copies, boolean judgesLinks, long nowMs) {
        // A bad disk can block the event loops that serve the followers.
        boolean isDiskWell = signs.disk() == State.WELL;
        Set<Integer> receiving = receivingFollowers(signs);
        receiving.forEach(id -> receivingAtMs.put(id, nowMs));
        receivingAtMs.values().removeIf(atMs -> nowMs - atMs >= COMPLAINT_MS);
        Set<Integer> silent = isDiskWell ? silentFollowers(signs, receivingAtMs.keySet()) : Set.of();
        Set<Integer> judged = judgesLinks ? silent : Set.of();
        Case now = caseOf(signs, judged, copies, nowMs);
        handover.onTick(now, isDiskWell, unreplicated.isKnown(), copies, nowMs);
        unreplicated.onTick(signs, nowMs);
        // Only once others lead: before, clients would come back here, and a new controller would have to be found
        // first.
        boolean isOut = handover.isOut(signs.controller(), nowMs);
        service = judgesLinks
                ? doubt.onTick(signs, receiving, handover.isLeaving(signs.controller(), nowMs), copies, nowMs)
                : ServiceLevel.FULL;
        leaseEndMs = service == ServiceLevel.FULL ? nowMs + LONG_PAUSE_MS : Long.MIN_VALUE;
        leaseEndMs = judgesLinks ? leaseEndMs : Long.MAX_VALUE;
        boolean closesListeners = isOut && now.trouble() == Trouble.DISK_HANGS && !handover.isBeingCopied(nowMs);
        boolean resigns = isOut
                && now.trouble().isStalledDisk()
                && signs.controller().isThisNode()
                && handover.takeResignation(nowMs);
        Set<Integer> unreachable = new HashSet<>(signs.unreachable());
        unreachable.addAll(signs.followers(link -> link.isExpected() && link.progress() == Progress.SILENT));
        boolean isWell = isDiskWell && !signs.isFull() && !handover.isAway() && !service.isCutOff();
        return new Verdict(
                now.trouble(),
                handover.wantsFence(),
                handover.givenUp(),
                now.trouble() != Trouble.DISK_FULL || handover.troubledForMs(nowMs) < FULL_PAUSE_MS,
                handover.neededBy(),
                handover.returnAfterMs(nowMs),
                judged,
                service,
                judgesLinks && !unreplicated.isKnown(),
                closesListeners,
                resigns,
                new HealthReport(
                        isWell,
                        handover.isAway(),
                        unreplicated.isReported(),
                        isDiskWell ? unreachable : signs.unreachable()));
    }

    /** Only the follower sees whether the bytes of a response arrive. It complains if they stop, or the controller fences it. */
    private Set<Integer> receivingFollowers(Signs signs) {
        return signs.followers(Link::hasLargeResponse).stream()
                .filter(id -> !signs.reports().complains(id, nodeId))
                .collect(Collectors.toSet());
    }

    /** Followers that are cut off together fall silent up to a fetch apart. The first must not go while the next counts. */
    private static Set<Integer> silentFollowers(Signs signs, Set<Integer> receiving) {
        boolean isAnySilent = !receiving.containsAll(
                signs.followers(link -> link.isExpected() && link.progress() == Progress.SILENT));
        Progress from = isAnySilent ? Progress.LATE : Progress.SILENT;
        return signs.followers(link -> link.progress().compareTo(from) >= 0).stream()
                .filter(id -> !receiving.contains(id))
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
                silent.containsAll(signs.followers(Link::isExpected)),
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
}
