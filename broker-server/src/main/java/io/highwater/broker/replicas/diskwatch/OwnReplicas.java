package io.highwater.broker.replicas.diskwatch;

import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.Partitions;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.PartitionView;
import io.highwater.replication.DiskHandover.Copy;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;

/**
 * Describes this broker's replicas, and gives up single ones: it pauses their fetching, and has the controller put them
 * into the LOST directory. One that is in sync again reports its directory by itself (ADR 30). For one thread.
 */
final class OwnReplicas {
    /** Until the controller has taken a paused follower out, commits wait for it. */
    private static final long MAX_UNCONFIRMED_MS = 5_000;

    private final int nodeId;
    private final Partitions partitions;
    private final ControlPlane controlPlane;
    private final Set<Partition> paused = new HashSet<>();
    private CompletableFuture<?> confirmed = CompletableFuture.completedFuture(null);
    private long askedAtMs;

    OwnReplicas(int nodeId, Partitions partitions, ControlPlane controlPlane) {
        this.nodeId = nodeId;
        this.partitions = partitions;
        this.controlPlane = controlPlane;
    }

    /** @param mayGoAlone false if single replicas are to stay */
    List<Copy> copies(boolean mayGoAlone, long nowMs) {
        ClusterImage image = controlPlane.image();
        boolean controllerAnswers = confirmed.isDone() || nowMs - askedAtMs < MAX_UNCONFIRMED_MS;
        List<Copy> copies = new ArrayList<>();
        for (Partition partition : partitions.hosted()) {
            PartitionView view = image.partition(
                    partition.topicId(), partition.topicPartition().partition());
            if (view != null && !partition.isGone()) {
                int minInSync = partition.log().settings().replication().minInSyncReplicas();
                boolean knowsDirectories = !view.directoryOf(nodeId).equals(Uuid.ZERO_UUID);
                copies.add(new Copy(
                        partition.topicPartition().toString(),
                        view.inSyncReplicas().stream()
                                .filter(id -> id != nodeId)
                                .toList(),
                        Math.max(1, Math.min(minInSync, view.replicas().size())),
                        mayGoAlone && knowsDirectories && controllerAnswers));
            }
        }
        return copies;
    }

    /** Gives up the replicas with these names, and takes back all others. */
    void giveUp(Set<String> names, long nowMs) {
        if (names.isEmpty() && paused.isEmpty()) {
            return;
        }
        Set<Partition> before = Set.copyOf(paused);
        paused.clear();
        List<CompletableFuture<?>> asked = new ArrayList<>();
        for (Partition partition : partitions.hosted()) {
            if (names.contains(partition.topicPartition().toString())) {
                paused.add(partition);
                if (!before.contains(partition)) {
                    asked.add(handOver(partition));
                }
            }
        }
        before.stream()
                .filter(each -> !paused.contains(each))
                .forEach(each -> each.followerSide().setPaused(false));
        if (!asked.isEmpty()) {
            askedAtMs = confirmed.isDone() ? nowMs : askedAtMs;
            asked.add(confirmed);
            confirmed = CompletableFuture.allOf(asked.toArray(new CompletableFuture<?>[0]));
        }
    }

    /** Whether the controller has taken out all that are given up. */
    boolean areOut() {
        return confirmed.isDone();
    }

    private CompletableFuture<?> handOver(Partition partition) {
        partition.followerSide().setPaused(true);
        return controlPlane
                .assignReplicaToDirectory(
                        partition.topicId(), partition.topicPartition().partition(), PartitionView.LOST_DIRECTORY)
                .toCompletableFuture();
    }
}
