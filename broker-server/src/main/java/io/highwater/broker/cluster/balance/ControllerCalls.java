package io.highwater.broker.cluster.balance;

import io.highwater.broker.cluster.balance.plan.Move;
import io.highwater.broker.cluster.balance.plan.PartitionFacts;
import io.highwater.broker.cluster.balance.state.StoredMoves;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.ImageChange;
import io.highwater.controlplane.ImageListener;
import io.highwater.controlplane.PartitionView;
import io.highwater.scheduling.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * What the balancer asks of the controller, with Kafka's requests. Each call waits for the response, and then until this
 * broker's metadata show the change, so that the next round does not decide on older ones. Any thread.
 */
final class ControllerCalls implements ImageListener {
    private static final int TIMEOUT_MS = 30_000;

    /** Another change may have replaced the one that is waited for. */
    private static final long VISIBLE_MS = 3_000;

    private final ControlPlane controlPlane;
    private final Clock clock;

    ControllerCalls(ControlPlane controlPlane, Clock clock) {
        this.controlPlane = controlPlane;
        this.clock = clock;
    }

    @Override
    public synchronized void onChange(ImageChange change) {
        notifyAll();
    }

    /** Changes stored settings of the balancer, all or none. A null value deletes its setting. */
    void store(Map<String, @Nullable String> changes) throws BalanceException, InterruptedException {
        String refusal = alter(Map.of(StoredMoves.RESOURCE, changes));
        if (refusal != null) {
            throw refused(refusal);
        }
    }

    /** Changes settings, for each resource all or none. Returns why one was refused, or null. */
    @Nullable
    String alter(Map<ConfigResource, Map<String, @Nullable String>> changes)
            throws BalanceException, InterruptedException {
        IncrementalAlterConfigsRequestData request = new IncrementalAlterConfigsRequestData();
        changes.forEach((owner, values) -> {
            AlterConfigsResource resource = new AlterConfigsResource()
                    .setResourceType(owner.type().id())
                    .setResourceName(owner.name());
            values.forEach((name, value) -> resource.configs()
                    .add(new AlterableConfig()
                            .setName(name)
                            .setValue(value)
                            .setConfigOperation(
                                    (value == null ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET).id())));
            request.resources().add(resource);
        });
        for (var result : ((IncrementalAlterConfigsResponseData) ask(request)).responses()) {
            if (result.errorCode() != Errors.NONE.code()) {
                return reason(result.errorCode(), result.errorMessage());
            }
        }
        await(image -> changes.entrySet().stream().allMatch(owner -> {
            Map<String, String> stored = image.config(owner.getKey());
            return owner.getValue().entrySet().stream()
                    .allMatch(each -> Objects.equals(stored.get(each.getKey()), each.getValue()));
        }));
        return null;
    }

    /** Starts and cancels reassignments, and returns why some were refused, by partition. */
    Map<TopicPartition, String> reassign(List<Move> start, List<PartitionFacts> cancel)
            throws BalanceException, InterruptedException {
        Map<Boolean, List<Move>> byKind = start.stream().collect(Collectors.partitioningBy(Move::changesFactor));
        Map<TopicPartition, String> refused = new HashMap<>();
        refused.putAll(reassign(byKind.getOrDefault(false, List.of()), cancel, false));
        refused.putAll(reassign(byKind.getOrDefault(true, List.of()), List.of(), true));
        return refused;
    }

    private Map<TopicPartition, String> reassign(List<Move> start, List<PartitionFacts> cancel, boolean changesFactors)
            throws BalanceException, InterruptedException {
        if (start.isEmpty() && cancel.isEmpty()) {
            return Map.of();
        }
        Map<String, ReassignableTopic> topics = new TreeMap<>();
        List<PartitionFacts> all = new ArrayList<>(cancel);
        cancel.forEach(partition -> add(topics, partition, null));
        for (Move move : start) {
            all.add(move.partition());
            add(topics, move.partition(), move.to());
        }
        var response = (AlterPartitionReassignmentsResponseData) ask(new AlterPartitionReassignmentsRequestData()
                .setTimeoutMs(TIMEOUT_MS)
                .setAllowReplicationFactorChange(changesFactors)
                .setTopics(new ArrayList<>(topics.values())));
        check(response.errorCode(), response.errorMessage());
        Map<TopicPartition, String> refused = new HashMap<>();
        response.responses()
                .forEach(topic -> topic.partitions().stream()
                        .filter(result -> result.errorCode() != Errors.NONE.code())
                        .forEach(result -> refused.put(
                                new TopicPartition(topic.name(), result.partitionIndex()),
                                reason(result.errorCode(), result.errorMessage()))));
        all.removeIf(partition -> refused.containsKey(new TopicPartition(partition.topic(), partition.index())));
        await(image -> all.stream().allMatch(before -> {
            PartitionView now = image.partition(before.topic(), before.index());
            return now == null || !now.replicas().equals(before.replicas());
        }));
        return refused;
    }

    /** A partition whose preferred replica cannot lead just now keeps its leader. */
    void elect(List<PartitionFacts> partitions) throws BalanceException, InterruptedException {
        if (partitions.isEmpty()) {
            return;
        }
        ElectLeadersRequestData request = new ElectLeadersRequestData()
                .setElectionType(ElectionType.PREFERRED.value)
                .setTimeoutMs(TIMEOUT_MS);
        partitions.stream()
                .collect(Collectors.groupingBy(
                        PartitionFacts::topic, Collectors.mapping(PartitionFacts::index, Collectors.toList())))
                .forEach((topic, indexes) -> request.topicPartitions()
                        .add(new TopicPartitions().setTopic(topic).setPartitions(indexes)));
        check(((ElectLeadersResponseData) ask(request)).errorCode(), null);
    }

    void unregister(int broker) throws BalanceException, InterruptedException {
        var response = (UnregisterBrokerResponseData) ask(new UnregisterBrokerRequestData().setBrokerId(broker));
        check(response.errorCode(), response.errorMessage());
        await(image -> image.broker(broker) == null);
    }

    private static void add(
            Map<String, ReassignableTopic> topics, PartitionFacts partition, @Nullable List<Integer> to) {
        topics.computeIfAbsent(partition.topic(), name -> new ReassignableTopic().setName(name))
                .partitions()
                .add(new ReassignablePartition()
                        .setPartitionIndex(partition.index())
                        .setReplicas(to));
    }

    private ApiMessage ask(ApiMessage request) throws BalanceException, InterruptedException {
        try {
            return controlPlane.ask(request).toCompletableFuture().get();
        } catch (ExecutionException e) {
            throw new BalanceException("the controller has not answered " + ApiKeys.forId(request.apiKey()).name + ": "
                    + Objects.requireNonNullElse(e.getCause(), e).getMessage());
        }
    }

    private static void check(short error, @Nullable String message) throws BalanceException {
        if (error != Errors.NONE.code()) {
            throw refused(reason(error, message));
        }
    }

    private static BalanceException refused(String reason) {
        return new BalanceException("the controller has refused the balancer: " + reason);
    }

    private static String reason(short error, @Nullable String message) {
        if (error == Errors.CLUSTER_AUTHORIZATION_FAILED.code()) {
            return "the brokers' user needs Alter and AlterConfigs on the cluster";
        }
        if (error == Errors.TOPIC_AUTHORIZATION_FAILED.code()) {
            return "the brokers' user needs AlterConfigs on the topic";
        }
        return message == null || message.isEmpty() ? Errors.forCode(error).message() : message;
    }

    private synchronized void await(Predicate<ClusterImage> isVisible) throws InterruptedException {
        long endMs = clock.monotonicMs() + VISIBLE_MS;
        for (long leftMs = VISIBLE_MS;
                leftMs > 0 && !isVisible.test(controlPlane.image());
                leftMs = endMs - clock.monotonicMs()) {
            wait(leftMs);
        }
    }
}
