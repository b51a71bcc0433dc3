package io.highwater.controlplane.controller;

import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.controller.Controller;
import org.jspecify.annotations.Nullable;

/**
 * Starts and cancels reassignments, but does not let a removed replica return too early.
 *
 * <p>If fewer replicas than {@code min.insync.replicas} are in sync when a replica is removed, Kafka's controller keeps
 * it in the list of eligible leaders, although its broker deletes the log. If the replica returned before the list is
 * cleared, it could become leader with an empty log, and all records would be lost.
 */
final class Reassignments {
    private final Controller controller;
    private final Supplier<ClusterImage> image;

    Reassignments(Controller controller, Supplier<ClusterImage> image) {
        this.controller = controller;
        this.image = image;
    }

    CompletionStage<AlterPartitionReassignmentsResponseData> alter(ControllerCall call) {
        AlterPartitionReassignmentsRequestData request =
                call.body(AlterPartitionReassignmentsRequestData.class).duplicate();
        Map<String, List<ReassignablePartitionResponse>> refused = new HashMap<>();
        request.topics()
                .forEach(topic -> topic.partitions().removeIf(partition -> {
                    String why = whyNot(topic.name(), partition);
                    if (why == null) {
                        return false;
                    }
                    refused.computeIfAbsent(topic.name(), name -> new ArrayList<>())
                            .add(new ReassignablePartitionResponse()
                                    .setPartitionIndex(partition.partitionIndex())
                                    .setErrorCode(Errors.INVALID_REPLICA_ASSIGNMENT.code())
                                    .setErrorMessage(why));
                    return true;
                }));
        return controller
                .alterPartitionReassignments(call.context(request.timeoutMs()), request)
                .thenApply(answer -> {
                    answer.responses()
                            .forEach(topic -> topic.partitions().addAll(refused.getOrDefault(topic.name(), List.of())));
                    return answer;
                });
    }

    private @Nullable String whyNot(String topic, ReassignablePartition wanted) {
        ClusterImage current = image.get();
        PartitionView partition = current.partition(topic, wanted.partitionIndex());
        if (partition == null || wanted.replicas() == null || nextChangeClearsEligibleLeaders(current, partition)) {
            return null;
        }
        for (int replica : wanted.replicas()) {
            if (partition.eligibleLeaderReplicas().contains(replica) && !partition.assignedTo(replica)) {
                return "Broker " + replica + " has deleted its replica, but is still listed as an eligible leader."
                        + " It can return when min.insync.replicas replicas are in sync; now these are "
                        + partition.inSyncReplicas() + ".";
            }
        }
        return null;
    }

    /**
     * Kafka's controller lowers {@code min.insync.replicas} to the number of replicas of the topic's first partition.
     * With that many in sync, it clears the list in the record that starts the reassignment.
     */
    private static boolean nextChangeClearsEligibleLeaders(ClusterImage image, PartitionView partition) {
        PartitionView first = image.partition(partition.topic(), 0);
        return first != null
                && partition.inSyncReplicas().size() >= first.replicas().size();
    }
}
