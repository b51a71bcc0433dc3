package io.highwater.broker.cluster.balance;

import static org.apache.kafka.common.config.TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG;

import io.highwater.broker.cluster.balance.plan.MinimumRules;
import io.highwater.broker.cluster.balance.plan.Move;
import io.highwater.broker.cluster.balance.state.LoweredMinimum;
import io.highwater.broker.cluster.balance.state.MoveJson;
import io.highwater.broker.cluster.balance.state.StoredMoves;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.TopicView;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/**
 * Lowers {@code min.insync.replicas} of topics for their moves, by the {@link MinimumRules}, and restores it. What a
 * topic had is stored first and deleted last, so another broker can take over at any moment. Each topic is judged by
 * the newest metadata. For the balancer's thread.
 */
record TopicMinimums(ControlPlane controlPlane, ClusterReader reader, ControllerCalls controller) {
    /** Before these moves start. If the controller refuses, they start all the same. */
    void lower(List<Move> moves) throws BalanceException, InterruptedException {
        for (String name : moves.stream()
                .filter(move -> !move.adding().isEmpty() && move.partition().pausesWritesToMove())
                .map(move -> move.partition().topic())
                .distinct()
                .toList()) {
            String obstacle = lower(name);
            if (obstacle != null) {
                Balancer.LOG.warn(
                        "{} may refuse writes with acks=all during its copies, because its min.insync.replicas cannot"
                                + " be lowered: {}",
                        name,
                        obstacle);
            }
        }
    }

    private @Nullable String lower(String name) throws BalanceException, InterruptedException {
        ClusterImage image = controlPlane.image();
        TopicView topic = image.topic(name);
        if (topic == null) {
            return null;
        }
        LoweredMinimum earlier = StoredMoves.of(image).minimums().get(topic.id());
        Map<String, String> own = image.config(resource(topic));
        Integer cap = MinimumRules.lowerable(reader.partitions(image, topic)).get(name);
        if (cap == null) {
            return "a partition has as many replicas as that, or too few in sync";
        }
        if (earlier != null && earlier.isIn(own)) {
            return "it is lowered already";
        }
        Map<String, @Nullable String> note = Collections.singletonMap(
                LoweredMinimum.name(topic.id()),
                MoveJson.write(new LoweredMinimum(own.get(MIN_IN_SYNC_REPLICAS_CONFIG), cap)));
        controller.store(note);
        // The note is sent again, so that a request that arrives late is undone too.
        String refusal = controller.alter(Map.of(StoredMoves.RESOURCE, note, resource(topic), minimum(cap.toString())));
        if (refusal == null) {
            Balancer.LOG.info("min.insync.replicas of {} is {} until its moves end", name, cap);
        }
        return refusal;
    }

    /** Of the topics that have no running move, and no factor to reach unless the balancer is stalled. One that is refused holds up no other. */
    void restore() throws BalanceException, InterruptedException {
        StoredMoves stored = StoredMoves.of(controlPlane.image());
        Set<String> moving = new HashSet<>(
                stored.status().stalled() ? Set.of() : stored.factors().keySet());
        stored.status().running().forEach(move -> moving.add(move.topic()));
        String failure = null;
        for (Map.Entry<Uuid, LoweredMinimum> each : stored.minimums().entrySet()) {
            ClusterImage image = controlPlane.image();
            TopicView topic = image.topic(each.getKey());
            if (topic != null && moving.contains(topic.name())) {
                continue;
            }
            if (topic != null && each.getValue().isIn(image.config(resource(topic)))) {
                if (!MinimumRules.unchangeable(reader.partitions(image, topic)).isEmpty()) {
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
