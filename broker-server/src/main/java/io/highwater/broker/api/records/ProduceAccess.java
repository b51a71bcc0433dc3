package io.highwater.broker.api.records;

import io.highwater.broker.inspection.MoveFields;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.ClientRequest;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.Errors;

/**
 * The topics of a Produce request that its client must not write to. Decided once, before the first append: a topic id
 * that is unknown then stays refused, because its topic may appear while the request waits. Hot.
 */
final class ProduceAccess {
    private static final ProduceAccess ALL_ALLOWED = new ProduceAccess(Map.of());

    private final Map<TopicProduceData, Errors> errors;

    private ProduceAccess(Map<TopicProduceData, Errors> errors) {
        this.errors = errors;
    }

    /** Asks the authorizer. On the thread that has called the handler. */
    static ProduceAccess of(ClientRequest request, ProduceRequestData body, Supplier<ClusterImage> image) {
        if (request.mayDoEverything()) {
            return ALL_ALLOWED;
        }
        Map<TopicProduceData, Errors> errors = Map.of();
        for (TopicProduceData topic : body.topicData()) {
            String name = image.get().topicName(topic.name(), topic.topicId());
            if (name == null
                    || !request.authorizer().allows(request, Access.toTopic(AclOperation.WRITE, name), true)
                    || (MoveFields.placingOf(topic) != null
                            && !request.allows(Access.toTopic(AclOperation.ALTER, name)))) {
                errors = errors.isEmpty() ? new IdentityHashMap<>() : errors;
                errors.put(topic, name == null ? Errors.UNKNOWN_TOPIC_ID : Errors.TOPIC_AUTHORIZATION_FAILED);
            }
        }
        return errors.isEmpty() ? ALL_ALLOWED : new ProduceAccess(errors);
    }

    /** NONE if the client may write to this topic of its request. */
    Errors error(TopicProduceData topic) {
        return errors.isEmpty() ? Errors.NONE : errors.getOrDefault(topic, Errors.NONE);
    }
}
