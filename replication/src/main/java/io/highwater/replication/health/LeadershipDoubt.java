package io.highwater.replication.health;

import io.highwater.replication.health.FollowerLinks.Link;
import io.highwater.replication.health.FollowerLinks.Progress;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/** Whether others can have replaced this broker as leader, and which {@link Service} follows. A part of {@link BrokerHealth}. */
final class LeadershipDoubt {
    /**
     * If no other broker answers, clients are sent away for so long. By then those that can reach a new leader have found
     * it. If the others are dead, the rest can at least read here.
     */
    static final long SEND_AWAY_MS = 60_000;

    /** When the links are back, the metadata that name a successor may need so long to arrive and take effect. */
    static final long NEWS_MS = 1_000;

    private final long sessionTimeoutMs;
    private final PeerHealth answers;
    private boolean isCutOff;
    private long notCutOffAtMs;
    private long hadControllerAtMs;
    private long undoubtedAtMs;
    private long holdsUntilMs = Long.MIN_VALUE;
    private long wakesUntilMs = Long.MIN_VALUE;

    LeadershipDoubt(long sessionTimeoutMs, PeerHealth answers, long nowMs) {
        this.sessionTimeoutMs = sessionTimeoutMs;
        this.answers = answers;
        this.notCutOffAtMs = nowMs;
        this.hadControllerAtMs = nowMs;
        this.undoubtedAtMs = nowMs;
    }

    /**
     * After a pause, the detectors tell nothing for a while. Fetches from before it still wait in the sockets, and if all
     * nodes have slept, they must first elect a controller and connect again.
     */
    void onLongPause(long nowMs) {
        wakesUntilMs = nowMs + sessionTimeoutMs;
    }

    /**
     * @param receiving the followers to which a large response is flowing
     * @param isHandingOver whether it has asked the controller to let others lead
     */
    Service onTick(
            Signs signs, Set<Integer> receiving, boolean isHandingOver, Supplier<List<Copy>> copies, long nowMs) {
        boolean isWaking = nowMs < wakesUntilMs;
        hadControllerAtMs = signs.hasController() ? nowMs : hadControllerAtMs;
        isCutOff = (isCutOff || !isWaking) && isCutOff(signs, copies, nowMs);
        notCutOffAtMs = isCutOff ? notCutOffAtMs : nowMs;
        if (!isHandingOver && !mayBeDeposedForLinks(signs, receiving, nowMs)) {
            undoubtedAtMs = nowMs;
        } else if (isCutOff || nowMs - undoubtedAtMs <= sessionTimeoutMs) {
            holdsUntilMs = nowMs + NEWS_MS;
        }
        if (!isCutOff) {
            boolean holds =
                    (isWaking || nowMs < holdsUntilMs) && !signs.followers().isEmpty();
            return holds ? Service.HOLDS_ACKNOWLEDGEMENTS : Service.FULL;
        }
        // One silent follower is more often a partner that hangs, and then there is no broker to go to.
        boolean othersServe =
                hasMovedOn(signs, nowMs) || (expected(signs).size() > 1 && nowMs - notCutOffAtMs < SEND_AWAY_MS);
        if (!othersServe) {
            return Service.READS_ONLY;
        }
        return copies.get().stream().anyMatch(Copy::isOnlyCandidate) ? Service.REDIRECTS_READERS : Service.NONE;
    }

    /** The first signs of what makes this broker hand over, or makes the controller fence it. Dead followers are none. */
    private boolean mayBeDeposedForLinks(Signs signs, Set<Integer> receiving, long nowMs) {
        Set<Integer> late =
                signs.followers(link -> link.isExpected() && link.progress() != Progress.FETCHES && !link.hasLeft());
        if (signs.hasController()) {
            return late.stream().filter(id -> !receiving.contains(id)).count() > 1;
        }
        return !signs.controller().needsThisNode() && (!late.isEmpty() || hasMovedOn(signs, nowMs));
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
        // If a partition needs this broker, the controller waits for the end of its session.
        return expected.stream().anyMatch(link -> !link.hasLeft())
                && (isCutOff
                        || nowMs - hadControllerAtMs >= sessionTimeoutMs
                        || (expected.size() > 1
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
