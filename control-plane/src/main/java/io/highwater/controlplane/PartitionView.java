package io.highwater.controlplane;

import java.util.List;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * What the controller has decided about one partition. Immutable.
 *
 * @param topic the topic's name
 * @param topicId the topic's id
 * @param index the partition within it
 * @param leader the leading broker, or {@link #NO_LEADER}
 * @param leaderEpoch number of its term
 * @param partitionEpoch version of the agreed ISR
 * @param replicas where the partition should live, preferred leader first; includes those being added or removed
 * @param inSyncReplicas the agreed ISR
 * @param eligibleLeaderReplicas outside the ISR, but known to hold all committed records
 * @param lastKnownElr those that left the ELR because of an unclean stop
 * @param addingReplicas being added by a reassignment
 * @param removingReplicas to go when the reassignment completes
 * @param directories the directory id of each replica, in the order of {@code replicas}
 * @param recovering the leader was elected uncleanly and has not yet confirmed that it recovered
 */
public record PartitionView(
        String topic,
        Uuid topicId,
        int index,
        int leader,
        int leaderEpoch,
        int partitionEpoch,
        List<Integer> replicas,
        List<Integer> inSyncReplicas,
        List<Integer> eligibleLeaderReplicas,
        List<Integer> lastKnownElr,
        List<Integer> addingReplicas,
        List<Integer> removingReplicas,
        List<Uuid> directories,
        boolean recovering) {

    /** The leader of a partition that has none. */
    public static final int NO_LEADER = -1;

    /** The reserved directory id for a replica that is offline. The controller does not let it lead. */
    public static final Uuid LOST_DIRECTORY = new Uuid(0, 2);

    public PartitionView {
        replicas = List.copyOf(replicas);
        inSyncReplicas = List.copyOf(inSyncReplicas);
        eligibleLeaderReplicas = List.copyOf(eligibleLeaderReplicas);
        lastKnownElr = List.copyOf(lastKnownElr);
        addingReplicas = List.copyOf(addingReplicas);
        removingReplicas = List.copyOf(removingReplicas);
        directories = List.copyOf(directories);
        if (directories.size() != replicas.size()) {
            throw new IllegalArgumentException(
                    directories.size() + " directories for " + replicas.size() + " replicas of " + topic + "-" + index);
        }
    }

    /** Topic name and index together. */
    public TopicPartition topicPartition() {
        return new TopicPartition(topic, index);
    }

    /** With the topic's id and name. */
    public TopicIdPartition topicIdPartition() {
        return new TopicIdPartition(topicId, index, topic);
    }

    /** The cap on {@code min.insync.replicas}: without the replicas that are being added and cannot be elected yet. */
    public int countedReplicas() {
        int counted = replicas.size();
        for (int id : addingReplicas) {
            counted -= inSyncReplicas.contains(id) || eligibleLeaderReplicas.contains(id) ? 0 : 1;
        }
        return counted;
    }

    /** Whether {@code brokerId} should hold a replica. */
    public boolean assignedTo(int brokerId) {
        return replicas.contains(brokerId);
    }

    /** Without those that a reassignment has removed, which Kafka's controller goes on listing. They have no log. */
    public List<Integer> assignedEligibleReplicas() {
        return eligibleLeaderReplicas.isEmpty()
                ? eligibleLeaderReplicas
                : eligibleLeaderReplicas.stream().filter(this::assignedTo).toList();
    }

    /** The directory in which {@code brokerId} should hold its replica; the unassigned id if it holds none. */
    public Uuid directoryOf(int brokerId) {
        int at = replicas.indexOf(brokerId);
        return at < 0 ? Uuid.ZERO_UUID : directories.get(at);
    }

    /** Whether the replica of {@code brokerId} is in the {@link #LOST_DIRECTORY}. */
    public boolean isHandedOver(int brokerId) {
        return directoryOf(brokerId).equals(LOST_DIRECTORY);
    }
}
