package io.highwater.controlplane.controller;

import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.TieredIndex;
import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.AccessRule;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.TopicDeletionDisabledException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.controller.Controller;
import org.apache.kafka.controller.ControllerRequestContext;

/** Requests that change topics: creation, deletion, more partitions, elections, reassignments. */
final class TopicRequests {
    /** Since this version, clients understand TOPIC_DELETION_DISABLED. */
    private static final int FIRST_VERSION_WITH_DELETION_DISABLED = 3;

    /** Since these versions, clients understand THROTTLING_QUOTA_EXCEEDED. */
    private static final int CREATE_TOPICS_WITH_QUOTA = 6;

    private static final int DELETE_TOPICS_WITH_QUOTA = 5;
    private static final int CREATE_PARTITIONS_WITH_QUOTA = 3;

    private final Controller controller;
    private final boolean deletionEnabled;
    private final MutationQuotas quotas;
    private final Reassignments reassignments;
    private final Supplier<ClusterImage> image;
    private final StorableNames storable;

    TopicRequests(
            Controller controller,
            boolean deletionEnabled,
            MutationQuotas quotas,
            Supplier<ClusterImage> image,
            StorableNames storable) {
        this.storable = storable;
        this.image = image;
        this.quotas = quotas;
        this.reassignments = new Reassignments(controller, image);
        this.controller = controller;
        this.deletionEnabled = deletionEnabled;
    }

    void addTo(ControllerApis apis) {
        apis.add(
                ApiKeys.CREATE_TOPICS,
                AccessRule.each(
                                CreateTopicsRequestData::topics,
                                topic -> Access.toTopic(AclOperation.CREATE, topic.name()),
                                CreateTopicsResponseData::topics)
                        .unlessOnCluster(AclOperation.CREATE),
                call -> quotas.of(call, CREATE_TOPICS_WITH_QUOTA).thenCompose(quota -> create(call, quota)));
        apis.add(
                ApiKeys.DELETE_TOPICS,
                AccessRule.handlerAsks(),
                call -> quotas.of(call, DELETE_TOPICS_WITH_QUOTA).thenCompose(quota -> delete(call, quota)));
        apis.add(
                ApiKeys.CREATE_PARTITIONS,
                AccessRule.each(
                        CreatePartitionsRequestData::topics,
                        topic -> Access.toTopic(AclOperation.ALTER, topic.name()),
                        CreatePartitionsResponseData::results),
                call -> quotas.of(call, CREATE_PARTITIONS_WITH_QUOTA)
                        .thenCompose(quota -> createPartitions(call, quota)));
        apis.add(ApiKeys.ELECT_LEADERS, AccessRule.cluster(AclOperation.ALTER), call -> {
            ElectLeadersRequestData request = call.body(ElectLeadersRequestData.class);
            return controller.electLeaders(call.context(request.timeoutMs()), request);
        });
        apis.add(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, AccessRule.cluster(AclOperation.ALTER), reassignments::alter);
        apis.add(
                ApiKeys.LIST_PARTITION_REASSIGNMENTS,
                AccessRule.cluster(AclOperation.DESCRIBE),
                call -> controller.listPartitionReassignments(
                        call.context(), call.body(ListPartitionReassignmentsRequestData.class)));
    }

    private CompletionStage<CreateTopicsResponseData> create(ControllerCall call, MutationQuotas.Use quota) {
        CreateTopicsRequestData request =
                call.body(CreateTopicsRequestData.class).duplicate();
        Set<String> names = new HashSet<>();
        Set<String> duplicates = new HashSet<>();
        request.topics().forEach(topic -> (names.add(topic.name()) ? names : duplicates).add(topic.name()));
        names.removeAll(duplicates);
        boolean metadataTopic = names.remove(Topic.CLUSTER_METADATA_TOPIC_NAME);
        Set<String> described = withSettings(call, names);
        ControllerRequestContext context = call.context(request.timeoutMs(), quota);
        return storable.check(names, () -> controller.findAllTopicIds(context).thenApply(Map::keySet), refused -> {
                    request.topics()
                            .removeIf(topic -> !names.contains(topic.name()) || refused.containsKey(topic.name()));
                    return controller
                            .createTopics(context, request, described, call.forwarded())
                            .thenApply(answer -> {
                                refused.forEach(
                                        (name, why) -> addRefusal(answer, name, Errors.INVALID_TOPIC_EXCEPTION, why));
                                return answer;
                            });
                })
                .thenApply(answer -> {
                    duplicates.forEach(
                            name -> addRefusal(answer, name, Errors.INVALID_REQUEST, "Duplicate topic name."));
                    if (metadataTopic) {
                        addRefusal(
                                answer,
                                Topic.CLUSTER_METADATA_TOPIC_NAME,
                                Errors.INVALID_REQUEST,
                                "Creation of internal topic " + Topic.CLUSTER_METADATA_TOPIC_NAME + " is prohibited.");
                    }
                    return answer.setThrottleTimeMs(quota.throttleTimeMs());
                });
    }

    /** The topics whose settings the client may see. */
    private static Set<String> withSettings(ControllerCall call, Set<String> names) {
        return names.stream()
                .filter(name -> call.wouldAllow(Access.toTopic(AclOperation.DESCRIBE_CONFIGS, name)))
                .collect(Collectors.toSet());
    }

    private static void addRefusal(CreateTopicsResponseData answer, String name, Errors error, String why) {
        answer.topics()
                .add(new CreateTopicsResponseData.CreatableTopicResult()
                        .setName(name)
                        .setErrorCode(error.code())
                        .setErrorMessage(why));
    }

    private CompletionStage<DeleteTopicsResponseData> delete(ControllerCall call, MutationQuotas.Use quota) {
        if (!deletionEnabled) {
            throw call.header().apiVersion() < FIRST_VERSION_WITH_DELETION_DISABLED
                    ? new InvalidRequestException("Topic deletion is disabled.")
                    : new TopicDeletionDisabledException();
        }
        DeleteTopicsRequestData request = call.body(DeleteTopicsRequestData.class);
        return new TopicDeletion(controller, image.get(), call, call.context(request.timeoutMs(), quota))
                .run(request)
                .thenApply(results -> {
                    // Shuffled, so that the order does not show which were given by name.
                    List<DeleteTopicsResponseData.DeletableTopicResult> shuffled = new ArrayList<>(results);
                    Collections.shuffle(shuffled);
                    // It must not grow, which is slow for results without a name.
                    var all = new DeleteTopicsResponseData.DeletableTopicResultCollection(shuffled.size() + 1);
                    shuffled.forEach(all::add);
                    return new DeleteTopicsResponseData()
                            .setThrottleTimeMs(quota.throttleTimeMs())
                            .setResponses(all);
                });
    }

    private CompletionStage<CreatePartitionsResponseData> createPartitions(
            ControllerCall call, MutationQuotas.Use quota) {
        CreatePartitionsRequestData request = call.body(CreatePartitionsRequestData.class);
        Set<String> names = new HashSet<>();
        Set<String> duplicates = new HashSet<>();
        request.topics().forEach(topic -> (names.add(topic.name()) ? names : duplicates).add(topic.name()));
        names.removeAll(duplicates);
        Map<String, ApiError> refused = new HashMap<>();
        duplicates.forEach(name -> refused.put(name, new ApiError(Errors.INVALID_REQUEST, "Duplicate topic name.")));
        names.forEach(name -> TieredIndex.whyNeeded(name, image.get(), Set.of())
                .ifPresent(why -> refused.put(name, new ApiError(Errors.POLICY_VIOLATION, why))));
        names.removeAll(refused.keySet());
        List<CreatePartitionsRequestData.CreatePartitionsTopic> topics = new ArrayList<>();
        request.topics().forEach(topic -> {
            if (names.contains(topic.name())) {
                topics.add(topic);
            }
        });
        return controller
                .createPartitions(call.context(request.timeoutMs(), quota), topics, request.validateOnly())
                .thenApply(done -> {
                    List<CreatePartitionsResponseData.CreatePartitionsTopicResult> results = new ArrayList<>(done);
                    refused.forEach(
                            (name, error) -> results.add(new CreatePartitionsResponseData.CreatePartitionsTopicResult()
                                    .setName(name)
                                    .setErrorCode(error.error().code())
                                    .setErrorMessage(error.message())));
                    return new CreatePartitionsResponseData()
                            .setThrottleTimeMs(quota.throttleTimeMs())
                            .setResults(results);
                });
    }
}
