package io.highwater.replication;

import io.highwater.replication.DiskHealth.State;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a broker with a stalled disk gives up, and when it takes it back. It gives up a replica only if the partition
 * keeps enough in-sync replicas on brokers that say that their disks are well. If all do, the whole broker leaves. For one thread.
 */
public final class DiskHandover {
    /** Another broker must have been well for so long: disks that stall together do not recover at the same moment. */
    public static final long PEER_WELL_MS = 1_000;

    /** The broker returns when no disk has stalled for so long. The time doubles with each further hand-over. */
    public static final long FIRST_RETURN_MS = 5_000;

    public static final long MAX_RETURN_MS = 320_000;

    /** After so long without a hand-over, the next one counts as the first. */
    public static final long FORGET_MS = 600_000;

    /** Single replicas go only after this: the answer that lets the whole broker go may be on its way. */
    private static final long SINGLE_AFTER_MS = 500;

    /** An older answer of another broker says nothing. */
    private static final long ANSWER_HOLDS_MS = 750;

    /**
     * A partition with a replica on this broker.
     *
     * @param othersInSync the other brokers in its ISR
     * @param minInSync at least 1, and at most the number of its replicas
     * @param canGoAlone whether the controller can take this replica out while the broker stays
     */
    public record Copy(String partition, List<Integer> othersInSync, int minInSync, boolean canGoAlone) {}

    /** All of the broker, by its latest metadata. */
    public interface Copies {
        List<Copy> get();
    }

    private record WellTime(long fromMs, long toMs) {}

    private final Map<Integer, WellTime> wellPeers = new HashMap<>();
    private boolean hasHandedOver;
    private Set<String> givenUp = Set.of();
    private @Nullable String neededBy;
    private long notStalledAtMs;
    private long stalledAtMs;
    private long returnAfterMs;
    private long returnedAtMs;

    /** Whether the whole broker is away. */
    public boolean hasHandedOver() {
        return hasHandedOver;
    }

    /** The partitions whose replicas are away while the broker stays. */
    public Set<String> givenUp() {
        return givenUp;
    }

    /** Whether anything is given up. */
    public boolean isAway() {
        return hasHandedOver || !givenUp.isEmpty();
    }

    /** A partition for which the broker stays although a disk is stalled; null if there is none. */
    public @Nullable String neededBy() {
        return neededBy;
    }

    /** For how long the disks must be well before the broker returns from this hand-over. */
    public long returnAfterMs() {
        return returnAfterMs;
    }

    /** Another broker has said whether its disks are well, in answer to a question of {@code askedAtMs}. */
    public void onPeer(int brokerId, boolean isWell, long askedAtMs) {
        WellTime known = wellPeers.remove(brokerId);
        if (isWell) {
            boolean goesOn = known != null && askedAtMs - known.toMs() <= ANSWER_HOLDS_MS;
            wellPeers.put(brokerId, new WellTime(goesOn ? known.fromMs() : askedAtMs, askedAtMs));
        }
    }

    /**
     * Decides. To be called several times a second.
     *
     * @param worst of the broker's disks
     * @param copies not asked while all is well
     */
    public void onTick(State worst, Copies copies, long nowMs) {
        if (worst.isStalled()) {
            stalledAtMs = nowMs;
        } else {
            notStalledAtMs = nowMs;
        }
        neededBy = null;
        boolean wasAway = isAway();
        if (worst == State.WELL && nowMs - stalledAtMs >= returnAfterMs) {
            hasHandedOver = false;
            givenUp = Set.of();
        } else if (hasHandedOver) {
            // A slow replica is better than none; a hung one is not.
            hasHandedOver = worst == State.HANGS || lacking(copies.get(), false, nowMs) == null;
        } else if (wasAway || worst.isStalled()) {
            giveUp(worst, copies.get(), nowMs);
        }
        if (wasAway && !isAway()) {
            returnedAtMs = nowMs;
        } else if (!wasAway && isAway()) {
            boolean flaps = returnAfterMs > 0 && nowMs - returnedAtMs < FORGET_MS;
            returnAfterMs = flaps ? Math.min(2 * returnAfterMs, MAX_RETURN_MS) : FIRST_RETURN_MS;
        }
    }

    private void giveUp(State worst, List<Copy> copies, long nowMs) {
        neededBy = worst.isStalled() ? lacking(copies, true, nowMs) : null;
        if (givenUp.isEmpty() && neededBy == null) {
            hasHandedOver = !copies.isEmpty();
            return;
        }
        boolean mayAdd = nowMs - notStalledAtMs > SINGLE_AFTER_MS;
        Set<String> next = new HashSet<>();
        for (Copy copy : copies) {
            boolean isAway = givenUp.contains(copy.partition());
            boolean canGo = (isAway || mayAdd) && copy.canGoAlone() && hasEnough(copy, !isAway, nowMs);
            if (canGo || (isAway && worst == State.HANGS)) {
                next.add(copy.partition());
            }
        }
        givenUp = next;
    }

    private boolean isWell(int brokerId, long nowMs) {
        WellTime well = wellPeers.get(brokerId);
        return well != null && nowMs - well.toMs() <= ANSWER_HOLDS_MS && nowMs - well.fromMs() >= PEER_WELL_MS;
    }

    private @Nullable String lacking(List<Copy> copies, boolean onlyWell, long nowMs) {
        for (Copy copy : copies) {
            if (!hasEnough(copy, onlyWell, nowMs)) {
                return copy.partition();
            }
        }
        return null;
    }

    private boolean hasEnough(Copy copy, boolean onlyWell, long nowMs) {
        int others = 0;
        for (int id : copy.othersInSync()) {
            others += !onlyWell || isWell(id, nowMs) ? 1 : 0;
        }
        return others >= copy.minInSync();
    }
}
