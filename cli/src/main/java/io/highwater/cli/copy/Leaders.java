package io.highwater.cli.copy;

import io.highwater.cli.client.BrokerConnections;
import io.highwater.cli.restore.ClusterRetries;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Finds the leaders of partitions, and finds them again after a failure. For one thread. */
final class Leaders implements AutoCloseable {
    /** A broker may not know a new topic yet. So many answers take about five seconds. */
    private static final int MAX_UNKNOWN_ANSWERS = 10;

    final ClusterAccess cluster;
    final BrokerConnections brokers;
    private final Map<String, TopicDescription> topics = new HashMap<>();
    private int unknownAnswers;

    Leaders(ClusterAccess cluster) {
        this.cluster = cluster;
        this.brokers = cluster.connection().brokers("highwater-copy");
    }

    /** As {@link ClusterRetries#call}. */
    <T> T call(String what, ClusterRetries.Attempt<T> attempt) throws IOException, InterruptedException {
        return cluster.retries().call(what, () -> {
            try {
                return attempt.run();
            } catch (IOException | ExecutionException | KafkaException e) {
                topics.clear();
                throw e;
            }
        });
    }

    /** Within a {@link #call}. */
    Map<Node, List<TopicIdPartition>> of(Collection<TopicIdPartition> partitions)
            throws IOException, ExecutionException, InterruptedException {
        Map<Node, List<TopicIdPartition>> byLeader = new LinkedHashMap<>();
        for (TopicIdPartition each : partitions) {
            TopicDescription topic = describe(each.topic());
            if (!topic.topicId().equals(each.topicId())) {
                throw new KafkaException("the topic " + each.topic() + " was deleted and created again");
            }
            Node leader = each.partition() < topic.partitions().size()
                    ? topic.partitions().get(each.partition()).leader()
                    : null;
            if (leader == null || leader.isEmpty()) {
                throw new IOException(each.topicPartition() + " has no leader");
            }
            byLeader.computeIfAbsent(leader, unused -> new ArrayList<>()).add(each);
        }
        return byLeader;
    }

    /** Empty if this login may not read them. It asks for the right first, because {@code why} reports each refusal. */
    Optional<Config> settings(String topic) throws IOException, InterruptedException {
        return cluster.topic(topic)
                        .missingRights(List.of(AclOperation.DESCRIBE_CONFIGS), brokers)
                        .isEmpty()
                ? Optional.of(cluster.settings(topic))
                : Optional.empty();
    }

    private TopicDescription describe(String name) throws ExecutionException, InterruptedException {
        TopicDescription topic = topics.get(name);
        if (topic == null) {
            try {
                topic = cluster.topic(name).describeOnce();
            } catch (ExecutionException e) {
                if (e.getCause() instanceof UnknownTopicOrPartitionException
                        && ++unknownAnswers > MAX_UNKNOWN_ANSWERS) {
                    throw new KafkaException("the topic " + name + " was deleted", e);
                }
                throw e;
            }
            unknownAnswers = 0;
            topics.put(name, topic);
        }
        return topic;
    }

    @Override
    public void close() {
        brokers.close();
    }
}
