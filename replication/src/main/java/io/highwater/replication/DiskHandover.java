package io.highwater.replication;

import io.highwater.replication.DiskHealth.State;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a broker with a stalled disk gives up all its work, and when it takes it back. It gives up nothing
 * unless each of its partitions keeps enough in-sync replicas on brokers that say that their disks are well. For one thread.
 */
public final class DiskHandover {
    /** Another broker must have been well for so long: disks that stall together do not recover at the same moment. */
    public static final long PEER_WELL_MS = 1_000;

    /** The broker returns when no disk has stalled for so long. The time doubles with each further hand-over. */
    public static final long FIRST_RETURN_MS = 5_000;

    public static final long MAX_RETURN_MS = 320_000;

    /** After so long without a hand-over, the next one counts as the first. */
    public static final long FORGET_MS = 600_000;

    /** An older answer of another broker says nothing. */
    private static final long ANSWER_HOLDS_MS = 750;

    /**
     * A partition with a replica on this broker.
     *
     * @param othersInSync the other brokers in its ISR
     * @param minInSync at least 1, and at most the number of its replicas
     */
    public record Copy(String partition, List<Integer> othersInSync, int minInSync) {}

    /** All of the broker, by its latest metadata. */
    public interface Copies {
        List<Copy> get();
    }

    private record WellTime(long fromMs, long toMs) {}

    private final Map<Integer, WellTime> wellPeers = new HashMap<>();
    private boolean hasHandedOver;
    private @Nullable String neededBy;
    private long stalledAtMs;
    private long returnAfterMs;
    private long returnedAtMs;

    public boolean hasHandedOver() {
        return hasHandedOver;
    }

    /** The partition for which the broker stays although a disk is stalled; null if there is none. */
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
        }
        neededBy = null;
        if (hasHandedOver) {
            // A slow replica is better than none; a hung one is not.
            boolean isNeeded = worst != State.HANGS && lacking(copies.get(), false, nowMs) != null;
            if (isNeeded || (worst == State.WELL && nowMs - stalledAtMs >= returnAfterMs)) {
                hasHandedOver = false;
                returnedAtMs = nowMs;
            }
        } else if (worst.isStalled()) {
            List<Copy> all = copies.get();
            neededBy = lacking(all, true, nowMs);
            if (neededBy == null && !all.isEmpty()) {
                boolean flaps = returnAfterMs > 0 && nowMs - returnedAtMs < FORGET_MS;
                returnAfterMs = flaps ? Math.min(2 * returnAfterMs, MAX_RETURN_MS) : FIRST_RETURN_MS;
                hasHandedOver = true;
            }
        }
    }

    private boolean isWell(int brokerId, long nowMs) {
        WellTime well = wellPeers.get(brokerId);
        return well != null && nowMs - well.toMs() <= ANSWER_HOLDS_MS && nowMs - well.fromMs() >= PEER_WELL_MS;
    }

    private @Nullable String lacking(List<Copy> copies, boolean onlyWell, long nowMs) {
        for (Copy copy : copies) {
            int others = 0;
            for (int id : copy.othersInSync()) {
                others += !onlyWell || isWell(id, nowMs) ? 1 : 0;
            }
            if (others < copy.minInSync()) {
                return copy.partition();
            }
        }
        return null;
    }
}
