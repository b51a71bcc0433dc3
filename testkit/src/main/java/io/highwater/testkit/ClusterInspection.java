package io.highwater.testkit;

import io.highwater.broker.boot.NodeInspection;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/** Reads the internal state of running brokers. */
final class ClusterInspection {
    private ClusterInspection() {}

    /** The state of a partition; empty if no running broker knows it. */
    static Optional<PartitionState> state(List<TestBroker> brokers, String topic, int partition) {
        return newestImage(brokers)
                .map(image -> image.partition(topic, partition))
                .map(view -> state(view, brokers));
    }

    private static PartitionState state(PartitionView view, List<TestBroker> brokers) {
        Map<Integer, ReplicaState> replicas = new TreeMap<>();
        for (TestBroker broker : brokers) {
            NodeInspection inside = broker.inside();
            ReplicaState replica = inside == null ? null : inside.replica(view.topic(), view.index());
            if (replica != null) {
                replicas.put(broker.id(), replica);
            }
        }
        return new PartitionState(
                view.topic(),
                view.index(),
                view.leader(),
                view.leaderEpoch(),
                view.partitionEpoch(),
                view.replicas(),
                view.inSyncReplicas().stream().sorted().toList(),
                view.eligibleLeaderReplicas().stream().sorted().toList(),
                replicas);
    }

    /** Whether a broker is fenced or not registered, in the latest metadata. */
    static boolean isFenced(List<TestBroker> brokers, int id) {
        BrokerView broker = newestImage(brokers).map(image -> image.broker(id)).orElse(null);
        return broker == null || broker.fenced();
    }

    /** Empty if no broker runs. */
    static Optional<ClusterImage> newestImage(List<TestBroker> brokers) {
        return brokers.stream()
                .map(TestBroker::inside)
                .filter(Objects::nonNull)
                .map(NodeInspection::image)
                .max(Comparator.comparingLong(ClusterImage::offset));
    }

    /** The end of the committed metadata log; -1 if no broker runs. */
    static long committedOffset(List<TestBroker> brokers) {
        return brokers.stream()
                .map(TestBroker::inside)
                .filter(Objects::nonNull)
                .mapToLong(inside -> inside.metadataProgress().committed())
                .max()
                .orElse(-1);
    }

    /** Whether every running broker has told all its parts of the metadata up to this offset. */
    static boolean allHaveApplied(List<TestBroker> brokers, long offset) {
        return brokers.stream()
                .map(TestBroker::inside)
                .allMatch(inside -> inside == null || inside.metadataProgress().applied() >= offset);
    }

    /**
     * Returns when the running brokers have opened and deleted partitions as all metadata demand that they have now.
     *
     * @param failure describes the cluster, if this takes too long
     * @throws AssertionError if it does
     */
    static void awaitPartitions(List<TestBroker> brokers, Supplier<String> failure) {
        CompletableFuture<Void> all = CompletableFuture.allOf(brokers.stream()
                .map(TestBroker::inside)
                .filter(Objects::nonNull)
                .map(inside -> inside.partitionsApplied().toCompletableFuture())
                .toArray(CompletableFuture[]::new));
        Await.until(all::isDone, Await.TIMEOUT, failure);
    }

    /** All partitions, with the longest log among their running replicas. */
    static Map<TopicIdPartition, ConnectedClients.Log> logs(List<TestBroker> brokers) {
        Map<TopicIdPartition, ConnectedClients.Log> logs = new HashMap<>();
        for (TopicView topic : newestImage(brokers).map(ClusterImage::topics).orElse(List.of())) {
            for (PartitionView partition : topic.partitions()) {
                logs.put(
                        new TopicIdPartition(topic.id(), partition.index(), topic.name()),
                        new ConnectedClients.Log(logEndOffset(state(partition, brokers)), partition.leaderEpoch()));
            }
        }
        return logs;
    }

    /** That of the longest running replica; 0 if there is none. */
    private static long logEndOffset(PartitionState state) {
        return state.replicas().values().stream()
                .mapToLong(ReplicaState::logEndOffset)
                .max()
                .orElse(0);
    }

    /** 0 if there is no such topic. */
    static int partitionCount(List<TestBroker> brokers, String topic) {
        return newestImage(brokers)
                .map(image -> image.topic(topic))
                .map(view -> view.partitions().size())
                .orElse(0);
    }

    static Map<String, String> ownSettings(List<TestBroker> brokers, String topic) {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return newestImage(brokers).map(image -> image.config(resource)).orElse(Map.of());
    }

    /** Null if enough controllers run to change metadata. */
    static @Nullable String whyNoQuorum(List<TestBroker> brokers) {
        List<TestBroker> controllers =
                brokers.stream().filter(TestBroker::isController).toList();
        List<Integer> missing = controllers.stream()
                .filter(broker -> !broker.isRunning() || broker.isPaused())
                .map(TestBroker::id)
                .toList();
        return missing.size() * 2 < controllers.size()
                ? null
                : "the brokers " + missing + " are stopped or paused, and more than half of the " + controllers.size()
                        + " that are controllers must run; a cluster needs three brokers to go on without one";
    }

    /** Whether enough controllers run, but none of them is active yet. */
    static boolean isElecting(List<TestBroker> brokers) {
        return whyNoQuorum(brokers) == null && brokers.stream().noneMatch(ClusterInspection::isActiveController);
    }

    static boolean isActiveController(TestBroker broker) {
        NodeInspection inside = broker.inside();
        return inside != null && inside.isActiveController();
    }

    /** Whether in the metadata of every running broker all running brokers are registered and not fenced. */
    static boolean allKnowAll(List<TestBroker> brokers) {
        List<TestBroker> running =
                brokers.stream().filter(TestBroker::isRunning).toList();
        return running.stream().allMatch(knowing -> running.stream().allMatch(known -> knows(knowing, known.id())));
    }

    /** Whether in the metadata of {@code knowing} this broker is registered and not fenced. */
    private static boolean knows(TestBroker knowing, int id) {
        NodeInspection inside = knowing.inside();
        BrokerView known = inside == null ? null : inside.image().broker(id);
        return known != null && !known.fenced();
    }
}
