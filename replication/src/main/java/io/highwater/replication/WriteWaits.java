package io.highwater.replication;

import java.util.Collection;

/**
 * Which writes wait while a leader may have a successor that would lack their records. Kafka has no such waits.
 *
 * <p>While the followers fetch, a write with {@code acks=1} waits {@linkplain #holdsAcknowledgements for its commit}, which
 * a replaced leader cannot make. When they do not, that wait could end in a timeout, and the retry would duplicate the
 * records. So a write without idempotence then waits {@linkplain #delaysAppends before its append}. Writes with
 * {@code acks=0} never wait, because they would only be lost in another place.
 */
public final class WriteWaits {
    private WriteWaits() {}

    /** False if {@link #delaysAppends} is false for all partitions. Hot. */
    public static boolean mayDelayAppends(Membership broker, long nowMs) {
        return broker.isStopping() || broker.mayBeReplaced(nowMs);
    }

    /**
     * Whether a leader lets writes that a retry would duplicate wait before their append.
     *
     * @param minInSync at most the number of replicas
     */
    public static boolean delaysAppends(
            Membership broker, int leaderId, Collection<Integer> inSync, int minInSync, long nowMs) {
        boolean isUnderMin = inSync.size() < minInSync;
        if (broker.isStopping() || broker.isCutOff()) {
            return hasPossibleSuccessor(inSync.size(), isUnderMin);
        }
        return broker.mayBeReplaced(nowMs)
                && !isUnderMin
                && inSync.stream().anyMatch(id -> id != leaderId && broker.isLate(id, nowMs));
    }

    /** Below the minimum there is no commit to wait for, and no early successor either. Hot. */
    static boolean holdsAcknowledgements(Membership broker, int inSync, boolean isUnderMin, long nowMs) {
        return (broker.mayBeFencedEarly() || mayDelayAppends(broker, nowMs)) && !isUnderMin && inSync > 1;
    }

    /** A leader that is cut off refuses what its successor would not get, if the producer can then send it there. Hot. */
    static boolean refuses(Membership broker, int acks, int inSync, boolean isUnderMin) {
        return broker.isCutOff() && acks != 0 && hasPossibleSuccessor(inSync, isUnderMin);
    }

    /** Below the minimum, replicas that have left the ISR have all committed records, and can be elected. */
    private static boolean hasPossibleSuccessor(int inSync, boolean isUnderMin) {
        return inSync > 1 || isUnderMin;
    }
}
