package io.highwater.broker.partition;

/**
 * The role of a replica at one moment.
 *
 * @param leading whether it leads
 * @param leaderId the leader, -1 if there is none
 * @param leaderEpoch -1 before the first leader
 * @param epochStartOffset where this leader's epoch begins in the log; 0 unless leading
 * @param leadsSinceMs when this replica became the leader, on the monotonic clock; 0 unless leading
 */
public record RoleView(boolean leading, int leaderId, int leaderEpoch, long epochStartOffset, long leadsSinceMs) {
    static final RoleView NONE = new RoleView(false, -1, -1, 0);

    /** Without a time. */
    public RoleView(boolean leading, int leaderId, int leaderEpoch, long epochStartOffset) {
        this(leading, leaderId, leaderEpoch, epochStartOffset, 0);
    }

    /** Whether the other has another leader or leader epoch. */
    boolean differsInLeader(RoleView other) {
        return leaderEpoch != other.leaderEpoch || leaderId != other.leaderId;
    }
}
