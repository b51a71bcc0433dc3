package io.highwater.broker.cluster.balance.plan;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * How far the moves are. The balancer stores it in the cluster, so each broker can show it.
 *
 * @param running the reassignments that the balancer has started
 * @param movesLeft those and the planned ones
 * @param bytesLeft what they still copy
 * @param bytesPerSecond the throttle of each broker: the setting, and what producers add to moving partitions
 * @param stalled whether work is left, and none of it can start or advance
 * @param problems why moves cannot start or advance, at most {@link #MAX_PROBLEMS}
 */
public record MoveStatus(
        List<Running> running,
        int movesLeft,
        long bytesLeft,
        long bytesPerSecond,
        boolean stalled,
        List<Problem> problems) {
    /** Nothing is to do. */
    public static final MoveStatus IDLE = new MoveStatus(List.of(), 0, 0, 0, false, List.of());

    static final int MAX_PROBLEMS = 12;

    public MoveStatus {
        running = List.copyOf(running);
        problems = List.copyOf(problems);
    }

    /**
     * One reassignment of the balancer.
     *
     * @param to the replicas at its end
     * @param adding the brokers that copy the log
     * @param forDrain whether it was started to empty a drained broker
     */
    public record Running(
            String topic, int partition, List<Integer> to, List<Integer> adding, boolean forDrain, long bytesLeft) {
        public Running {
            Objects.requireNonNull(topic);
            to = List.copyOf(to);
            adding = List.copyOf(adding);
        }

        /** As Kafka writes it: {@code orders-3}. */
        public String name() {
            return topic + "-" + partition;
        }
    }

    /**
     * One reason.
     *
     * @param reason a clause
     * @param count of the partitions that it holds up; 0 if it concerns the cluster
     * @param partitions the first few of them
     */
    public record Problem(String reason, int count, List<String> partitions) {
        static final int MAX_NAMED = 3;

        public Problem {
            Objects.requireNonNull(reason);
            partitions = List.copyOf(partitions);
        }

        /** The partitions and the reason, in one sentence. */
        public String sentence() {
            if (count == 0) {
                return reason.isEmpty() ? "" : Character.toUpperCase(reason.charAt(0)) + reason.substring(1) + ".";
            }
            return (count == 1 ? "Partition " : "Partitions ") + String.join(", ", partitions)
                    + (count > partitions.size() ? " and " + (count - partitions.size()) + " more" : "")
                    + " cannot move: " + reason + ".";
        }
    }

    /** This status after a round has failed for that reason. */
    public MoveStatus stalledBy(String reason) {
        MoveProblems only = new MoveProblems();
        only.add(reason);
        return new MoveStatus(running, movesLeft, bytesLeft, bytesPerSecond, true, only.list());
    }

    /** Whether it differs from the other one in more than bytes and rates. */
    public boolean hasNewsSince(MoveStatus other) {
        return movesLeft != other.movesLeft
                || stalled != other.stalled
                || !problems.equals(other.problems)
                || !targets().equals(other.targets());
    }

    private Map<String, List<Integer>> targets() {
        Map<String, List<Integer>> targets = new HashMap<>();
        running.forEach(move -> targets.put(move.name(), move.to));
        return targets;
    }
}
