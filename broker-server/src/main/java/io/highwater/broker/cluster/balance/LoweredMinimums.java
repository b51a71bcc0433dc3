package io.highwater.broker.cluster.balance;

import static org.apache.kafka.common.config.TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG;

import io.highwater.broker.cluster.balance.plan.ClusterState;
import io.highwater.broker.cluster.balance.plan.PartitionFacts;
import io.highwater.broker.cluster.balance.state.LoweredMinimum;
import io.highwater.broker.cluster.balance.state.StoredMoves;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.TopicView;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/**
 * Restores each {@code min.insync.replicas} that the balancer of release 0.10 has left lowered. The stored note is deleted
 * last, so another broker can take over at any moment. For the balancer's thread.
 */
record LoweredMinimums(ControlPlane controlPlane, ClusterReader reader, ControllerCalls controller) {
    /** Not while that would stop the writes to a topic that is being moved. One that is refused holds up no other. */
    void restore(ClusterState cluster) throws BalanceException, InterruptedException {
        StoredMoves stored = StoredMoves.of(controlPlane.image());
        Set<String> moving = new HashSet<>(
                stored.status().stalled() ? Set.of() : stored.factors().keySet());
        stored.status().running().forEach(move -> moving.add(move.topic()));
        moving.retainAll(cluster.partitions().stream()
                .filter(PartitionFacts::leaderWaitsForCopies)
                .map(PartitionFacts::topic)
                .collect(Collectors.toSet()));
        String failure = null;
        for (Map.Entry<Uuid, LoweredMinimum> each : stored.minimums().entrySet()) {
            ClusterImage image = controlPlane.image();
            TopicView topic = image.topic(each.getKey());
            if (topic != null && moving.contains(topic.name())) {
                continue;
            }
            if (topic != null && each.getValue().isIn(image.config(resource(topic)))) {
                if (reader.partitions(image, topic).stream().anyMatch(PartitionFacts::isUnderMin)) {
                    continue;
                }
                String refusal = controller.alter(
                        Map.of(resource(topic), minimum(each.getValue().from())));
                if (refusal != null) {
                    failure = "min.insync.replicas of " + topic.name() + " cannot be restored: " + refusal;
                    continue;
                }
                Balancer.LOG.info("min.insync.replicas of {} is restored", topic.name());
            }
            controller.store(Collections.singletonMap(LoweredMinimum.name(each.getKey()), null));
        }
        if (failure != null) {
            throw new BalanceException(failure);
        }
    }

    private static ConfigResource resource(TopicView topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
    }

    private static Map<String, @Nullable String> minimum(@Nullable String value) {
        return Collections.singletonMap(MIN_IN_SYNC_REPLICAS_CONFIG, value);
    }
}
