package io.highwater.cli.apply;

import io.highwater.broker.backup.store.BackupCatalog;
import io.highwater.cli.backup.restore.SuspendedSettings;
import io.highwater.cli.balance.FactorChanges;
import io.highwater.cli.client.BrokerConnections;
import io.highwater.cli.client.ClusterConnection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingPartitionReassignment;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.jspecify.annotations.Nullable;

/** Reads the {@link Contents} of a cluster from its {@link CurrentBroker}. */
final class ContentsReader implements AutoCloseable {
    final BrokerQuestions questions;
    final FactorChanges factors;

    private final BrokerConnections connections;
    private final List<Node> nodes;

    private record Values(Map<String, String> own, Map<String, String> inForce) {}

    ContentsReader(ClusterConnection connection, List<Node> brokers) {
        connections = connection.brokers("highwater-apply");
        nodes = brokers;
        try {
            questions = new BrokerQuestions(CurrentBroker.among(brokers, connections));
        } catch (RuntimeException e) {
            connections.close();
            throw e;
        }
        factors = new FactorChanges(connection, questions.broker().node().id());
    }

    /**
     * @param groups whose settings are wanted
     * @param asksAllBrokers for their settings, which fails if one does not answer
     */
    Contents read(Collection<String> names, Collection<String> groups, boolean asksAllBrokers)
            throws InterruptedException {
        // A move can end or begin while the partitions are read.
        Map<String, Integer> requested = factors.requested();
        Map<TopicPartition, OngoingPartitionReassignment> moves = questions.reassignments();
        List<MetadataResponseTopic> described = questions.topics(names);
        moves.putAll(questions.reassignments());

        Map<ConfigResource, String> denied = new HashMap<>();
        Map<String, Values> settings = settings(ConfigResource.Type.TOPIC, names, denied);
        // It asks for its rights first, because why reports each refusal.
        Contents.Brokers brokers = questions.may(AclOperation.DESCRIBE_CONFIGS) ? brokers(asksAllBrokers) : null;
        boolean mayDescribe = questions.may(AclOperation.DESCRIBE);
        Map<String, BackupCatalog.Topic> restored = restoredTopics(brokers == null ? Map.of() : brokers.dynamic());
        SortedMap<String, Contents.Topic> topics = new TreeMap<>();
        for (MetadataResponseTopic topic : described) {
            Values its = settings.get(topic.name());
            if (topic.errorCode() == Errors.UNKNOWN_TOPIC_OR_PARTITION.code()) {
                continue;
            }
            if (!BrokerQuestions.isAllowed(topic.name(), topic.errorCode(), null)) {
                denied.merge(
                        new ConfigResource(ConfigResource.Type.TOPIC, topic.name()),
                        "Describe",
                        (configs, describe) -> describe + " and " + configs);
            } else if (its != null) {
                var own = SystemSettings.without(
                        its.own, restored.get(topic.topicId().toString()));
                topics.put(topic.name(), topic(topic, moves, requested.get(topic.name()), own, its.inForce));
            }
        }
        SortedMap<String, SortedMap<String, String>> ofGroups = new TreeMap<>();
        settings(ConfigResource.Type.GROUP, groups, denied)
                .forEach((name, its) -> ofGroups.put(name, new TreeMap<>(its.own)));
        BrokerQuestions.Acls acls = mayDescribe
                        && (brokers == null
                                || !brokers.inForce()
                                        .getOrDefault("authorizer.class.name", "?")
                                        .isEmpty())
                ? questions.acls()
                : new BrokerQuestions.Acls(!mayDescribe, mayDescribe ? Set.of() : null);
        return new Contents(
                topics,
                !topics.isEmpty() || !questions.topicNames().isEmpty(),
                denied,
                brokers,
                ofGroups,
                acls.hasAuthorizer(),
                acls.all(),
                brokers == null ? null : questions.quotas(),
                mayDescribe ? questions.users() : null);
    }

    @Override
    public void close() {
        factors.close();
        connections.close();
    }

    private static Contents.Topic topic(
            MetadataResponseTopic topic,
            Map<TopicPartition, OngoingPartitionReassignment> moves,
            @Nullable Integer requested,
            @Nullable SortedMap<String, String> own,
            Map<String, String> inForce) {
        IntSummaryStatistics target = new IntSummaryStatistics();
        IntSummaryStatistics now = new IntSummaryStatistics();
        for (var partition : topic.partitions()) {
            var move = moves.get(new TopicPartition(topic.name(), partition.partitionIndex()));
            int all = (move == null ? partition.replicaNodes() : move.replicas()).size();
            int staying = all - (move == null ? 0 : move.removingReplicas().size());
            target.accept(requested == null ? staying : requested);
            now.accept(all - (move == null ? 0 : move.addingReplicas().size()));
        }
        return new Contents.Topic(
                topic.topicId(),
                topic.partitions().size(),
                target.getMin(),
                target.getMax(),
                now.getMin(),
                requested != null,
                own,
                inForce);
    }

    private Map<String, Values> settings(
            ConfigResource.Type type, Collection<String> names, Map<ConfigResource, String> denied) {
        Map<String, Values> settings = new HashMap<>();
        Map<Map<String, String>, Map<String, String>> distinct = new HashMap<>(); // most topics have the same
        questions.settings(type, names, result -> {
            if (result.errorCode() == Errors.UNKNOWN_TOPIC_OR_PARTITION.code()) {
                return;
            }
            if (BrokerQuestions.isAllowed(result.resourceName(), result.errorCode(), result.errorMessage())) {
                settings.put(
                        result.resourceName(),
                        new Values(
                                distinct.computeIfAbsent(values(result, true), same -> same),
                                distinct.computeIfAbsent(values(result, false), same -> same)));
            } else {
                denied.put(new ConfigResource(type, result.resourceName()), "DescribeConfigs");
            }
        });
        return settings;
    }

    private Contents.@Nullable Brokers brokers(boolean asksAll) {
        Map<String, DescribeConfigsResult> results = new HashMap<>();
        String id = questions.broker().node().idString();
        questions.settings(ConfigResource.Type.BROKER, List.of(id, ""), result -> {
            if (BrokerQuestions.isAllowed("the brokers' settings", result.errorCode(), result.errorMessage())) {
                results.put(result.resourceName(), result);
            }
        });
        List<Map<String, String>> others = new ArrayList<>();
        for (Node node : asksAll ? nodes : List.<Node>of()) {
            new BrokerQuestions(new CurrentBroker(connections, node))
                    .settings(ConfigResource.Type.BROKER, List.of(node.idString()), result -> {
                        if (BrokerQuestions.isAllowed(
                                "the settings of broker " + node.id(), result.errorCode(), result.errorMessage())) {
                            others.add(values(result, false));
                        }
                    });
        }
        DescribeConfigsResult own = results.get(id);
        DescribeConfigsResult dynamic = results.get("");
        return own == null || dynamic == null
                ? null
                : new Contents.Brokers(
                        values(own, false),
                        own.configs().stream()
                                .filter(each -> each.isSensitive())
                                .map(each -> each.name())
                                .collect(Collectors.toSet()),
                        values(dynamic, false),
                        others);
    }

    /** By id, while a restore of the whole cluster is not finished. */
    private static Map<String, BackupCatalog.Topic> restoredTopics(Map<String, String> dynamic) {
        SuspendedSettings suspended = SuspendedSettings.in(new Config(dynamic.entrySet().stream()
                .map(each -> new ConfigEntry(each.getKey(), each.getValue()))
                .toList()));
        Map<String, BackupCatalog.Topic> topics = new HashMap<>();
        if (suspended != null) {
            suspended.asInCatalog().forEach(topic -> topics.put(topic.id(), topic));
        }
        return topics;
    }

    /** The texts are shared, because each answer has its own. */
    private static Map<String, String> values(DescribeConfigsResult result, boolean onlyOwn) {
        Map<String, String> values = new HashMap<>();
        for (var each : result.configs()) {
            boolean isOwn = each.configSource() == ConfigSource.TOPIC_CONFIG.id()
                    || each.configSource() == ConfigSource.GROUP_CONFIG.id();
            if (each.value() != null && (isOwn || !onlyOwn)) {
                values.put(each.name().intern(), each.value().intern());
            }
        }
        return values;
    }
}
