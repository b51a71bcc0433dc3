package io.highwater.cli.apply;

import io.highwater.broker.backup.store.BackupCatalog;
import io.highwater.cli.backup.restore.SuspendedSettings;
import io.highwater.cli.balance.FactorChanges;
import io.highwater.cli.client.BrokerConnections;
import io.highwater.cli.client.ClusterConnection;
import java.util.Collection;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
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

    private record Settings(Map<String, String> own, Map<String, String> inForce) {}

    ContentsReader(ClusterConnection connection, List<Node> brokers) {
        connections = connection.brokers("highwater-apply");
        try {
            questions = new BrokerQuestions(CurrentBroker.among(brokers, connections));
        } catch (RuntimeException e) {
            connections.close();
            throw e;
        }
        factors = new FactorChanges(connection, questions.broker().node().id());
    }

    Contents read(Collection<String> names) throws InterruptedException {
        // A move can end or begin while the partitions are read.
        Map<String, Integer> requested = factors.requested();
        Map<TopicPartition, OngoingPartitionReassignment> moves = questions.reassignments();
        List<MetadataResponseTopic> described = questions.topics(names);
        moves.putAll(questions.reassignments());

        SortedMap<String, String> denied = new TreeMap<>();
        Map<String, Settings> settings = topicSettings(names, denied);
        Map<String, BackupCatalog.Topic> restored = restoredTopics();
        SortedMap<String, Contents.Topic> topics = new TreeMap<>();
        for (MetadataResponseTopic topic : described) {
            Settings its = settings.get(topic.name());
            if (topic.errorCode() == Errors.UNKNOWN_TOPIC_OR_PARTITION.code()) {
                continue;
            }
            if (!BrokerQuestions.isAllowed(topic.name(), topic.errorCode(), null)) {
                denied.merge(topic.name(), "Describe", (configs, describe) -> describe + " and " + configs);
            } else if (its != null) {
                var own = SystemSettings.without(
                        its.own, restored.get(topic.topicId().toString()));
                topics.put(topic.name(), topic(topic, moves, requested.get(topic.name()), own, its.inForce));
            }
        }
        Map<String, String> ofBroker = brokerSettings(questions.broker().node().idString());
        BrokerQuestions.Acls acls = questions.acls();
        return new Contents(
                topics,
                denied,
                ofBroker.isEmpty() ? Map.of() : SettingValues.defaults(ofBroker),
                acls.hasAuthorizer(),
                acls.all(),
                questions.quotas());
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

    private Map<String, Settings> topicSettings(Collection<String> names, Map<String, String> denied) {
        Map<String, Settings> settings = new HashMap<>();
        Map<Settings, Settings> distinct = new HashMap<>(); // most topics have the same
        questions.settings(ConfigResource.Type.TOPIC, names, result -> {
            if (result.errorCode() == Errors.UNKNOWN_TOPIC_OR_PARTITION.code()) {
                return;
            }
            if (BrokerQuestions.isAllowed(result.resourceName(), result.errorCode(), result.errorMessage())) {
                Settings its = new Settings(values(result, true), values(result, false));
                settings.put(result.resourceName(), distinct.computeIfAbsent(its, same -> same));
            } else {
                denied.put(result.resourceName(), "DescribeConfigs");
            }
        });
        return settings;
    }

    /** By id, while a restore of the whole cluster is not finished. */
    private Map<String, BackupCatalog.Topic> restoredTopics() {
        SuspendedSettings suspended = SuspendedSettings.in(new Config(brokerSettings("").entrySet().stream()
                .map(each -> new ConfigEntry(each.getKey(), each.getValue()))
                .toList()));
        Map<String, BackupCatalog.Topic> topics = new HashMap<>();
        if (suspended != null) {
            suspended.asInCatalog().forEach(topic -> topics.put(topic.id(), topic));
        }
        return topics;
    }

    /** None if this user may not read them. */
    private Map<String, String> brokerSettings(String id) {
        Map<String, String> values = new HashMap<>();
        questions.settings(ConfigResource.Type.BROKER, List.of(id), result -> {
            if (BrokerQuestions.isAllowed("the brokers' settings", result.errorCode(), result.errorMessage())) {
                values.putAll(values(result, false));
            }
        });
        return values;
    }

    private static Map<String, String> values(DescribeConfigsResult result, boolean onlyOfTopic) {
        Map<String, String> values = new HashMap<>();
        for (var each : result.configs()) {
            if (each.value() != null && (!onlyOfTopic || each.configSource() == ConfigSource.TOPIC_CONFIG.id())) {
                values.put(each.name(), each.value());
            }
        }
        return values;
    }
}
