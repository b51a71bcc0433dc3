package io.highwater.cli.prepare;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartingBroker;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.cli.apply.Batches;
import io.highwater.controlplane.access.NodeRights;
import io.highwater.scheduling.Clock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.requests.AlterClientQuotasRequest;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;

/** Sends items to the controller, as the node's own user. Each method returns why some of them were refused. */
final class ControllerWrites {
    /** Each request can be repeated without harm. */
    private static final int MAX_ATTEMPTS = 20;

    private static final long PAUSE_MS = 500;
    private static final int TIMEOUT_MS = 30_000;

    private final StartingBroker broker;

    ControllerWrites(StartingBroker broker) {
        this.broker = broker;
    }

    Map<Item, String> topics(List<Item.Topic> topics, boolean validateOnly) throws IOException {
        BrokerConfig config = broker.config();
        Map<Item, String> refused = new LinkedHashMap<>();
        for (List<Item.Topic> batch : Batches.of(
                topics,
                Batches.MAX_RECORDS,
                topic -> 1L + topic.partitions(config) + topic.wanted().values().size())) {
            refused.putAll(someTopics(batch, validateOnly));
        }
        return refused;
    }

    Map<Item, String> acls(List<Item.Acl> acls) throws IOException {
        Map<Item, String> refused = new LinkedHashMap<>();
        for (List<Item.Acl> batch : Batches.of(acls, Batches.MAX_RECORDS, acl -> 1)) {
            var request = new CreateAclsRequestData();
            batch.forEach(acl -> request.creations().add(CreateAclsRequest.aclCreation(acl.binding())));
            refused.putAll(send(
                    batch,
                    request,
                    response -> ((CreateAclsResponseData) response)
                            .results().stream()
                                    .map(result -> new ApiError(result.errorCode(), result.errorMessage()))
                                    .toList()));
        }
        return refused;
    }

    /** One by one, because a request can name an entity only once. */
    Map<Item, String> quotas(List<Item.Quota> quotas) throws IOException {
        Map<Item, String> refused = new LinkedHashMap<>();
        for (Item.Quota quota : quotas) {
            var change = new ClientQuotaAlteration(
                    quota.entity(), List.of(new ClientQuotaAlteration.Op(quota.name(), quota.value())));
            var request = new AlterClientQuotasRequest.Builder(List.of(change), false).build();
            refused.putAll(send(
                    List.of(quota),
                    request.data(),
                    response -> ((AlterClientQuotasResponseData) response)
                            .entries().stream()
                                    .map(result -> new ApiError(result.errorCode(), result.errorMessage()))
                                    .toList()));
        }
        return refused;
    }

    /** Adds to {@link PreparedItems}, and returns when this broker has read that, and so all earlier changes too. */
    Map<Item, String> remember(List<? extends Item> items) throws IOException {
        if (items.isEmpty()) {
            return Map.of();
        }
        Map<String, String> settings = PreparedItems.settingsFor(items);
        List<AlterConfigOp> changes = new ArrayList<>();
        settings.forEach((name, value) ->
                changes.add(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET)));
        var request = new IncrementalAlterConfigsRequest.Builder(
                List.of(PreparedItems.RESOURCE), Map.of(PreparedItems.RESOURCE, changes), false);
        Map<Item, String> refused = send(
                items.subList(0, 1),
                request.build().data(),
                response -> ((IncrementalAlterConfigsResponseData) response)
                        .responses().stream()
                                .map(result -> new ApiError(result.errorCode(), result.errorMessage()))
                                .toList());
        if (refused.isEmpty()) {
            broker.await(
                    () -> "the metadata log to show what it has created",
                    () -> broker.controlPlane()
                            .image()
                            .config(PreparedItems.RESOURCE)
                            .keySet()
                            .containsAll(settings.keySet()));
        }
        refused.replaceAll((item, cause) -> "the cluster cannot note that it has it: " + cause);
        return refused;
    }

    private Map<Item, String> someTopics(List<Item.Topic> batch, boolean validateOnly) throws IOException {
        var request = new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MS).setValidateOnly(validateOnly);
        batch.forEach(topic -> request.topics().add(creatable(topic)));
        return send(
                batch,
                request,
                response -> batch.stream()
                        .map(topic -> ((CreateTopicsResponseData) response)
                                .topics()
                                .find(topic.wanted().name()))
                        .map(result -> new ApiError(result.errorCode(), result.errorMessage()))
                        .toList());
    }

    /** As for a topic that is created automatically, a default of this broker wins over that of the controller. */
    private CreatableTopic creatable(Item.Topic topic) {
        BrokerConfig config = broker.config();
        boolean hasPartitions = topic.wanted().partitions() != null || config.isSet("num.partitions");
        boolean hasFactor = topic.wanted().replicationFactor() != null || config.isSet("default.replication.factor");
        CreatableTopic creatable = new CreatableTopic()
                .setName(topic.wanted().name())
                .setNumPartitions(hasPartitions ? topic.partitions(config) : -1)
                .setReplicationFactor((short) (hasFactor ? topic.factor(config) : -1));
        topic.wanted()
                .values()
                .forEach((name, value) -> creatable
                        .configs()
                        .add(new CreatableTopicConfig().setName(name).setValue(value)));
        return creatable;
    }

    /** @param outcomes finds the outcome of each item in the response, in their order */
    private Map<Item, String> send(
            List<? extends Item> items, ApiMessage request, Function<ApiMessage, List<ApiError>> outcomes)
            throws IOException {
        for (int attempt = 1; ; attempt++) {
            CompletableFuture<List<ApiError>> answer = broker.controlPlane()
                    .ask(request)
                    .thenApply(outcomes)
                    .exceptionally(failure -> items.stream()
                            .map(item -> new ApiError(
                                    Errors.REQUEST_TIMED_OUT, Reason.of(Errors.maybeUnwrapException(failure))))
                            .toList())
                    .toCompletableFuture();
            broker.await(() -> "the controller to take the " + items.get(0).label(), answer);
            List<ApiError> errors = answer.join();
            if (attempt == MAX_ATTEMPTS
                    || errors.stream().noneMatch(each -> each.error().exception() instanceof RetriableException)) {
                return refusals(items, errors);
            }
            broker.await(
                    () -> "another attempt to reach the controller",
                    Clock.SYSTEM.completeOnTimeout(new CompletableFuture<Boolean>(), true, PAUSE_MS));
        }
    }

    private static Map<Item, String> refusals(List<? extends Item> items, List<ApiError> errors) {
        Map<Item, String> refused = new LinkedHashMap<>();
        for (int i = 0; i < items.size(); i++) {
            ApiError error = errors.get(i);
            if (NodeRights.isDenial(error.error())) {
                refused.put(items.get(i), "this node's user lacks the right at the controller; add it to super.users");
            } else if (error.isFailure() && !error.is(Errors.TOPIC_ALREADY_EXISTS)) { // another node was faster
                refused.put(items.get(i), error.messageWithFallback());
            }
        }
        return refused;
    }
}
