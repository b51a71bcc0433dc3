package io.highwater.controlplane;

import java.util.List;

/**
 * The quorum of controllers, as one node finds it.
 *
 * @param activeController the leader that has answered this node lately, or is this node; {@link #NONE} otherwise
 * @param voters ascending by id; empty if this node does not know them
 */
public record QuorumState(int activeController, List<Voter> voters) {
    /** No controller is known to be active. */
    public static final int NONE = -1;

    /** A controller that votes, and whether it has answered this node just now. */
    public record Voter(int id, boolean answers, boolean refusesLogin) {
        /** One that has refused no login. */
        public Voter(int id, boolean answers) {
            this(id, answers, false);
        }
    }

    /** Whether leaders can be elected, and the metadata of this node are current. */
    public boolean hasActiveController() {
        return activeController != NONE;
    }

    /** How many voters an election needs. */
    public int majority() {
        return voters.size() / 2 + 1;
    }

    /** The ids of the voters that have not answered. */
    public List<Integer> silentVoters() {
        return voters.stream().filter(voter -> !voter.answers).map(Voter::id).toList();
    }

    /** Those of the {@link #silentVoters} that run, and have refused the login of this node. */
    public List<Integer> refusingVoters() {
        return voters.stream().filter(Voter::refusesLogin).map(Voter::id).toList();
    }
}
