package io.highwater.cli.verify;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.limits.memory.HeapBound;
import io.highwater.cli.client.BrokerConnections;
import io.highwater.cli.client.ClusterConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.TimeoutException;

/** Compares the in-sync replicas of each partition of a running cluster. */
public record ClusterVerifier(ClusterConnection cluster, VerifyProgress progress) {
    /** A key takes at most 200 bytes. */
    private static final int MAX_KEYS = (int) (HeapBound.VERIFIED_KEYS.bytes() / 200);

    /** The findings, by the names of the partitions. */
    public List<VerifyFinding> run() throws InterruptedException {
        List<VerifyFinding> findings = new ArrayList<>();
        try (Admin admin = cluster.admin();
                BrokerConnections connections = cluster.brokers("highwater-verify")) {
            cluster.checkAddresses(cluster.describe(admin));
            Set<String> names = new TreeSet<>(admin.listTopics(new ListTopicsOptions().listInternal(true))
                    .names()
                    .get());
            findings.addAll(new HiddenTopics(admin, cluster.servers()).beside(names));
            for (String name : names) {
                try {
                    compareTopic(admin, connections, name, findings);
                } catch (ExecutionException e) {
                    if (e.getCause() instanceof TimeoutException) {
                        throw e; // each further topic would wait as long
                    }
                    findings.add(VerifyFinding.unchecked(name, e));
                }
            }
        } catch (StartRefusedException e) {
            findings.add(VerifyFinding.unchecked(cluster.servers(), Reason.of(e)));
        } catch (ExecutionException | KafkaException e) {
            findings.add(VerifyFinding.unchecked(cluster.servers(), Reason.of(cluster.failure(e))));
        }
        return findings;
    }

    private void compareTopic(Admin admin, BrokerConnections connections, String name, List<VerifyFinding> findings)
            throws ExecutionException, InterruptedException {
        TopicDescription topic = Objects.requireNonNull(
                admin.describeTopics(List.of(name)).allTopicNames().get().get(name));
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, name);
        Config config = Objects.requireNonNull(
                admin.describeConfigs(List.of(resource)).all().get().get(resource));
        boolean compacted =
                config.get(TopicConfig.CLEANUP_POLICY_CONFIG).value().contains(TopicConfig.CLEANUP_POLICY_COMPACT);
        ConfigEntry remote = config.get(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG);
        boolean isTiered = remote != null && Boolean.parseBoolean(remote.value());
        if (isTiered) {
            progress.onTiered(name);
        }
        progress.expect(name, topic.partitions().size());
        for (TopicPartitionInfo info : topic.partitions()) {
            progress.onPartition();
            TopicPartition partition = new TopicPartition(name, info.partition());
            List<ReplicaSource> replicas = new ArrayList<>();
            for (Node broker : info.replicas()) {
                if (broker.isEmpty() || !info.isr().contains(broker)) {
                    findings.add(VerifyFinding.unchecked(partition, "broker " + broker.id() + " is not in sync"));
                } else {
                    replicas.add(new RemoteReplica(
                            connections, broker, new TopicIdPartition(topic.topicId(), partition), isTiered, progress));
                }
            }
            if (!replicas.isEmpty()) {
                if (isTiered) {
                    onlyInRemoteStore(partition, replicas).ifPresent(findings::add);
                }
                findings.addAll(new ReplicaComparison(replicas, compacted, MAX_KEYS).run(partition));
            }
        }
    }

    /** The offsets that none of these replicas has on its disk, and that the comparison therefore leaves out. */
    private static Optional<VerifyFinding> onlyInRemoteStore(TopicPartition partition, List<ReplicaSource> replicas) {
        long firstOffset = 0;
        long endOffset = Long.MAX_VALUE;
        try {
            for (ReplicaSource replica : replicas) {
                // In this order, retention between the two requests makes no gap.
                endOffset = Math.min(endOffset, replica.localStartOffset());
                firstOffset = Math.max(firstOffset, replica.logStartOffset());
            }
        } catch (IOException | KafkaException e) {
            return Optional.of(VerifyFinding.unchecked(partition, "its remote offsets are not known: " + Reason.of(e)));
        }
        return firstOffset >= endOffset
                ? Optional.empty()
                : Optional.of(new VerifyFinding(
                        VerifyFinding.Kind.UNCHECKED,
                        partition.toString(),
                        firstOffset,
                        endOffset,
                        "offsets " + firstOffset + " to " + (endOffset - 1) + " are only in the remote store"));
    }
}
