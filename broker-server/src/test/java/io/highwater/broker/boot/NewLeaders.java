package io.highwater.broker.boot;

import static org.awaitility.Awaitility.await;

import io.highwater.broker.inspection.ReplicaState;
import io.highwater.controlplane.TopicView;
import java.time.Duration;
import org.apache.kafka.common.Uuid;

/** On a slow machine, CreateTopics is answered before the new logs are open. */
public final class NewLeaders {
    private NewLeaders() {}

    /** Returns when the broker leads the first partition of the topic with this id. */
    public static Uuid awaitOn(Broker broker, Uuid topicId) {
        await().pollInterval(Duration.ofMillis(5)).atMost(Duration.ofMinutes(1)).until(() -> {
            TopicView topic = broker.inside().image().topic(topicId);
            broker.inside().partitionsApplied().toCompletableFuture().get();
            ReplicaState replica = topic == null ? null : broker.inside().replica(topic.name(), 0);
            return replica != null && replica.leads();
        });
        return topicId;
    }
}
