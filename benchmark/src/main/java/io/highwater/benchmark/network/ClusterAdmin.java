package io.highwater.benchmark.network;

import static io.highwater.benchmark.nodes.RoutedCluster.BROKERS;

import io.highwater.benchmark.nodes.Poll;
import io.highwater.benchmark.nodes.RoutedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.TopicExistsException;

/** Asks a cluster about its state with Kafka's admin client. */
final class ClusterAdmin {

    private final Admin admin;

    ClusterAdmin(RoutedCluster cluster) {
        // It must not stay with a node that is away.
        admin = cluster.newClients(Map.of(
                        "client.id", "admin",
                        "request.timeout.ms", 2000,
                        "default.api.timeout.ms", 5000,
                        "socket.connection.setup.timeout.ms", 500,
                        "socket.connection.setup.timeout.max.ms", 500))
                .admin();
    }

    Admin admin() {
        return admin;
    }

    void awaitBrokers() throws Exception {
        Poll.until(
                "all brokers to be unfenced",
                () -> admin.describeCluster().nodes().get().size() == BROKERS.size());
    }

    void create(NewTopic topic) throws Exception {
        ask("the topic", () -> {
            try {
                admin.createTopics(List.of(topic)).all().get();
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof TopicExistsException)) { // from an attempt that timed out
                    throw e;
                }
            }
            return true;
        });
    }

    int activeController() throws Exception {
        return ask(
                "the active controller",
                () -> admin.describeMetadataQuorum().quorumInfo().get().leaderId());
    }

    List<TopicPartitionInfo> describe(String topic) throws Exception {
        return admin.describeTopics(List.of(topic))
                .allTopicNames()
                .get()
                .values()
                .iterator()
                .next()
                .partitions();
    }

    static <T> T ask(String what, Callable<T> question) throws Exception {
        List<T> answers = new ArrayList<>();
        Poll.until(what, () -> answers.add(question.call()));
        return answers.get(0);
    }
}
