package io.highwater.replication.health;

import io.highwater.replication.health.FollowerLinks.Link;
import io.highwater.replication.health.FollowerLinks.Progress;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Whether others can have replaced this broker as leader, and which {@link ServiceLevel} follows. A doubt ends when the
 * controller has confirmed the broker's roles, and at the latest a session after its cause. A part of {@link BrokerHealth}.
 *
 * <p>A doubt begins after a pause of the process; when two followers are late, or one is and the controller does not
 * answer; and when the broker hands over or its isolation ends. A broker without a controller cannot know whether a new
 * leader has written more, so a consumer beyond the end of its log gets NOT_LEADER_OR_FOLLOWER and keeps its position.
 */
final class LeadershipDoubt {
    /**
     * If no other broker answers, clients are sent away for so long. By then those that can reach a new leader have found
     * it. If the others are dead, the rest can at least read here.
     */
    static final long SEND_AWAY_MS = 60_000;

    /** A broker that stays without contact must count as cut off before it stops holding acknowledgements back. */
    static final long HOLD_BEYOND_SESSION_MS = 1_000;

    /** After a pause, the controller on this node may not have read yet that it has been replaced. */
    static final long WAKE_MS = 500;

    private final long sessionTimeoutMs;
    private final PeerHealth answers;
    private boolean isCutOff;
    private long notCutOffAtMs;
    private long hadControllerAtMs;
    private Sign lastSign = Sign.NONE;
    private long holdsUntilMs = Long.MIN_VALUE;
    private long wakesUntilMs = Long.MIN_VALUE;

    /** Only a confirmation that is asked for from then on can end the doubt. */
    private long confirmableFromMs = Long.MIN_VALUE;

    private long lastAskedAtMs = Long.MIN_VALUE;

    /** The first signs of what makes this broker hand over, or makes the controller fence it. */
    private enum Sign {
        NONE,
        MISSES_FOLLOWERS,
        MISSES_CONTROLLER_AND_FOLLOWER
    }

    LeadershipDoubt(long sessionTimeoutMs, PeerHealth answers, long nowMs) {
        this.sessionTimeoutMs = sessionTimeoutMs;
        this.answers = answers;
        this.notCutOffAtMs = nowMs;
        this.hadControllerAtMs = nowMs;
    }

    /**
     * After a pause, the detectors tell nothing for a while. Fetches from before it still wait in the sockets, and if all
     * nodes have slept, they must first elect a controller and connect again.
     */
    void onLongPause(long nowMs) {
        wakesUntilMs = nowMs + sessionTimeoutMs;
        holdsUntilMs = Math.max(holdsUntilMs, wakesUntilMs);
        confirmableFromMs = nowMs + WAKE_MS;
    }

    /** The controller is asked once for each doubt. */
    boolean canBeEndedAt(long nowMs) {
        return nowMs >= confirmableFromMs && lastAskedAtMs < confirmableFromMs;
    }

    void onConfirmation(boolean hasSucceeded, long askedAtMs) {
        lastAskedAtMs = askedAtMs;
        if (hasSucceeded && askedAtMs >= confirmableFromMs) {
            holdsUntilMs = Long.MIN_VALUE;
        }
    }

    /**
     * @param receiving the followers to which a large response is flowing
     * @param isHandingOver see {@link Handover#isLeaving}
     */
    ServiceLevel onTick(
            Signs signs, Set<Integer> receiving, boolean isHandingOver, Supplier<List<Copy>> copies, long nowMs) {
        boolean isWaking = nowMs < wakesUntilMs;
        hadControllerAtMs = signs.hasController() ? nowMs : hadControllerAtMs;
        isCutOff = (isCutOff || !isWaking) && isCutOff(signs, copies, nowMs);
        notCutOffAtMs = isCutOff ? notCutOffAtMs : nowMs;
        Sign sign = signOfLinks(signs, receiving, nowMs);
        // The hold outlasts its sign, since news of a successor can come late. A leader that stays commits meanwhile.
        if (isCutOff || isHandingOver || (sign != Sign.NONE && sign != lastSign)) {
            holdsUntilMs = nowMs + sessionTimeoutMs + HOLD_BEYOND_SESSION_MS;
            confirmableFromMs = Math.max(confirmableFromMs, nowMs);
        }
        if (isHandingOver || !signs.hasController()) {
            confirmableFromMs = Math.max(confirmableFromMs, nowMs + 1);
        }
        lastSign = sign;
        if (!isCutOff) {
            boolean holds = nowMs < holdsUntilMs && !signs.followers().isEmpty();
            return holds ? ServiceLevel.HOLDS_ACKNOWLEDGEMENTS : ServiceLevel.FULL;
        }
        // One silent follower is more often a partner that hangs, and then there is no broker to go to.
        boolean othersServe =
                hasMovedOn(signs, nowMs) || (expected(signs).size() > 1 && nowMs - notCutOffAtMs < SEND_AWAY_MS);
        if (!othersServe) {
            return ServiceLevel.READS_ONLY;
        }
        return copies.get().stream().anyMatch(Copy::isOnlyCandidate)
                ? ServiceLevel.REDIRECTS_READERS
                : ServiceLevel.NONE;
    }

    /** Followers that have died are no sign. */
    private Sign signOfLinks(Signs signs, Set<Integer> receiving, long nowMs) {
        Set<Integer> late =
                signs.followers(link -> link.isExpected() && link.progress() != Progress.FETCHES && !link.hasLeft());
        if (signs.hasController()) {
            return late.stream().filter(id -> !receiving.contains(id)).count() > 1 ? Sign.MISSES_FOLLOWERS : Sign.NONE;
        }
        return !signs.controller().needsThisNode() && (!late.isEmpty() || hasMovedOn(signs, nowMs))
                ? Sign.MISSES_CONTROLLER_AND_FOLLOWER
                : Sign.NONE;
    }

    /**
     * While a follower fetches, this broker still leads, so a lost quorum stops no writes. Nor is it cut off if the others
     * have died: they close their connections, and answer no question.
     */
    private boolean isCutOff(Signs signs, Supplier<List<Copy>> copies, long nowMs) {
        List<Link> expected = expected(signs);
        if (signs.hasController()
                || signs.controller().needsThisNode()
                || expected.stream().anyMatch(link -> link.progress() != Progress.SILENT && !link.hasLeft())) {
            return false;
        }
        if (hasMovedOn(signs, nowMs)) {
            return true;
        }
        // If a partition needs this broker, or its acknowledged records, the controller waits for the end of its
        // session.
        return expected.stream().anyMatch(link -> !link.hasLeft())
                && (isCutOff
                        || nowMs - hadControllerAtMs >= sessionTimeoutMs
                        || (expected.size() > 1
                                && !signs.hasUnreplicatedWrites()
                                && copies.get().stream()
                                        .allMatch(copy -> copy.isSparedWith(
                                                copy.othersInSync().size()))));
    }

    private static List<Link> expected(Signs signs) {
        return signs.followers().values().stream().filter(Link::isExpected).toList();
    }

    /** Whether a follower has left although it is alive. */
    private boolean hasMovedOn(Signs signs, long nowMs) {
        return signs.followers(link -> link.isExpected() && link.hasLeft()).stream()
                .anyMatch(id -> answers.isAlive(id, nowMs));
    }
}
