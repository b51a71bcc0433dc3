package io.highwater.broker.replicas.health;

import io.highwater.broker.partition.Assignment;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.peer.Copies;
import io.highwater.broker.replicas.Partitions;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.PartitionView;
import io.highwater.replication.Membership;
import io.highwater.replication.health.Copy;
import io.highwater.replication.health.LocalBroker;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/**
 * Describes this broker's replicas, and gives up single ones: it pauses their fetching, and has the controller put them
 * into the LOST directory. One that is in sync again reports its directory by itself (ADR 30). For one thread.
 */
final class OwnReplicas {
    /** Until the controller has taken a paused follower out, commits wait for it. */
    private static final long MAX_UNCONFIRMED_MS = 5_000;

    /** For so long after a write with {@code acks=1} or 0, more of them are expected. */
    private static final long UNREPLICATED_WRITES_MS = 60_000;

    private final int nodeId;
    private final Partitions partitions;
    private final ControlPlane controlPlane;
    private final Executor workers;
    private final AtomicBoolean isTelling = new AtomicBoolean();
    private final Set<Partition> givenUp = new HashSet<>();
    private CompletableFuture<?> confirmed = CompletableFuture.completedFuture(null);
    private long askedAtMs;

    OwnReplicas(int nodeId, Partitions partitions, ControlPlane controlPlane, Executor workers) {
        this.workers = workers;
        this.nodeId = nodeId;
        this.partitions = partitions;
        this.controlPlane = controlPlane;
    }

    /** Takes no lock. */
    LocalBroker.Overview overview(long wallMs) {
        Set<Integer> followers = new HashSet<>();
        Set<Integer> returning = new HashSet<>();
        long writtenAtMs = 0;
        boolean hasUncommittedAcks = false;
        for (Partition partition : partitions.hosted()) {
            Assignment assignment = partition.assignment();
            if (partition.role().leading() && !partition.isGone()) {
                followers.addAll(assignment.inSync());
                writtenAtMs =
                        Math.max(writtenAtMs, partition.leaderSide().acksSeen().lastAtMs());
                hasUncommittedAcks |= partition.leaderSide().hasUncommittedAcks();
            }
            if (assignment.preferredLeader() != partition.role().leaderId()) {
                returning.add(assignment.preferredLeader());
            }
        }
        return new LocalBroker.Overview(
                followers, returning, hasUncommittedAcks || wallMs - writtenAtMs < UNREPLICATED_WRITES_MS);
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
                copies.add(Copies.of(
                                nodeId,
                                view,
                                minInSync,
                                !partition.leaderSide().isDiskFull(),
                                mayGoAlone && knowsDirectories && controllerAnswers)
                        .withUncommittedAcks(partition.leaderSide().hasUncommittedAcks()));
            }
        }
        return copies;
    }

    /** Tells the leaders of these followers, on a worker. Does nothing while the last call is still at work. */
    void tellLeaders(Set<Integer> silentFollowers, Membership brokers) {
        if (silentFollowers.isEmpty() || !isTelling.compareAndSet(false, true)) {
            return;
        }
        workers.execute(() -> {
            try {
                List<Partition> led = partitions.hosted().stream()
                        .filter(partition -> partition.role().leading())
                        .toList();
                led.forEach(each -> silentFollowers.stream()
                        .filter(brokers::isSilent)
                        .forEach(id -> each.leaderSide().onFollowerDisconnected(id, led.size())));
            } finally {
                isTelling.set(false);
            }
        });
    }

    /** Gives up the replicas with these names, and takes back all others. */
    void giveUp(Set<String> names, boolean pauses, long nowMs) {
        if (names.isEmpty() && givenUp.isEmpty()) {
            return;
        }
        Set<Partition> wanted = partitions.hosted().stream()
                .filter(partition -> names.contains(partition.topicPartition().toString()))
                .collect(Collectors.toSet());
        // First, because a log that was opened again is another object for the same replica.
        givenUp.stream().filter(each -> !wanted.contains(each)).forEach(this::takeBack);
        givenUp.retainAll(wanted);
        List<CompletableFuture<?>> asked = new ArrayList<>();
        for (Partition partition : wanted) {
            partition.followerSide().setPaused(pauses);
            if (givenUp.add(partition) || holdsUpCommits(partition)) {
                asked.add(handOver(partition));
            }
        }
        if (!asked.isEmpty()) {
            askedAtMs = confirmed.isDone() ? nowMs : askedAtMs;
            asked.add(confirmed);
            confirmed = CompletableFuture.allOf(asked.toArray(new CompletableFuture<?>[0]));
        }
    }

    /** A replica on a full disk joins the ISR again while its partition is quiet, and must leave at the next write. */
    private boolean holdsUpCommits(Partition partition) {
        if (!partition.followerSide().hadNoRoom()) {
            return false;
        }
        PartitionView view = controlPlane
                .image()
                .partition(partition.topicId(), partition.topicPartition().partition());
        return view != null && view.inSyncReplicas().contains(nodeId);
    }

    /** Whether the controller has taken out all that are given up. */
    boolean areOut() {
        return confirmed.isDone();
    }

    private CompletableFuture<?> handOver(Partition partition) {
        return controlPlane
                .holdReplica(partition.topicId(), partition.topicPartition().partition())
                .toCompletableFuture();
    }

    private void takeBack(Partition partition) {
        controlPlane.releaseReplica(
                partition.topicId(), partition.topicPartition().partition());
        partition.followerSide().setPaused(false);
    }
}
