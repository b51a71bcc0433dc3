package io.highwater.cli.copy;

import io.highwater.cli.client.ClusterConnection;
import io.highwater.cli.restore.ClusterRetries;
import io.highwater.cli.restore.TargetTopic;
import io.highwater.scheduling.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** A cluster whose addresses are checked, and the questions that are repeated while it cannot answer. Any thread. */
public record ClusterAccess(ClusterConnection connection, String id, Admin admin, ClusterRetries retries)
        implements AutoCloseable {
    /** Streams commits every 100 ms. A producer that has died keeps its transaction open for a minute or more. */
    private static final long TRANSACTION_WAIT_MS = 5_000;

    private static final long TRANSACTION_POLL_MS = 100;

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

    TargetTopic topic(String name) {
        return new TargetTopic(name, admin, retries);
    }

    TopicDescription existing(String name) throws IOException, InterruptedException {
        return topic(name)
                .find()
                .orElseThrow(() -> new IOException("there is no topic " + name + " at " + connection.servers()));
    }

    /** As {@link TargetTopic#possibleReplicas}, but it first counts the brokers, because {@code why} reports each refusal. */
    int possibleReplicas(String topic, int partitions, int wanted) throws IOException, InterruptedException {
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

    Config settings(String topic) throws IOException, InterruptedException {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return retries.call(
                "read the settings of " + topic,
                () -> Objects.requireNonNull(
                        admin.describeConfigs(List.of(resource)).all().get().get(resource)));
    }

    /** An offset is -1 if no record has the time that is asked for, or a later one. */
    Map<TopicIdPartition, Long> offsets(List<TopicIdPartition> partitions, OffsetSpec spec, IsolationLevel isolation)
            throws IOException, InterruptedException {
        List<ListOffsetsResultInfo> found = list(partitions, spec, isolation);
        Map<TopicIdPartition, Long> offsets = new LinkedHashMap<>();
        partitions.forEach(each -> offsets.put(each, found.get(offsets.size()).offset()));
        return offsets;
    }

    private List<ListOffsetsResultInfo> list(
            List<TopicIdPartition> partitions, OffsetSpec spec, IsolationLevel isolation)
            throws IOException, InterruptedException {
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

    /** The high watermarks of these partitions of one topic. */
    LogMarks ends(List<TopicIdPartition> partitions) throws IOException, InterruptedException {
        var ends = list(partitions, OffsetSpec.latest(), IsolationLevel.READ_UNCOMMITTED);
        return new LogMarks(
                ends.stream().map(ListOffsetsResultInfo::offset).toList(),
                ends.stream().map(end -> (long) end.leaderEpoch().orElse(-1)).toList());
    }

    /** Where these partitions of one topic begin and end now. */
    List<LogBounds> bounds(List<TopicIdPartition> partitions) throws IOException, InterruptedException {
        return bounds(partitions, 0);
    }

    /** The same after a short wait for the transactions that are open now. Those that begin later do not count as open. */
    List<LogBounds> settledBounds(List<TopicIdPartition> partitions) throws IOException, InterruptedException {
        return bounds(
                partitions, Math.min(TRANSACTION_WAIT_MS, retries.maxWait().toMillis()));
    }

    private List<LogBounds> bounds(List<TopicIdPartition> partitions, long waitMs)
            throws IOException, InterruptedException {
        var starts = list(partitions, OffsetSpec.earliest(), IsolationLevel.READ_UNCOMMITTED);
        // In this order, only an open transaction puts the stable offset below the high watermark.
        List<Long> ends = ends(partitions).offsets();
        long deadlineMs = Clock.SYSTEM.monotonicMs() + waitMs;
        while (true) {
            var stable = list(partitions, OffsetSpec.latest(), IsolationLevel.READ_COMMITTED);
            List<LogBounds> logs = IntStream.range(0, partitions.size())
                    .mapToObj(index -> new LogBounds(
                            partitions.get(index),
                            starts.get(index).offset(),
                            stable.get(index).offset(),
                            ends.get(index),
                            stable.get(index).leaderEpoch().orElse(-1)))
                    .toList();
            if (logs.stream().noneMatch(LogBounds::hasOpenTransaction) || Clock.SYSTEM.monotonicMs() >= deadlineMs) {
                return logs;
            }
            Clock.SYSTEM.sleep(TRANSACTION_POLL_MS);
        }
    }

    static List<TopicIdPartition> partitionsOf(TopicDescription topic) {
        return IntStream.range(0, topic.partitions().size())
                .mapToObj(index -> new TopicIdPartition(topic.topicId(), index, topic.name()))
                .toList();
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
