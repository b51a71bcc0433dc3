package io.highwater.controlplane.controller;

import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.TieredIndex;
import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.ClientRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.controller.Controller;
import org.apache.kafka.controller.ControllerRequestContext;
import org.jspecify.annotations.Nullable;

/**
 * One DeleteTopics request: topics are named by name or by id, and each at most once. A client that may not describe a
 * topic does not learn whether its name exists, nor which name an id has.
 */
final class TopicDeletion {
    private static final ApiError DENIED = new ApiError(Errors.TOPIC_AUTHORIZATION_FAILED);

    private final Controller controller;
    private final ClusterImage image;
    private final ClientRequest client;
    private final ControllerRequestContext context;
    private final boolean mayDeleteAll;
    private final List<DeletableTopicResult> results = new ArrayList<>();
    private final Set<String> names = new HashSet<>();
    private final Set<String> duplicateNames = new HashSet<>();
    private final Set<Uuid> ids = new HashSet<>();
    private final Set<Uuid> duplicateIds = new HashSet<>();
    private final Map<Uuid, String> found = new HashMap<>();

    TopicDeletion(Controller controller, ClusterImage image, ClientRequest client, ControllerRequestContext context) {
        this.image = image;
        this.controller = controller;
        this.client = client;
        this.context = context;
        this.mayDeleteAll = client.wouldAllow(Access.toCluster(AclOperation.DELETE));
    }

    CompletionStage<List<DeletableTopicResult>> run(DeleteTopicsRequestData request) {
        request.topicNames().forEach(this::addName);
        request.topics().forEach(topic -> addTopic(topic.name(), topic.topicId()));
        names.removeAll(duplicateNames);
        ids.removeAll(duplicateIds);
        duplicateNames.forEach(name -> refuse(name, Uuid.ZERO_UUID, "Duplicate topic name."));
        duplicateIds.forEach(id -> refuse(null, id, "Duplicate topic id."));
        return controller
                .findTopicNames(context, ids)
                .thenComposeAsync(
                        foundNames -> {
                            foundNames.forEach((id, nameOrError) -> {
                                if (nameOrError.isError()) {
                                    add(null, id, nameOrError.error());
                                } else if (may(AclOperation.DELETE, nameOrError.result())) {
                                    found.put(id, nameOrError.result());
                                } else {
                                    boolean visible = may(AclOperation.DESCRIBE, nameOrError.result());
                                    add(visible ? nameOrError.result() : null, id, DENIED);
                                }
                            });
                            return controller.findTopicIds(context, names);
                        },
                        client.authorizerThreads())
                .thenComposeAsync(
                        foundIds -> {
                            foundIds.forEach((name, idOrError) -> {
                                if (!may(AclOperation.DESCRIBE, name)) {
                                    add(name, Uuid.ZERO_UUID, DENIED);
                                } else if (idOrError.isError()) {
                                    add(name, Uuid.ZERO_UUID, idOrError.error());
                                } else if (!may(AclOperation.DELETE, name)) {
                                    add(name, Uuid.ZERO_UUID, DENIED);
                                } else {
                                    addFoundByName(name, idOrError.result());
                                }
                            });
                            found.entrySet().removeIf(topic -> refusesNeeded(topic.getValue(), topic.getKey()));
                            return controller.deleteTopics(context, found.keySet());
                        },
                        client.authorizerThreads())
                .thenApply(outcomes -> {
                    outcomes.forEach((id, error) -> add(found.get(id), id, error));
                    return results;
                });
    }

    private boolean refusesNeeded(String name, Uuid id) {
        Optional<String> why = TieredIndex.whyNeeded(name, image, found.keySet());
        why.ifPresent(text -> add(name, id, new ApiError(Errors.POLICY_VIOLATION, text)));
        return why.isPresent();
    }

    private boolean may(AclOperation operation, String name) {
        return mayDeleteAll || client.allows(Access.toTopic(operation, name));
    }

    private void addName(String name) {
        if (!names.add(name)) {
            duplicateNames.add(name);
        }
    }

    private void addTopic(@Nullable String name, Uuid id) {
        boolean hasId = !id.equals(Uuid.ZERO_UUID);
        if (name != null && hasId) {
            refuse(name, id, "You may not specify both topic name and topic id.");
        } else if (name != null) {
            addName(name);
        } else if (!hasId) {
            refuse(null, Uuid.ZERO_UUID, "Neither topic name nor id were specified.");
        } else if (!ids.add(id)) {
            duplicateIds.add(id);
        }
    }

    private void addFoundByName(String name, Uuid id) {
        if (duplicateIds.contains(id) || found.put(id, name) != null) {
            duplicateIds.add(id);
            found.remove(id);
            refuse(name, id, "The provided topic name maps to an ID that was already supplied.");
        }
    }

    private void refuse(@Nullable String name, Uuid id, String why) {
        add(name, id, new ApiError(Errors.INVALID_REQUEST, why));
    }

    private void add(@Nullable String name, Uuid id, ApiError error) {
        results.add(new DeletableTopicResult()
                .setName(name)
                .setTopicId(id)
                .setErrorCode(error.error().code())
                .setErrorMessage(error.message()));
    }
}
