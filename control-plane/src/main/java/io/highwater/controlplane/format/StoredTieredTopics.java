package io.highwater.controlplane.format;

import io.highwater.controlplane.NodeSettings;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RemoveTopicRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ApiMessage;

/** The tiered topics with a replica on a stopped node, by its copy of the metadata log. Blocks on the disk. */
public final class StoredTieredTopics {
    private final int nodeId;
    private final Map<Uuid, String> names = new HashMap<>();
    private final Set<String> tiered = new HashSet<>();
    private final Set<Replica> here = new HashSet<>();

    private record Replica(Uuid topicId, int partition) {}

    private StoredTieredTopics(int nodeId) {
        this.nodeId = nodeId;
    }

    /** Their names, sorted; none if the node has no metadata log yet. */
    public static List<String> of(NodeSettings settings) {
        Path directory = settings.metadataLogDirectory().resolve(DirectoryContent.METADATA_LOG);
        StoredTieredTopics found = new StoredTieredTopics(settings.nodeId());
        List<MetadataFile> snapshots = MetadataFile.snapshotsIn(directory);
        long snapshotEnd = 0;
        if (!snapshots.isEmpty()) {
            MetadataFile newest = snapshots.get(snapshots.size() - 1);
            newest.read(0, found::onRecord);
            snapshotEnd = newest.offset();
        }
        for (MetadataFile segment : MetadataFile.segmentsIn(directory)) {
            segment.read(snapshotEnd, found::onRecord);
        }
        return found.here.stream()
                .map(replica -> found.names.getOrDefault(replica.topicId, ""))
                .filter(found.tiered::contains)
                .distinct()
                .sorted()
                .toList();
    }

    private void onRecord(ApiMessage record) {
        if (record instanceof TopicRecord topic) {
            names.put(topic.topicId(), topic.name());
        } else if (record instanceof RemoveTopicRecord removal) {
            tiered.remove(names.remove(removal.topicId()));
        } else if (record instanceof PartitionRecord partition) {
            onReplicas(new Replica(partition.topicId(), partition.partitionId()), partition.replicas());
        } else if (record instanceof PartitionChangeRecord change && change.replicas() != null) {
            onReplicas(new Replica(change.topicId(), change.partitionId()), change.replicas());
        } else if (record instanceof ConfigRecord setting
                && setting.resourceType() == ConfigResource.Type.TOPIC.id()
                && setting.name().equals(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG)) {
            boolean isOn = setting.value() != null
                    && Boolean.parseBoolean(setting.value().trim());
            include(tiered, setting.resourceName(), isOn);
        }
    }

    private void onReplicas(Replica replica, List<Integer> brokers) {
        include(here, replica, brokers.contains(nodeId));
    }

    private static <T> void include(Set<T> set, T member, boolean belongs) {
        if (belongs) {
            set.add(member);
        } else {
            set.remove(member);
        }
    }
}
