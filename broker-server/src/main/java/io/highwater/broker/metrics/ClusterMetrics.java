package io.highwater.broker.metrics;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.broker.metrics.Dialects.Dialect;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.Hosts;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.Endpoint;

/**
 * Brokers, topics and partitions by the names of kafka_exporter and, if wanted, of Redpanda. Each series is told by one
 * node only: those of a partition by its leader, those of a topic by the leader of its first partition, those of the
 * cluster and of partitions without a leader by the active controller. Only the names of offline partitions come from every node, so that they are known without a quorum too.
 */
public final class ClusterMetrics implements SeriesSource {
    private static final String PARTITION = "kafka_topic_partition_";

    private final int nodeId;
    private final Supplier<ClusterImage> image;
    private final BooleanSupplier activeController;

    /**
     * Looks at the newest image, and at the replicas as the scrape has found them.
     *
     * @param activeController whether this node is
     */
    public ClusterMetrics(int nodeId, Supplier<ClusterImage> image, BooleanSupplier activeController) {
        this.nodeId = nodeId;
        this.image = image;
        this.activeController = activeController;
    }

    @Override
    public void writeTo(SeriesWriter out) {
        if (out.isForMBeans()) {
            return;
        }
        ClusterImage now = image.get();
        // A replica follows the image a moment later. Until then the image holds, so that no series is written twice.
        Collection<ReplicaState> states = out.replicas().stream()
                .filter(state -> !state.leads() || hasLeader(now, state))
                .toList();
        List<PartitionView> offline = offline(now, states);
        out.gauge("highwater_partition_offline", "1 by topic and partition, if no leader works; from every node");
        offline.forEach(partition -> out.partition(partition.topic(), partition.index(), 1));
        if (out.dialects().has(Dialect.KE)) {
            boolean active = activeController.getAsBoolean();
            List<PartitionView> toldHere = offline.stream()
                    .filter(partition -> active || partition.leader() == nodeId)
                    .toList();
            writeBrokers(out, now);
            writeTopics(out, now, states, toldHere);
            writePartitions(out, states, toldHere);
        }
        if (out.dialects().has(Dialect.RP)) {
            writeRedpandaNames(out, now, states);
        }
    }

    /** Partitions without a leader, and those that this node should lead with a replica that does not work. */
    private List<PartitionView> offline(ClusterImage now, Collection<ReplicaState> states) {
        Map<String, BitSet> working = new HashMap<>();
        states.forEach(state ->
                working.computeIfAbsent(state.topic(), topic -> new BitSet()).set(state.partition()));
        List<PartitionView> offline = new ArrayList<>();
        for (TopicView topic : now.topics()) {
            BitSet here = working.get(topic.name());
            for (PartitionView partition : topic.partitions()) {
                boolean works = here != null && here.get(partition.index());
                if (partition.leader() == PartitionView.NO_LEADER || (partition.leader() == nodeId && !works)) {
                    offline.add(partition);
                }
            }
        }
        return offline;
    }

    private void writeBrokers(SeriesWriter out, ClusterImage now) {
        if (!activeController.getAsBoolean()) {
            return;
        }
        out.gauge("kafka_brokers", "Brokers that are registered and not fenced; told by the active controller")
                .sample(alive(now));
        out.gauge("kafka_broker_info", "1 for each broker that is not fenced; told by the active controller");
        for (BrokerView broker : now.brokers()) {
            Endpoint endpoint = broker.firstEndpointBut(BrokerConfig.HTTP_LISTENER);
            if (!broker.fenced() && endpoint != null) {
                String address = Hosts.withPort(endpoint.host(), endpoint.port());
                out.sample(1L, "id", Integer.toString(broker.id()), "address", address);
            }
        }
    }

    private static boolean hasLeader(ClusterImage now, ReplicaState state) {
        PartitionView partition = now.partition(state.topic(), state.partition());
        return partition == null || partition.leader() != PartitionView.NO_LEADER;
    }

    private static long alive(ClusterImage now) {
        return now.brokers().stream().filter(broker -> !broker.fenced()).count();
    }

    private static void writeTopics(
            SeriesWriter out, ClusterImage now, Collection<ReplicaState> states, List<PartitionView> offline) {
        out.gauge("kafka_topic_partitions", "Partitions of a topic");
        Stream.concat(
                        states.stream()
                                .filter(state -> state.leads() && state.partition() == 0)
                                .map(ReplicaState::topic),
                        offline.stream()
                                .filter(partition -> partition.index() == 0)
                                .map(PartitionView::topic))
                .forEach(name -> {
                    TopicView topic = now.topic(name);
                    if (topic != null) {
                        out.sample(topic.partitions().size(), "topic", name);
                    }
                });
    }

    private static void writePartitions(
            SeriesWriter out, Collection<ReplicaState> states, List<PartitionView> offline) {
        led(out, states, "current_offset", "High watermark", ReplicaState::highWatermark);
        led(out, states, "oldest_offset", "First offset kept", ReplicaState::logStartOffset);
        led(
                out,
                states,
                "in_sync_replica",
                "In-sync replicas",
                state -> state.inSyncReplicas().size());
        notLed(out, offline, partition -> 0);
        led(out, states, "leader", "Broker that leads, or -1", ReplicaState::leader);
        notLed(out, offline, partition -> PartitionView.NO_LEADER);
        led(
                out,
                states,
                "leader_is_preferred",
                "1 if the leader is the first of the assignment",
                state -> state.isPreferredLeader() ? 1 : 0);
        notLed(out, offline, partition -> 0);
        led(out, states, "replicas", "Replicas", ReplicaState::replicas);
        notLed(out, offline, partition -> partition.replicas().size());
        led(
                out,
                states,
                "under_replicated_partition",
                "1 if in-sync replicas are missing",
                state -> state.isUnderReplicated() ? 1 : 0);
        notLed(out, offline, partition -> 1);
    }

    /** Continues the family that {@link #led} has started. */
    private static void notLed(SeriesWriter out, List<PartitionView> offline, ToLongFunction<PartitionView> value) {
        offline.forEach(partition -> out.partition(partition.topic(), partition.index(), value.applyAsLong(partition)));
    }

    private static void led(
            SeriesWriter out,
            Collection<ReplicaState> states,
            String name,
            String help,
            ToLongFunction<ReplicaState> value) {
        out.gauge(PARTITION + name, help);
        for (ReplicaState state : states) {
            if (state.leads()) {
                out.partition(state.topic(), state.partition(), value.applyAsLong(state));
            }
        }
    }

    private void writeRedpandaNames(SeriesWriter out, ClusterImage now, Collection<ReplicaState> states) {
        if (activeController.getAsBoolean()) {
            long partitions = 0;
            long unavailable = 0;
            for (TopicView topic : now.topics()) {
                partitions += topic.partitions().size();
                unavailable += topic.partitions().stream()
                        .filter(partition -> partition.leader() == PartitionView.NO_LEADER)
                        .count();
            }
            out.gauge("redpanda_cluster_brokers", "Brokers that are registered and not fenced")
                    .sample(alive(now));
            out.gauge("redpanda_cluster_topics", "Topics")
                    .sample(now.topicNames().size());
            out.gauge("redpanda_cluster_partitions", "Partitions").sample(partitions);
            out.gauge("redpanda_cluster_unavailable_partitions", "Partitions without a leader")
                    .sample(unavailable);
        }
        redpanda(out, states, "max_offset", "High watermark", ReplicaState::highWatermark);
        redpanda(
                out,
                states,
                "under_replicated_replicas",
                "Replicas that are not in sync",
                state -> Math.max(0, state.replicas() - state.inSyncReplicas().size()));
    }

    private static void redpanda(
            SeriesWriter out,
            Collection<ReplicaState> states,
            String name,
            String help,
            ToLongFunction<ReplicaState> value) {
        out.gauge("redpanda_kafka_" + name, help + "; told by the leader");
        for (ReplicaState state : states) {
            if (state.leads()) {
                out.sample(
                        value.applyAsLong(state),
                        "redpanda_namespace",
                        "kafka",
                        "redpanda_topic",
                        state.topic(),
                        "redpanda_partition",
                        Integer.toString(state.partition()));
            }
        }
    }
}
