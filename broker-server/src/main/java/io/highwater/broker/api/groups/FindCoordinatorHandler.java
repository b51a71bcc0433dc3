package io.highwater.broker.api.groups;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import io.highwater.controlplane.access.Access;
import io.highwater.coordination.runtime.StateTopic;
import io.highwater.coordination.share.SharePartitionId;
import io.vertx.core.Future;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.Nullable;

/**
 * Tells which broker coordinates a group, a transactional id or a share partition: the one that leads its partition of the state topic.
 * Never waits: while the topic is being created, or the partition has no leader, the client is told
 * COORDINATOR_NOT_AVAILABLE and asks again. {@link StateTopicWait} saves it that in the first case.
 *
 * <p>Up to v3 one key and one answer at the top level with a message even without an error, from v4 any number of keys.
 */
final class FindCoordinatorHandler implements ApiHandler<FindCoordinatorRequestData> {
    private static final int BATCHED_FROM = 4;
    private static final int SHARE_FROM = 6;

    private final Supplier<ClusterImage> image;
    private final StateTopicCreation offsets;
    private final StateTopicCreation transactions;
    private final StateTopicCreation shares;

    /**
     * Has no state of its own.
     *
     * @param offsets the state topic of groups
     * @param transactions the state topic of transactional ids
     * @param shares the state topic of share partitions
     */
    FindCoordinatorHandler(
            Supplier<ClusterImage> image,
            StateTopicCreation offsets,
            StateTopicCreation transactions,
            StateTopicCreation shares) {
        this.image = image;
        this.offsets = offsets;
        this.transactions = transactions;
        this.shares = shares;
    }

    @Override
    public Future<@Nullable ApiMessage> handle(ApiRequest request, FindCoordinatorRequestData body) {
        FindCoordinatorResponseData answer = new FindCoordinatorResponseData();
        if (request.version() >= BATCHED_FROM) {
            for (String key : body.coordinatorKeys()) {
                answer.coordinators().add(find(request, body.keyType(), key));
            }
        } else {
            Coordinator found = find(request, body.keyType(), body.key());
            String message = found.errorMessage().isEmpty()
                    ? Errors.forCode(found.errorCode()).message()
                    : found.errorMessage();
            answer.setErrorCode(found.errorCode())
                    .setErrorMessage(message)
                    .setNodeId(found.nodeId())
                    .setHost(found.host())
                    .setPort(found.port());
        }
        return GroupApi.answer(answer);
    }

    private Coordinator find(ApiRequest request, byte keyType, String key) {
        if (keyType == CoordinatorType.GROUP.id()) {
            return find(request, Access.toGroup(AclOperation.DESCRIBE, key), key, offsets);
        }
        if (keyType == CoordinatorType.TRANSACTION.id()) {
            return find(request, Access.toTransactions(AclOperation.DESCRIBE, key), key, transactions);
        }
        if (keyType == CoordinatorType.SHARE.id() && request.version() >= SHARE_FROM) {
            return findShareCoordinator(request, key);
        }
        return refused(key, Errors.INVALID_REQUEST, "no coordinator of type " + keyType + " here");
    }

    private Coordinator findShareCoordinator(ApiRequest request, String key) {
        String canonical;
        try {
            canonical = SharePartitionId.parse(key).coordinatorKey();
        } catch (IllegalArgumentException e) {
            return refused(key, Errors.INVALID_REQUEST, "the key must be GROUP:TOPIC_ID:PARTITION");
        }
        return find(request, Access.toCluster(AclOperation.CLUSTER_ACTION), canonical, shares)
                .setKey(key);
    }

    private Coordinator find(ApiRequest request, Access access, String key, StateTopicCreation stateTopic) {
        if (!request.allows(access)) {
            return refused(key, access.errorIfDenied(), null);
        }
        ClusterImage now = image.get();
        TopicView topic = now.topic(stateTopic.topic());
        if (topic == null) {
            stateTopic.create();
            return refused(key, Errors.COORDINATOR_NOT_AVAILABLE, stateTopic.lastRefusal());
        }
        PartitionView partition =
                topic.partition(StateTopic.partitionFor(key, topic.partitions().size()));
        Optional<Node> leader = partition == null
                ? Optional.empty()
                : now.aliveNode(partition.leader(), request.client().listener());
        return leader.map(node -> found(key, request.client().advertised(node, now)))
                .orElseGet(() -> refused(key, Errors.COORDINATOR_NOT_AVAILABLE, null));
    }

    private static Coordinator found(String key, Node node) {
        return new Coordinator()
                .setKey(key)
                .setNodeId(node.id())
                .setHost(node.host())
                .setPort(node.port());
    }

    private static Coordinator refused(String key, Errors error, @Nullable String reason) {
        return found(key, Node.noNode()).setErrorCode(error.code()).setErrorMessage(reason == null ? "" : reason);
    }
}
