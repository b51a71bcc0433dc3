package io.highwater.broker.api.cluster;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.LongWork;
import io.highwater.broker.api.RetryWait;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.AuthorizedOperations;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopicCollection;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;
import org.jspecify.annotations.Nullable;

/**
 * Returns brokers, topics and the leaders of partitions. If a topic does not exist and can be created automatically,
 * the response waits for its creation. If that fails or takes too long, the client gets UNKNOWN_TOPIC_OR_PARTITION, and
 * asks again. A leader on this broker is only named when it accepts records. Otherwise an idempotent producer could be
 * stuck: its first batch is refused, and its second one is not. So the response for a new topic also waits until its
 * leaders here are ready. A response for all or very many topics waits for neither. Each waits for a first unfenced
 * broker, because librdkafka is slow to ask again after a response without any. {@link RetryWait} limits all this.
 *
 * <p>A response for all topics also names a leader that is still opening its log, as Kafka does. KafkaJS cannot list
 * topics while any partition has an error.
 *
 * <p>A client that may not describe a topic does not learn whether it exists.
 *
 * <p>v0: an empty list means all topics; an unreachable replica is an error. v1: null means all topics. v4: the client
 * can forbid creation. v6: LISTENER_NOT_FOUND instead of LEADER_NOT_AVAILABLE if only the client's listener is missing.
 * v8: authorized operations on request (those of the cluster up to v10). v10: topic ids in responses. v12: topics can
 * be requested by id.
 */
final class MetadataHandler implements ApiHandler<MetadataRequestData> {

    /** For more topics or partitions, {@link LongWork} creates the response. */
    private static final int FEW = 500;

    private static final int NULL_MEANS_ALL_FROM = 1;
    private static final int LISTENER_ERRORS_FROM = 6;
    private static final int OPERATIONS_FROM = 8;
    private static final int CLUSTER_OPERATIONS_UP_TO = 10;
    private static final int ASKED_BY_ID_FROM = 12;

    private final ClusterServices services;
    private final TopicAutoCreation autoCreation;
    private final LeaderWait leaderWait;
    private final int nodeId;

    MetadataHandler(ClusterServices services, TopicAutoCreation autoCreation, LeaderWait leaderWait) {
        this.services = services;
        this.leaderWait = leaderWait;
        this.autoCreation = autoCreation;
        this.nodeId = services.config().current().nodeId();
    }

    @Override
    public Future<@Nullable ApiMessage> handle(ApiRequest request, MetadataRequestData body) {
        Optional<String> wrong = whatIsWrong(request.version(), body);
        if (wrong.isPresent()) {
            Set<String> named = new HashSet<>();
            // The response keys its topics by name, and is slow for many equal ones.
            body.setTopics(body.topics().stream()
                    .filter(topic -> named.add(String.valueOf(topic.name())))
                    .toList());
            return Future.succeededFuture(new MetadataRequest(body, request.version())
                    .getErrorResponse(0, new InvalidRequestException(wrong.get()))
                    .data());
        }
        return leaderWait.hasBroker()
                ? whenCreated(request, body)
                : RetryWait.then(leaderWait.untilAnyBroker(request), request, () -> whenCreated(request, body));
    }

    private Future<@Nullable ApiMessage> whenCreated(ApiRequest request, MetadataRequestData body) {
        if (wantsAll(request.version(), body) || body.topics().size() > FEW) {
            return respond(request, body, Map.of());
        }
        List<Future<Void>> creations = new ArrayList<>();
        Map<String, Errors> ifMissing = errorsOf(toCreate(request, body), true, request, creations::add);
        return creations.isEmpty()
                ? whenServing(request, body, ifMissing)
                : RetryWait.then(
                        autoCreation.await(request, creations), request, () -> whenServing(request, body, ifMissing));
    }

    private List<String> toCreate(ApiRequest request, MetadataRequestData body) {
        if (!mayCreate(body) || !body.topics().stream().allMatch(asked -> ClusterImage.isByName(asked.topicId()))) {
            return List.of();
        }
        ClusterImage image = services.controlPlane().image();
        return body.topics().stream()
                .map(MetadataRequestTopic::name)
                .filter(name -> name != null && image.topic(name) == null && request.wouldAllow(describe(name)))
                .distinct()
                .toList();
    }

    private boolean mayCreate(MetadataRequestData body) {
        return body.allowAutoTopicCreation() && services.config().current().getBoolean("auto.create.topics.enable");
    }

    /** @param ifMissing the errors for topics that this request has tried to create */
    private Future<@Nullable ApiMessage> whenServing(
            ApiRequest request, MetadataRequestData body, Map<String, Errors> ifMissing) {
        List<String> opening = opening(request, body.topics());
        return opening.isEmpty()
                ? respond(request, body, ifMissing)
                : RetryWait.then(
                        leaderWait.untilServing(request, opening), request, () -> respond(request, body, ifMissing));
    }

    private Future<@Nullable ApiMessage> respond(
            ApiRequest request, MetadataRequestData body, Map<String, Errors> ifMissing) {
        return isLarge(request.version(), body)
                ? services.longWork().make(request, () -> answer(request, body, ifMissing))
                : Future.succeededFuture(answer(request, body, ifMissing));
    }

    private boolean isLarge(short version, MetadataRequestData body) {
        ClusterImage image = services.controlPlane().image();
        if (wantsAll(version, body)) {
            return image.topicNames().size() > FEW || image.partitionCount() > FEW;
        }
        long partitions = 0;
        for (MetadataRequestTopic asked : body.topics()) {
            TopicView topic = image.topic(asked.name(), asked.topicId());
            partitions += topic == null ? 1 : topic.partitions().size();
            if (partitions > FEW) {
                return true;
            }
        }
        return false;
    }

    /** The topics with leaders on this broker that do not accept records yet. */
    private List<String> opening(ApiRequest request, List<MetadataRequestTopic> asked) {
        ClusterImage image = services.controlPlane().image();
        List<String> opening = new ArrayList<>();
        for (MetadataRequestTopic each : asked) {
            TopicView topic = image.topic(each.name(), each.topicId());
            if (topic != null && !leaderWait.serves(topic) && request.wouldAllow(describe(topic.name()))) {
                opening.add(topic.name());
            }
        }
        return opening;
    }

    private static Optional<String> whatIsWrong(short version, MetadataRequestData body) {
        if (version >= ASKED_BY_ID_FROM || body.topics() == null) {
            return Optional.empty();
        }
        for (MetadataRequestTopic topic : body.topics()) {
            if (topic.name() == null) {
                return Optional.of("a topic without a name cannot be asked for before version " + ASKED_BY_ID_FROM);
            }
            if (!ClusterImage.isByName(topic.topicId())) {
                return Optional.of("topic ids cannot be asked for before version " + ASKED_BY_ID_FROM);
            }
        }
        return Optional.empty();
    }

    private MetadataResponseData answer(ApiRequest request, MetadataRequestData body, Map<String, Errors> ifMissing) {
        short version = request.version();
        ClusterImage image = services.controlPlane().image();
        ReachableReplicas reachable =
                new ReachableReplicas(image, request.client().listener());
        MetadataResponseData answer =
                new MetadataResponseData().setClusterId(services.clusterId()).setControllerId(AliveBrokers.any(image));
        image.aliveNodes(reachable.listener())
                .forEach(node -> answer.brokers().add(broker(request.client().advertised(node, image))));
        boolean wantsAll = wantsAll(version, body);
        int topics = wantsAll ? image.topicNames().size() : body.topics().size();
        // With room for one more, the collection never grows, which is slow for similar names.
        answer.setTopics(new MetadataResponseTopicCollection(topics + 1));
        if (wantsAll) {
            for (TopicView topic : image.topics()) {
                if (request.wouldAllow(describe(topic.name()))) {
                    answer.topics().add(topic(topic, reachable, version, true));
                }
            }
        } else {
            addNamed(answer, request, body, reachable, ifMissing);
        }
        if (version >= OPERATIONS_FROM && body.includeTopicAuthorizedOperations()) {
            answer.topics().stream()
                    .filter(topic -> topic.errorCode() != Errors.UNKNOWN_TOPIC_ID.code()
                            && topic.errorCode() != Errors.TOPIC_AUTHORIZATION_FAILED.code())
                    .forEach(topic ->
                            topic.setTopicAuthorizedOperations(AuthorizedOperations.onTopic(request, topic.name())));
        }
        if (version >= OPERATIONS_FROM
                && version <= CLUSTER_OPERATIONS_UP_TO
                && body.includeClusterAuthorizedOperations()) {
            answer.setClusterAuthorizedOperations(AuthorizedOperations.onCluster(request));
        }
        return answer;
    }

    private void addNamed(
            MetadataResponseData answer,
            ApiRequest request,
            MetadataRequestData body,
            ReachableReplicas reachable,
            Map<String, Errors> ifMissing) {
        Set<Uuid> ids = new LinkedHashSet<>();
        Set<String> names = new LinkedHashSet<>(2 * body.topics().size());
        for (MetadataRequestTopic asked : body.topics()) {
            if (!ClusterImage.isByName(asked.topicId())) {
                ids.add(asked.topicId());
            } else if (asked.name() != null) {
                names.add(asked.name());
            }
        }
        if (!ids.isEmpty()) {
            // If there is an id in the request, names are ignored.
            ids.forEach(id -> answer.topics().add(byId(id, reachable, request)));
            return;
        }
        List<String> missing = new ArrayList<>();
        Map<String, Errors> errors = new TreeMap<>();
        for (String name : names) {
            TopicView topic = reachable.image().topic(name);
            if (!request.allows(describe(name))) {
                answer.topics().add(refused().setName(name));
            } else if (topic == null && ifMissing.containsKey(name)) {
                errors.put(name, ifMissing.get(name));
            } else if (topic == null) {
                missing.add(name);
            } else {
                answer.topics().add(topic(topic, reachable, request.version(), false));
            }
        }
        errors.putAll(errorsOf(missing, mayCreate(body), request, creation -> {}));
        errors.forEach((name, error) -> answer.topics()
                .add(new MetadataResponseTopic()
                        .setErrorCode(error.code())
                        .setName(name)
                        .setIsInternal(Topic.isInternal(name))));
    }

    private Map<String, Errors> errorsOf(
            Collection<String> missing, boolean create, ApiRequest request, Consumer<Future<Void>> onCreation) {
        if (missing.isEmpty()) {
            return Map.of();
        }
        Map<String, Errors> errors = new TreeMap<>();
        if (create) {
            boolean any = request.wouldAllow(Access.toCluster(AclOperation.CREATE));
            List<String> allowed = new ArrayList<>();
            for (String name : missing) {
                if (any || request.allows(Access.toTopic(AclOperation.CREATE, name))) {
                    allowed.add(name);
                } else {
                    errors.put(name, Errors.TOPIC_AUTHORIZATION_FAILED);
                }
            }
            errors.putAll(autoCreation.start(allowed, request, onCreation));
            return errors;
        }
        autoCreation.onForbidden(missing);
        missing.forEach(name -> errors.put(
                name,
                TopicAutoCreation.isValid(name) ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.INVALID_TOPIC_EXCEPTION));
        return errors;
    }

    private static boolean wantsAll(short version, MetadataRequestData body) {
        return body.topics() == null
                || (version < NULL_MEANS_ALL_FROM && body.topics().isEmpty());
    }

    private static Access describe(String topic) {
        return Access.toTopic(AclOperation.DESCRIBE, topic);
    }

    private static MetadataResponseTopic refused() {
        return new MetadataResponseTopic().setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
    }

    private MetadataResponseTopic byId(Uuid id, ReachableReplicas reachable, ApiRequest request) {
        TopicView topic = reachable.image().topic(id);
        if (topic != null && !request.allows(describe(topic.name()))) {
            return refused().setName(null).setTopicId(id);
        }
        return topic != null
                ? topic(topic, reachable, request.version(), false)
                : new MetadataResponseTopic()
                        .setErrorCode(Errors.UNKNOWN_TOPIC_ID.code())
                        .setName(null)
                        .setTopicId(id);
    }

    private static MetadataResponseBroker broker(Node node) {
        return new MetadataResponseBroker()
                .setNodeId(node.id())
                .setHost(node.host())
                .setPort(node.port())
                .setRack(node.rack());
    }

    private MetadataResponseTopic topic(TopicView topic, ReachableReplicas reachable, short version, boolean wantsAll) {
        List<MetadataResponsePartition> partitions =
                new ArrayList<>(topic.partitions().size());
        LeadersServing leaders = services.leaders();
        boolean areAllServing = leaders.areAllServing(topic);
        for (int i = 0; i < topic.partitions().size(); i++) {
            PartitionView each = topic.partitions().get(i);
            boolean hidesLeader = !areAllServing
                    && each.leader() == nodeId
                    && (wantsAll ? leaders.hasFailed(each) : !leaders.isServing(each));
            partitions.add(partition(each, reachable, version, hidesLeader));
        }
        return new MetadataResponseTopic()
                .setName(topic.name())
                .setTopicId(topic.id())
                .setIsInternal(Topic.isInternal(topic.name()))
                .setPartitions(partitions);
    }

    private MetadataResponsePartition partition(
            PartitionView partition, ReachableReplicas reachable, short version, boolean hidesLeader) {
        boolean onlyReachable = version < NULL_MEANS_ALL_FROM;
        List<Integer> replicas = onlyReachable ? reachable.reachable(partition.replicas()) : partition.replicas();
        List<Integer> inSync =
                onlyReachable ? reachable.reachable(partition.inSyncReplicas()) : partition.inSyncReplicas();
        int leader = hidesLeader ? PartitionView.NO_LEADER : reachable.leader(partition);
        Errors error = hidesLeader
                ? Errors.LEADER_NOT_AVAILABLE
                : error(partition, reachable, version, leader != PartitionView.NO_LEADER, replicas, inSync);
        return new MetadataResponsePartition()
                .setErrorCode(error.code())
                .setPartitionIndex(partition.index())
                .setLeaderId(leader)
                .setLeaderEpoch(partition.leaderEpoch())
                .setReplicaNodes(replicas)
                .setIsrNodes(inSync)
                .setOfflineReplicas(reachable.offline(partition));
    }

    private static Errors error(
            PartitionView partition,
            ReachableReplicas reachable,
            short version,
            boolean hasLeader,
            List<Integer> replicas,
            List<Integer> inSync) {
        if (!hasLeader) {
            return version >= LISTENER_ERRORS_FROM && reachable.isRegistered(partition.leader())
                    ? Errors.LISTENER_NOT_FOUND
                    : Errors.LEADER_NOT_AVAILABLE;
        }
        boolean allReachable = replicas.size() == partition.replicas().size()
                && inSync.size() == partition.inSyncReplicas().size();
        return allReachable ? Errors.NONE : Errors.REPLICA_NOT_AVAILABLE;
    }
}
