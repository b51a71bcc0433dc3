package io.highwater.cli.transfer;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.inspection.MoveFields;
import io.highwater.cli.backup.BackupConsole;
import io.highwater.cli.client.BrokerConnections;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.utils.internals.SecurityUtils;
import org.jspecify.annotations.Nullable;

/** Sends requests to the leaders of partitions, finds them again after a failure, and knows the login's rights. For one thread. */
public final class Leaders implements AutoCloseable {
    /** A broker may not know a new topic yet. So many answers take about five seconds. */
    private static final int MAX_UNKNOWN_ANSWERS = 10;

    private final ClusterAccess cluster;
    private final BrokerConnections brokers;
    private final Map<String, TopicDescription> topics = new HashMap<>();
    private final Map<String, Integer> rights = new HashMap<>();
    private int unknownAnswers;

    /** The partitions for which one leader is asked, and those of its answers that have failed. */
    public static final class Asked {
        private final List<TopicIdPartition> partitions = new ArrayList<>();
        private final List<KafkaException> failures = new ArrayList<>();

        /** A response names a topic only by its id, or in older versions only by its name. */
        private final Map<Object, Map<Integer, TopicIdPartition>> byName = new HashMap<>();

        private int leaderCount;

        private void add(TopicIdPartition partition) {
            partitions.add(partition);
            Map<Integer, TopicIdPartition> ofTopic =
                    byName.computeIfAbsent(partition.topic(), unused -> new HashMap<>());
            byName.put(partition.topicId(), ofTopic);
            ofTopic.put(partition.partition(), partition);
        }

        List<TopicIdPartition> partitions() {
            return partitions;
        }

        Map<String, List<TopicIdPartition>> byTopic() {
            return partitions.stream().collect(Collectors.groupingBy(TopicIdPartition::topic));
        }

        /** How many leaders are asked at once. */
        int leaderCount() {
            return leaderCount;
        }

        TopicIdPartition find(String name, Uuid id, int index) {
            return Objects.requireNonNull(
                    byName.getOrDefault(name.isEmpty() ? id : name, Map.of()).get(index));
        }

        boolean isAnswered(TopicIdPartition partition, short errorCode) {
            Errors error = Errors.forCode(errorCode);
            if (error != Errors.NONE) {
                String message = partition.topicPartition() + ": " + error.message();
                failures.add(
                        error.exception() instanceof RetriableException
                                ? error.exception(message)
                                : new TopicFailure(partition.topic(), message));
            }
            return error == Errors.NONE;
        }
    }

    public Leaders(ClusterAccess cluster, String clientId) {
        this.cluster = cluster;
        this.brokers = cluster.connection().brokers(clientId);
    }

    public ClusterAccess cluster() {
        return cluster;
    }

    public BackupConsole console() {
        return cluster.retries().console();
    }

    /** As {@link ClusterRetries#call}. */
    public <T> T call(String what, ClusterRetries.Attempt<T> attempt) throws IOException, InterruptedException {
        return cluster.retries().call(what, () -> {
            try {
                return attempt.run();
            } catch (IOException | ExecutionException | KafkaException e) {
                topics.clear();
                throw e;
            }
        });
    }

    /**
     * Asks the leaders of these partitions at once. It reads all responses that come, and then throws the worst failure.
     *
     * @param maxWait for a leader that does not answer and stays the leader, if that is longer than a request's timeout
     */
    void ask(
            Collection<TopicIdPartition> partitions,
            Duration maxWait,
            Function<Asked, AbstractRequest.Builder<?>> requestOf,
            BiConsumer<Asked, ApiMessage> onResponse)
            throws IOException, ExecutionException, InterruptedException {
        List<KafkaException> failures = new ArrayList<>();
        Map<Node, Asked> byLeader = new LinkedHashMap<>();
        describe(partitions);
        for (TopicIdPartition each : partitions) {
            Node leader = leaderOf(each);
            if (leader == null) {
                failures.add(new LeaderNotAvailableException(each.topicPartition() + " has no leader"));
            } else {
                byLeader.computeIfAbsent(leader, unused -> new Asked()).add(each);
            }
        }
        Map<Node, AbstractRequest.Builder<?>> requests = new LinkedHashMap<>();
        byLeader.forEach((leader, asked) -> {
            asked.leaderCount = byLeader.size();
            requests.put(leader, requestOf.apply(asked));
        });
        var answers = brokers.sendAll(
                requests,
                maxWait,
                leader -> isReplaced(leader, Objects.requireNonNull(byLeader.get(leader)).partitions));
        byLeader.forEach((leader, asked) -> {
            try {
                onResponse.accept(
                        asked, Objects.requireNonNull(answers.get(leader)).body());
                failures.addAll(asked.failures);
            } catch (IOException e) {
                failures.add(new NetworkException(Reason.of(e)));
            } catch (KafkaException e) {
                failures.add(e);
            }
        });
        if (!failures.isEmpty()) {
            topics.clear();
            throw worstOf(failures);
        }
    }

    /** One that no retry helps against, if there is one. */
    static KafkaException worstOf(List<KafkaException> failures) {
        return failures.stream()
                .filter(each -> !(each instanceof RetriableException))
                .findFirst()
                .orElse(failures.getFirst());
    }

    /** Within a {@link #call}. */
    public ApiMessage sendTo(Node broker, AbstractRequest.Builder<?> request) throws IOException {
        return brokers.sendOnce(broker, request);
    }

    /** Within a {@link #call}. */
    public ApiMessage sendToAny(AbstractRequest.Builder<?> request)
            throws IOException, ExecutionException, InterruptedException {
        List<Node> all = cluster.brokers();
        return brokers.sendOnce(all.get(ThreadLocalRandom.current().nextInt(all.size())), request);
    }

    /** Asks for the rights on all these topics at once. They need not exist. */
    public void readRights(Collection<String> names) throws IOException, InterruptedException {
        MetadataRequestData request = new MetadataRequestData()
                .setTopics(names.stream()
                        .map(name -> new MetadataRequestData.MetadataRequestTopic().setName(name))
                        .toList())
                .setAllowAutoTopicCreation(false)
                .setIncludeTopicAuthorizedOperations(true);
        if (!names.isEmpty()) {
            var response = (MetadataResponseData)
                    call("describe " + names.iterator().next(), () -> sendToAny(new MetadataRequest.Builder(request)));
            response.topics()
                    .forEach(topic -> rights.put(
                            topic.name(),
                            topic.errorCode() == Errors.TOPIC_AUTHORIZATION_FAILED.code()
                                    ? 0
                                    : topic.topicAuthorizedOperations()));
        }
    }

    /** The names of those rights that a broker says the login lacks. A command asks first, because {@code why} reports each refusal. */
    public List<String> missingRights(String topic, AclOperation... needed) throws IOException, InterruptedException {
        if (!rights.containsKey(topic)) {
            readRights(List.of(topic));
        }
        int bits = rights.getOrDefault(topic, 0);
        return Stream.of(needed)
                .filter(right ->
                        bits != MetadataResponse.AUTHORIZED_OPERATIONS_OMITTED && (bits & (1 << right.code())) == 0)
                .map(SecurityUtils::operationName)
                .toList();
    }

    public boolean may(String topic, AclOperation... needed) throws IOException, InterruptedException {
        return missingRights(topic, needed).isEmpty();
    }

    /** Fails if the login lacks one of these rights. The job follows "cannot". */
    public void checkRights(String job, String topic, AclOperation... needed) throws IOException, InterruptedException {
        List<String> missing = missingRights(topic, needed);
        if (!missing.isEmpty()) {
            throw new IOException(
                    "cannot " + job + " " + topic + ": this login lacks " + Phrases.list(missing) + " on it");
        }
    }

    /** Empty if this login may not read them. */
    public Optional<Config> settings(String topic) throws IOException, InterruptedException {
        return may(topic, AclOperation.DESCRIBE_CONFIGS)
                ? Optional.ofNullable(cluster.settings(List.of(topic)).get(topic))
                : Optional.empty();
    }

    /** Whether each running broker takes batches that bring their offsets. */
    public boolean takePlacedBatches() throws IOException, InterruptedException {
        return call("ask the brokers what they support", () -> {
            for (Node broker : cluster.brokers()) {
                var request = new PlainRequest(
                        ApiKeys.API_VERSIONS,
                        ApiKeys.API_VERSIONS.latestVersion(),
                        version -> new ApiVersionsRequest(MoveFields.question(), version));
                if (!MoveFields.hasSupport(brokers.sendOnce(broker, request))) {
                    return false;
                }
            }
            return true;
        });
    }

    /** Waits until each running broker shows these settings of topics, a moment after the controller. An empty value is none. */
    public void awaitSettings(Map<String, Map<String, String>> byTopic) throws IOException, InterruptedException {
        if (!byTopic.isEmpty()) {
            call("change the settings of " + byTopic.keySet().iterator().next(), () -> checkSettings(byTopic));
        }
    }

    /** The same within a {@link #call}. Returns true, or fails. */
    public boolean checkSettings(Map<String, Map<String, String>> byTopic)
            throws IOException, ExecutionException, InterruptedException {
        var request = new DescribeConfigsRequestData();
        byTopic.forEach((topic, settings) -> request.resources()
                .add(new DescribeConfigsRequestData.DescribeConfigsResource()
                        .setResourceType(ConfigResource.Type.TOPIC.id())
                        .setResourceName(topic)
                        .setConfigurationKeys(List.copyOf(settings.keySet()))));
        for (Node broker : cluster.brokers()) {
            for (var found : ((DescribeConfigsResponseData)
                            brokers.sendOnce(broker, new DescribeConfigsRequest.Builder(request)))
                    .results()) {
                Errors.forCode(found.errorCode()).maybeThrow();
                Map<String, String> shown = new HashMap<>();
                found.configs().forEach(each -> shown.put(each.name(), Objects.requireNonNullElse(each.value(), "")));
                for (var wanted :
                        byTopic.getOrDefault(found.resourceName(), Map.of()).entrySet()) {
                    if (!wanted.getValue().equals(shown.getOrDefault(wanted.getKey(), ""))) {
                        throw new IOException("broker " + broker.id() + " does not have the new " + wanted.getKey()
                                + " of " + found.resourceName() + " yet");
                    }
                }
            }
        }
        return true;
    }

    private boolean isReplaced(Node asked, List<TopicIdPartition> led) throws InterruptedException {
        topics.clear();
        try {
            describe(led);
            return led.stream().map(this::leaderOf).anyMatch(now -> now != null && now.id() != asked.id());
        } catch (IOException | ExecutionException e) {
            return false; // a cluster that does not answer has named no other leader
        } catch (TopicFailure e) {
            return true;
        }
    }

    private @Nullable Node leaderOf(TopicIdPartition partition) {
        TopicDescription topic = Objects.requireNonNull(topics.get(partition.topic()));
        if (!topic.topicId().equals(partition.topicId())) {
            throw new TopicFailure(topic.name(), "the topic " + topic.name() + " was deleted and created again");
        }
        Node leader = partition.partition() < topic.partitions().size()
                ? topic.partitions().get(partition.partition()).leader()
                : null;
        return leader == null || leader.isEmpty() ? null : leader;
    }

    /** Those topics of the partitions that it does not know with their ids. */
    private void describe(Collection<TopicIdPartition> partitions)
            throws IOException, ExecutionException, InterruptedException {
        SortedSet<String> names = new TreeSet<>();
        for (TopicIdPartition each : partitions) {
            TopicDescription known = topics.get(each.topic());
            if (known == null || !known.topicId().equals(each.topicId())) {
                names.add(each.topic());
            }
        }
        if (!names.isEmpty()) {
            Map<String, TopicDescription> found = cluster.findOnce(names);
            topics.putAll(found);
            names.removeAll(found.keySet());
            unknownAnswers = names.isEmpty() ? 0 : unknownAnswers + 1;
            if (!names.isEmpty()) {
                String name = names.getFirst();
                if (unknownAnswers > MAX_UNKNOWN_ANSWERS) {
                    throw new TopicFailure(name, "the topic " + name + " was deleted");
                }
                throw new IOException("a broker does not know the topic " + name);
            }
        }
    }

    @Override
    public void close() {
        brokers.close();
    }
}
