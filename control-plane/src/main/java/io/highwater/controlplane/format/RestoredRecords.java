package io.highwater.controlplane.format;

import io.highwater.controlplane.MoveSettings;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.format.RestoredCluster.Partition;
import io.highwater.controlplane.format.RestoredCluster.Topic;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.DirectoryId;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.ProducerIdsRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.RegisterControllerRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/**
 * Turns the metadata records of a backup into those of a {@link RestoredCluster}: as if it had stopped cleanly, with
 * only the first replica of each partition in sync. So its first elections are clean ones, and preferred.
 */
final class RestoredRecords implements Consumer<ApiMessageAndVersion> {
    /** The original has given out more ids after the backup, and their producers may still run. */
    private static final long SKIPPED_PRODUCER_IDS = 1_000_000_000;

    private final RestoredCluster cluster;
    private final Consumer<ApiMessageAndVersion> out;
    private final Map<Uuid, Topic> topicsById = new HashMap<>();
    private boolean hasBrokers;

    RestoredRecords(RestoredCluster cluster, Consumer<ApiMessageAndVersion> out) {
        this.cluster = cluster;
        this.out = out;
        cluster.topics().forEach(topic -> topicsById.put(topic.id(), topic));
    }

    @Override
    public void accept(ApiMessageAndVersion record) {
        ApiMessage message = record.message();
        if (message instanceof RegisterBrokerRecord broker) {
            register(broker, record.version());
        } else if (message instanceof TopicRecord old) {
            Topic topic = topicsById.get(old.topicId());
            if (topic != null) {
                out.accept(record);
                new TreeMap<>(topic.settings())
                        .forEach((name, value) -> set(ConfigResource.Type.TOPIC, topic.name(), name, value));
            }
        } else if (message instanceof PartitionRecord old) {
            Topic topic = topicsById.get(old.topicId());
            if (topic != null) {
                place(old, topic.partitions().get(old.partitionId()), record.version());
            }
        } else if (message instanceof ProducerIdsRecord ids) {
            ids.setNextProducerId(ids.nextProducerId() + SKIPPED_PRODUCER_IDS);
            out.accept(record);
        } else if (stays(message)) {
            out.accept(record);
        }
    }

    /** Settings of one broker name its machine, and requests to move replicas name the old brokers. */
    private static boolean stays(ApiMessage message) {
        if (!(message instanceof ConfigRecord config)) {
            return !(message instanceof RegisterControllerRecord);
        }
        return switch (ConfigResource.Type.forId(config.resourceType())) {
            case TOPIC -> false;
            case BROKER ->
                config.resourceName().isEmpty()
                        && (!config.name().startsWith(MoveSettings.STORED)
                                || config.name().startsWith(MoveSettings.PREPARED))
                        && !config.name().startsWith(RestoredCluster.SUSPENDED_PREFIX)
                        && !config.name().equals(RestoredCluster.UNFINISHED_SETTING);
            default -> true;
        };
    }

    private void register(RegisterBrokerRecord old, short version) {
        if (hasBrokers) {
            return;
        }
        for (int id : cluster.brokers()) {
            RegisterBrokerRecord broker = new RegisterBrokerRecord()
                    .setBrokerId(id)
                    .setBrokerEpoch(RestoredCluster.BROKER_EPOCH)
                    .setIncarnationId(Uuid.ZERO_UUID)
                    .setRack(null)
                    .setFenced(true)
                    .setFeatures(old.features().duplicate());
            out.accept(new ApiMessageAndVersion(broker, version));
        }
        hasBrokers = true;
        set(ConfigResource.Type.BROKER, "", RestoredCluster.UNFINISHED_SETTING, cluster.backup());
        cluster.suspended().forEach((name, value) -> set(ConfigResource.Type.BROKER, "", name, value));
    }

    private void set(ConfigResource.Type type, String owner, String name, String value) {
        ConfigRecord config = new ConfigRecord()
                .setResourceType(type.id())
                .setResourceName(owner)
                .setName(name)
                .setValue(value);
        out.accept(new ApiMessageAndVersion(config, (short) 0));
    }

    private void place(PartitionRecord old, Partition partition, short version) {
        List<Integer> replicas = partition.replicas();
        PartitionRecord placed = new PartitionRecord()
                .setTopicId(old.topicId())
                .setPartitionId(old.partitionId())
                .setReplicas(replicas)
                .setIsr(List.of(replicas.get(0)))
                .setLeader(PartitionView.NO_LEADER)
                .setLeaderEpoch(partition.leaderEpoch())
                .setPartitionEpoch(old.partitionEpoch());
        if (!old.directories().isEmpty()) {
            placed.setDirectories(Collections.nCopies(replicas.size(), DirectoryId.UNASSIGNED));
        }
        out.accept(new ApiMessageAndVersion(placed, version));
    }
}
