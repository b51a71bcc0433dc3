package io.highwater.cli.transfer;

import io.highwater.broker.boot.Reason;
import io.highwater.cli.client.ClusterConnection;
import io.highwater.cli.client.InternalTopics;
import io.highwater.scheduling.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** A cluster whose addresses are checked, and the questions that are repeated while it cannot answer. Any thread. */
public record ClusterAccess(ClusterConnection connection, String id, Admin admin, ClusterRetries retries)
        implements AutoCloseable {
    /** Streams commits every 100 ms. A producer that has died keeps its transaction open for a minute or more. */
    private static final long TRANSACTION_WAIT_MS = 5_000;

    private static final long TRANSACTION_POLL_MS = 100;

    /** A controller takes so many changes of settings in one request. */
    public static final int MAX_CHANGES = 10_000;

    /** Each may have 20 changes. */
    private static final int TOPICS_PER_CHANGE = MAX_CHANGES / 20;

    /** Prints which cluster it is. */
    public static ClusterAccess open(ClusterConnection connection, ClusterRetries retries) throws InterruptedException {
        Admin admin = null;
        try {
            admin = connection.impatientAdmin();
            ClusterConnection.Cluster cluster = connection.describe(admin);
            retries.console().note(connection.introduce(cluster));
            connection.checkAddresses(cluster);
            ClusterAccess access = new ClusterAccess(connection, cluster.id(), admin, retries);
            admin = null;
            return access;
        } catch (ExecutionException | KafkaException e) {
            throw connection.failure(e);
        } finally {
            if (admin != null) {
                admin.close(Duration.ZERO);
            }
        }
    }

    public TargetTopic topic(String name) {
        return new TargetTopic(name, admin, retries);
    }

    public TopicDescription existing(String name) throws IOException, InterruptedException {
        return topic(name).find().orElseThrow(() -> noSuchTopic(name));
    }

    public IOException noSuchTopic(String name) {
        return new IOException("there is no topic " + name + " at " + connection.servers());
    }

    /** All that this login may see, without the internal ones. */
    public SortedSet<String> topicNames() throws IOException, InterruptedException {
        SortedSet<String> names = new TreeSet<>(listed());
        names.removeIf(InternalTopics::contains);
        return names;
    }

    /** Whether the topic exists, and this login may see it. */
    public boolean lists(String topic) throws IOException, InterruptedException {
        return listed().contains(topic);
    }

    private Set<String> listed() throws IOException, InterruptedException {
        return retries.call("list the topics", () -> admin.listTopics().names().get());
    }

    /** Of the largest replica of each partition, without what is only in tiered storage. */
    public Map<TopicPartition, Long> logSizes() throws IOException, InterruptedException {
        return retries.call(
                "read the sizes of the logs",
                () ->
                        admin
                                .describeLogDirs(
                                        brokers().stream().map(Node::id).toList())
                                .allDescriptions()
                                .get()
                                .values()
                                .stream()
                                .flatMap(directories -> directories.values().stream())
                                .flatMap(directory -> directory.replicaInfos().entrySet().stream())
                                .collect(Collectors.toMap(
                                        Map.Entry::getKey,
                                        each -> each.getValue().size(),
                                        Math::max)));
    }

    /** Without this right, the cluster lists only the groups that the login may describe. */
    public boolean mayDescribe() throws IOException, InterruptedException {
        Set<AclOperation> rights = retries.call(
                "describe the cluster",
                () -> admin.describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true))
                        .authorizedOperations()
                        .get());
        return rights == null || rights.contains(AclOperation.DESCRIBE);
    }

    /** Those of the topics that exist. */
    public Map<String, TopicDescription> find(Collection<String> names) throws IOException, InterruptedException {
        return names.isEmpty()
                ? Map.of()
                : retries.call("describe " + names.iterator().next(), () -> findOnce(names));
    }

    Map<String, TopicDescription> findOnce(Collection<String> names) throws ExecutionException, InterruptedException {
        return ofExisting(admin.describeTopics(names).topicNameValues(), name -> name);
    }

    private static <K, V> Map<String, V> ofExisting(Map<K, KafkaFuture<V>> answers, Function<K, String> nameOf)
            throws ExecutionException, InterruptedException {
        Map<String, V> found = new HashMap<>();
        for (var each : answers.entrySet()) {
            String name = nameOf.apply(each.getKey());
            try {
                found.put(name, each.getValue().get());
            } catch (ExecutionException e) {
                if (e.getCause() instanceof AuthorizationException refusal) {
                    throw new TopicFailure(name, name + ": " + Reason.of(refusal));
                } else if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
                    throw e;
                }
            }
        }
        return found;
    }

    /** Those that run, and at least one. Without retries. */
    List<Node> brokers() throws IOException, ExecutionException, InterruptedException {
        List<Node> all = List.copyOf(admin.describeCluster().nodes().get());
        if (all.isEmpty()) {
            throw new IOException("the cluster has no broker");
        }
        return all;
    }

    /** As {@link TargetTopic#possibleReplicas}, but it first counts the brokers, because {@code why} reports each refusal. */
    public int possibleReplicas(String topic, int partitions, int wanted) throws IOException, InterruptedException {
        int brokers = retries.call("count the brokers", () -> {
            try {
                return admin.describeCluster(new DescribeClusterOptions().includeFencedBrokers(true))
                        .nodes()
                        .get()
                        .size();
            } catch (ExecutionException e) {
                if (e.getCause() instanceof UnsupportedVersionException) {
                    return wanted; // Kafka before 4.0 does not list the brokers that are down
                }
                throw e;
            }
        });
        return topic(topic).possibleReplicas(partitions, Math.max(1, Math.min(wanted, brokers)));
    }

    /** Of those of the topics that exist. */
    public Map<String, Config> settings(Collection<String> topics) throws IOException, InterruptedException {
        List<ConfigResource> resources = topics.stream()
                .map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name))
                .toList();
        return topics.isEmpty()
                ? Map.of()
                : retries.call(
                        "read the settings of " + topics.iterator().next(),
                        () -> ofExisting(admin.describeConfigs(resources).values(), ConfigResource::name));
    }

    /** Sets values of topics, in few requests and without retries. Returns the topics that may not have got them. */
    public Set<String> tryConfigure(Map<String, Map<String, String>> values, boolean validatesOnly)
            throws InterruptedException {
        Set<String> failed = new HashSet<>();
        for (List<String> names : values.keySet().stream()
                .gather(Gatherers.windowFixed(TOPICS_PER_CHANGE))
                .toList()) {
            Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
            names.forEach(name -> changes.put(
                    new ConfigResource(ConfigResource.Type.TOPIC, name),
                    TargetTopic.changesFor(Objects.requireNonNull(values.get(name)), Set.of())));
            var options = new AlterConfigsOptions().validateOnly(validatesOnly);
            for (var answer :
                    admin.incrementalAlterConfigs(changes, options).values().entrySet()) {
                try {
                    answer.getValue().get();
                } catch (ExecutionException e) {
                    failed.add(answer.getKey().name());
                }
            }
        }
        return failed;
    }

    /** Lets the logs of one or more topics begin at these offsets. */
    public void startAt(Map<TopicIdPartition, Long> offsets) throws IOException, InterruptedException {
        Map<TopicPartition, RecordsToDelete> wanted = new HashMap<>();
        offsets.forEach(
                (partition, offset) -> wanted.put(partition.topicPartition(), RecordsToDelete.beforeOffset(offset)));
        if (!wanted.isEmpty()) {
            retries.call(
                    "set the first offsets of "
                            + wanted.keySet().iterator().next().topic(),
                    () -> admin.deleteRecords(wanted).all().get());
        }
    }

    /** An offset is -1 if no record has the time that is asked for, or a later one. */
    public Map<TopicIdPartition, Long> offsets(
            List<TopicIdPartition> partitions, OffsetSpec spec, IsolationLevel isolation)
            throws IOException, InterruptedException {
        List<ListOffsetsResultInfo> found = list(partitions, spec, isolation);
        Map<TopicIdPartition, Long> offsets = new LinkedHashMap<>();
        partitions.forEach(each -> offsets.put(each, found.get(offsets.size()).offset()));
        return offsets;
    }

    private List<ListOffsetsResultInfo> list(
            List<TopicIdPartition> partitions, OffsetSpec spec, IsolationLevel isolation)
            throws IOException, InterruptedException {
        if (partitions.isEmpty()) {
            return List.of();
        }
        Map<TopicPartition, OffsetSpec> wanted = new HashMap<>();
        partitions.forEach(each -> wanted.put(each.topicPartition(), spec));
        var found = retries.call(
                "read the offsets of " + partitions.get(0).topic(),
                () -> admin.listOffsets(wanted, new ListOffsetsOptions(isolation))
                        .all()
                        .get());
        return partitions.stream()
                .map(each -> Objects.requireNonNull(found.get(each.topicPartition())))
                .toList();
    }

    /** Where these partitions begin and end now. */
    public List<LogBounds> bounds(List<TopicIdPartition> partitions) throws IOException, InterruptedException {
        return bounds(partitions, 0);
    }

    /** The same after a short wait for the transactions that are open now. Those that begin later do not count as open. */
    public List<LogBounds> settledBounds(List<TopicIdPartition> partitions) throws IOException, InterruptedException {
        return bounds(
                partitions, Math.min(TRANSACTION_WAIT_MS, retries.maxWait().toMillis()));
    }

    private List<LogBounds> bounds(List<TopicIdPartition> partitions, long waitMs)
            throws IOException, InterruptedException {
        var starts = list(partitions, OffsetSpec.earliest(), IsolationLevel.READ_UNCOMMITTED);
        // In this order, only an open transaction puts the stable offset below the high watermark.
        var ends = list(partitions, OffsetSpec.latest(), IsolationLevel.READ_UNCOMMITTED);
        long deadlineMs = Clock.SYSTEM.monotonicMs() + waitMs;
        while (true) {
            var stable = list(partitions, OffsetSpec.latest(), IsolationLevel.READ_COMMITTED);
            List<LogBounds> logs = IntStream.range(0, partitions.size())
                    .mapToObj(index -> new LogBounds(
                            partitions.get(index),
                            starts.get(index).offset(),
                            stable.get(index).offset(),
                            ends.get(index).offset()))
                    .toList();
            if (logs.stream().noneMatch(LogBounds::hasOpenTransaction) || Clock.SYSTEM.monotonicMs() >= deadlineMs) {
                return logs;
            }
            Clock.SYSTEM.sleep(TRANSACTION_POLL_MS);
        }
    }

    public static List<TopicIdPartition> partitionsOf(TopicDescription topic) {
        return IntStream.range(0, topic.partitions().size())
                .mapToObj(index -> new TopicIdPartition(topic.topicId(), index, topic.name()))
                .toList();
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
