package io.highwater.broker.replicas;

import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.storage.damage.LogReach;
import io.highwater.storage.dir.PartitionDirectory;
import io.highwater.storage.dir.PartitionDirectory.Kind;
import io.highwater.storage.dir.PartitionMetadata;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses a log if two log directories have the same replica. This happens if a move between them was interrupted, or
 * if {@code log.dirs} contains a directory again that was missing for a while. The log that ends last is used, see
 * {@link LogReach}; if they are equal, the one that the controller knows. The others are renamed, not deleted.
 */
final class DuplicateReplicas {
    private static final Logger LOG = LoggerFactory.getLogger(DuplicateReplicas.class);

    private final int nodeId;
    private final ClusterImage image;

    /**
     * One of the logs, with its end, and whether the controller knows that the replica is in this directory.
     */
    private record Found(DataDirectory directory, PartitionDirectory files, LogReach end, boolean isKnown) {}

    DuplicateReplicas(int nodeId, ClusterImage image) {
        this.nodeId = nodeId;
        this.image = image;
    }

    /** Checks the logs found in all directories, and removes those that are renamed. */
    void settle(Map<DataDirectory, List<PartitionDirectory>> found) {
        Map<TopicPartition, List<DataDirectory>> places = new HashMap<>();
        found.forEach((directory, all) -> all.stream()
                .filter(one -> one.kind() == Kind.LIVE)
                .forEach(one -> places.computeIfAbsent(one.partition(), name -> new ArrayList<>())
                        .add(directory)));
        places.forEach((partition, directories) -> {
            if (directories.size() > 1) {
                try {
                    settle(partition, directories, found);
                } catch (IOException e) {
                    LOG.warn(
                            "[{}] cannot find out which of {} holds the replica: {}",
                            partition,
                            directories,
                            e.toString());
                }
            }
        });
    }

    private void settle(
            TopicPartition partition,
            List<DataDirectory> directories,
            Map<DataDirectory, List<PartitionDirectory>> found)
            throws IOException {
        List<Found> same = new ArrayList<>();
        for (DataDirectory directory : directories) {
            for (PartitionDirectory files : found.getOrDefault(directory, List.of())) {
                PartitionView view =
                        files.kind() == Kind.LIVE && files.partition().equals(partition) ? viewOf(files) : null;
                // Logs of a deleted topic with the same name are different replicas.
                if (view != null) {
                    boolean isKnown = directory.id().equals(view.directoryOf(nodeId));
                    same.add(new Found(directory, files, LogReach.read(files.path(), view.leaderEpoch()), isKnown));
                }
            }
        }
        same.sort(Comparator.comparing(Found::end).thenComparing(Found::isKnown).reversed());
        for (Found other : same.subList(Math.min(1, same.size()), same.size())) {
            setAside(other, same.get(0));
            found.values().forEach(all -> all.remove(other.files()));
        }
    }

    private @Nullable PartitionView viewOf(PartitionDirectory files) throws IOException {
        var topicId = PartitionMetadata.readTopicId(files.path());
        return topicId == null
                ? null
                : image.partition(topicId, files.partition().partition());
    }

    private static void setAside(Found other, Found kept) throws IOException {
        var aside = other.directory()
                .files()
                .rename(other.files().path(), other.files().partition(), Kind.STRAY);
        LOG.warn(
                "[{}] was in two log directories: {} (up to offset {}, leader epoch {}) is used, {} (up to offset {}, leader epoch"
                        + " {}) is kept as {}",
                other.files().partition(),
                kept.directory(),
                kept.end().endOffset(),
                kept.end().leaderEpoch(),
                other.directory(),
                other.end().endOffset(),
                other.end().leaderEpoch(),
                aside.getFileName());
    }
}
