package io.highwater.testkit;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Creates and deletes the topics of a cluster. One thread at a time. */
final class TestTopics {
    private final HighwaterTestCluster cluster;
    private final OwnClients clients;
    private final ConnectedClients connected;

    /** Deleted by a reset, and not created since. A connected client may have created them, only by asking for them. */
    private final Set<String> deleted = new HashSet<>();

    /** Emptied by the last {@link HighwaterTestCluster#clear}. The next test may create each of them once. */
    private final Set<String> emptied = new HashSet<>();

    TestTopics(HighwaterTestCluster cluster, OwnClients clients, ConnectedClients connected) {
        this.cluster = cluster;
        this.clients = clients;
        this.connected = connected;
    }

    void onEmptied(Set<String> names) {
        emptied.clear();
        emptied.addAll(names);
    }

    /** Returns when all have leaders. */
    void create(List<NewTopic> topics) {
        if (topics.isEmpty()) {
            return;
        }
        List<NewTopic> missing = new ArrayList<>(topics);
        Await.until(
                () -> {
                    missing.removeAll(tryToCreate(missing));
                    return missing.isEmpty();
                },
                Await.TIMEOUT,
                () -> "clients create the topic " + missing.get(0).name() + " again and again");
        topics.forEach(topic -> awaitLeaders(topic.name()));
    }

    /** Creates a missing topic with the brokers' defaults, as a client may do at the same moment. */
    void createWithDefaults(String name) {
        var topic = new NewTopic(name, Optional.empty(), Optional.empty());
        OwnClients.awaitUnless(
                clients.admin().createTopics(List.of(topic)).all(),
                "create the topic " + name,
                TopicExistsException.class);
        awaitLeaders(name);
    }

    private void awaitLeaders(String name) {
        deleted.remove(name);
        emptied.remove(name);
        cluster.await(name, 0, PartitionCondition.hasLeader());
        for (int partition = 1; partition < cluster.partitionCount(name); partition++) {
            cluster.await(name, partition, PartitionCondition.hasLeader());
        }
    }

    /** Returns when the controller has deleted them. */
    void delete(Set<String> names) {
        deleted.addAll(names);
        connected.onDeleting(logsOf(names));
        clients.admin()
                .deleteTopics(names)
                .topicNameValues()
                .forEach((name, done) -> OwnClients.awaitUnless(
                        done, "delete the topic " + name, UnknownTopicOrPartitionException.class));
    }

    private List<NewTopic> tryToCreate(List<NewTopic> topics) {
        List<String> existing = topics.stream()
                .map(NewTopic::name)
                .filter(name -> cluster.partitionCount(name) > 0)
                .toList();
        var results = clients.admin().createTopics(topics).values();
        List<NewTopic> created = new ArrayList<>();
        for (NewTopic topic : topics) {
            String name = topic.name();
            String what = "create the topic " + name;
            var result = Objects.requireNonNull(results.get(name));
            if (OwnClients.awaitUnless(result, what, TopicExistsException.class)) {
                created.add(topic);
            } else if (emptied.contains(name)) {
                new TopicReuse(cluster, clients.admin()).changeTo(topic);
                created.add(topic);
            } else if (deleted.contains(name)) {
                if (!deleteIfEmpty(name)) {
                    OwnClients.await(result, what); // throws
                }
            } else if (existing.contains(name)) {
                OwnClients.await(result, what); // throws
            } else {
                created.add(topic); // if the first response is lost, the client asks again, and then the topic exists
            }
        }
        return created;
    }

    /**
     * Returns false if it has records. The controller may have a newer topic of this name than the brokers; that one
     * stays until they know its id.
     */
    private boolean deleteIfEmpty(String name) {
        Map<TopicIdPartition, ConnectedClients.Log> logs = logsOf(Set.of(name));
        if (logs.values().stream().anyMatch(log -> log.endOffset() > 0)) {
            return false;
        }
        connected.onDeleting(logs);
        List<Uuid> ids =
                logs.keySet().stream().map(TopicIdPartition::topicId).distinct().toList();
        OwnClients.awaitUnless(
                clients.admin().deleteTopics(TopicCollection.ofTopicIds(ids)).all(),
                "delete the topic " + name,
                UnknownTopicIdException.class);
        return true;
    }

    private Map<TopicIdPartition, ConnectedClients.Log> logsOf(Set<String> names) {
        Map<TopicIdPartition, ConnectedClients.Log> logs = ClusterInspection.logs(cluster.brokers());
        logs.keySet().removeIf(log -> !names.contains(log.topic()));
        return logs;
    }
}
