package io.highwater.replication.health;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a broker has given up, for any {@link Trouble}, and when it takes it back. It gives up a replica only if the
 * partition can spare it, and no acknowledged record would be lost with it. If that holds for all, the whole broker
 * leaves. A part of {@link BrokerHealth}.
 *
 * <p>A leader whose disk hangs cannot add replicas to an ISR. So if a second disk hangs while the first broker is still
 * away, the second keeps the partitions that would miss their minimum until its own disk is back. A leader that runs
 * Kafka or an earlier release can wait up to {@code replica.lag.time.max.ms} for a replica that was given up singly.
 */
final class Handover {
    static final long FIRST_RETURN_MS = 5_000;

    /** Single replicas go only after this: the answer that lets the whole broker go may be on its way. */
    private static final long SINGLE_AFTER_MS = 500;

    /** After so long, the broker assumes that others lead: the controller's answer may never reach it. */
    private static final long CONFIRMED_AFTER_MS = 1_500;

    /** Followers that take longer are probably blocked by the hung disk, like the clients that are to look for new leaders. */
    static final long MAX_COPY_MS = 10_000;

    /** A controller that has resigned can win the next election. If it does so often, no other one may be able to. */
    private static final int MAX_RESIGNATIONS = 5;

    private static final long RESIGN_EVERY_MS = 3_000;

    private final ReturnWait wait = new ReturnWait(FIRST_RETURN_MS);
    private boolean wantsFence;
    private Set<String> givenUp = Set.of();
    private @Nullable String neededBy;
    private boolean awaitsReplication;
    private boolean hasJustGivenUp;
    private boolean isAboutToGiveUp;
    private long untroubledAtMs;
    private long troubledAtMs;
    private long leftAtMs;
    private int resignations;
    private long resignedAtMs;

    /**
     * A trouble as it concerns the replicas.
     *
     * @param isOfBroker whether the whole broker should go, if it can
     * @param affects whether a replica should go, if the broker stays
     * @param isSpared whether enough other in-sync replicas are known to work
     */
    record Case(Trouble trouble, boolean isOfBroker, Predicate<Copy> affects, Predicate<Copy> isSpared) {
        static final Case NONE = new Case(Trouble.NONE, false, copy -> false, copy -> false);

        boolean mayGo(Copy copy) {
            return isSpared.test(copy) && !copy.hasUncommittedAcks();
        }
    }

    /**
     * @param mayReturn whether nothing is in doubt
     * @param acknowledgesAlone whether its leaders may be acknowledging uncommitted records at this moment. They then
     *     stop that one tick before the decision, which would miss such a record
     */
    void onTick(Case now, boolean mayReturn, boolean acknowledgesAlone, Supplier<List<Copy>> copies, long nowMs) {
        boolean isTroubled = now.trouble() != Trouble.NONE;
        if (isTroubled) {
            troubledAtMs = nowMs;
        } else {
            untroubledAtMs = nowMs;
        }
        neededBy = null;
        awaitsReplication = false;
        hasJustGivenUp = false;
        boolean mayDecide = isAboutToGiveUp || !acknowledgesAlone;
        isAboutToGiveUp = false;
        boolean wasAway = isAway();
        if (!isTroubled && mayReturn && nowMs - troubledAtMs >= wait.waitMs(nowMs)) {
            wantsFence = false;
            givenUp = Set.of();
        } else if (wantsFence) {
            wantsFence = copies.get().stream().noneMatch(copy -> isWantedBack(copy, now));
        } else if (wasAway || isTroubled) {
            giveUp(now, copies.get(), mayDecide, nowMs);
        }
        if (wasAway && !isAway()) {
            wait.onReturn(nowMs);
        } else if (!wasAway && isAway()) {
            wait.onSetback(nowMs);
            leftAtMs = nowMs;
            resignations = 0;
        }
    }

    private void giveUp(Case now, List<Copy> copies, boolean mayDecide, long nowMs) {
        List<Copy> needed = copies.stream()
                .filter(copy -> now.isOfBroker() || now.affects().test(copy))
                .filter(copy -> canServe(copy) && !now.mayGo(copy))
                .toList();
        neededBy = needed.isEmpty() ? null : needed.get(0).partition();
        // Followers that do not reach this leader would be awaited in vain.
        awaitsReplication =
                now.trouble() != Trouble.UNREACHED && needed.stream().anyMatch(now.isSpared());
        if (now.isOfBroker() && givenUp.isEmpty() && neededBy == null) {
            wantsFence = !copies.isEmpty() && mayDecide;
            isAboutToGiveUp = !copies.isEmpty() && !mayDecide;
            return;
        }
        boolean mayAdd = nowMs - untroubledAtMs > SINGLE_AFTER_MS;
        Set<String> next = new HashSet<>();
        for (Copy copy : copies) {
            boolean isAway = givenUp.contains(copy.partition())
                    ? now.trouble() == Trouble.DISK_HANGS || (copy.canGoAlone() && !isWantedBack(copy, now))
                    : mayAdd && copy.canGoAlone() && now.affects().test(copy) && now.mayGo(copy);
            if (isAway) {
                next.add(copy.partition());
            }
        }
        isAboutToGiveUp = !mayDecide && next.retainAll(givenUp);
        hasJustGivenUp = !givenUp.containsAll(next);
        givenUp = Set.copyOf(next);
    }

    /** A slow replica is better than none; a hung one is not. */
    private static boolean isWantedBack(Copy copy, Case now) {
        return now.trouble() != Trouble.DISK_HANGS
                && canServe(copy)
                && !copy.isSparedWith(copy.othersInSync().size());
    }

    /** A follower without room helps nobody. A leader without room still serves readers. */
    private static boolean canServe(Copy copy) {
        return copy.hasRoom() || copy.role() != Copy.Role.FOLLOWER;
    }

    /** Whether others lead in its place by now. In the tick in which it leaves, the controller has not been asked yet. */
    boolean isOut(ControllerContact controller, long nowMs) {
        boolean isConfirmed = nowMs > leftAtMs && (wantsFence ? controller.hasFenced() : controller.hasTakenOut());
        return isAway() && (isConfirmed || nowMs - leftAtMs >= CONFIRMED_AFTER_MS);
    }

    /**
     * Whether it has asked the controller to let others lead, or will as soon as the followers have the records that it
     * has acknowledged. It must then acknowledge no further ones that only it has.
     */
    boolean isLeaving(ControllerContact controller, long nowMs) {
        return awaitsReplication
                || isAboutToGiveUp
                || hasJustGivenUp
                || (isAway() && !(isOut(controller, nowMs) && controller.hasTakenOut()));
    }

    /** Whether followers may still be fetching the last acknowledged records, and so need their connections. */
    boolean isBeingCopied(long nowMs) {
        return awaitsReplication && troubledForMs(nowMs) < MAX_COPY_MS;
    }

    /** Counts a resignation of the active controller on this node, if one is allowed now. */
    boolean takeResignation(long nowMs) {
        boolean isAllowed =
                resignations == 0 || (resignations < MAX_RESIGNATIONS && nowMs - resignedAtMs >= RESIGN_EVERY_MS);
        if (isAllowed) {
            resignations++;
            resignedAtMs = nowMs;
        }
        return isAllowed;
    }

    long troubledForMs(long nowMs) {
        return nowMs - untroubledAtMs;
    }

    boolean wantsFence() {
        return wantsFence;
    }

    Set<String> givenUp() {
        return givenUp;
    }

    boolean isAway() {
        return wantsFence || !givenUp.isEmpty();
    }

    @Nullable
    String neededBy() {
        return neededBy;
    }

    long returnAfterMs(long nowMs) {
        return wait.waitMs(nowMs);
    }
}
