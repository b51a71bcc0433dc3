package io.highwater.broker.replicas;

import io.highwater.broker.partition.PartitionServices;
import io.highwater.controlplane.PartitionView;
import io.highwater.replication.recovery.ReplicaMetadata;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses the log directory of a new replica, and knows where the metadata have a replica. Any thread. */
final class ReplicaPlacement {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaPlacement.class);

    /**
     * Reserved ids that are not directories: for metadata without directory ids, and for replicas that are not assigned
     * yet.
     */
    private static final Set<Uuid> UNASSIGNED = Set.of(Uuid.ZERO_UUID, new Uuid(0, 1));

    /** With more directories chosen for replicas that do not exist, the oldest choice is forgotten. */
    private static final int MAX_PREFERRED = 100_000;

    /** Lost at a restart, as in Kafka. Guarded by this. */
    private final Map<TopicPartition, DataDirectory> preferred = new LinkedHashMap<>();

    private final DataDirectories directories;
    private final PartitionServices services;

    /** Ids of missing directories that have been logged. */
    private final Set<Uuid> missingDirectories = ConcurrentHashMap.newKeySet();

    ReplicaPlacement(DataDirectories directories, PartitionServices services) {
        this.directories = directories;

        this.services = services;
    }

    /** Notes the directory that an administrator wants for a replica that is not here yet. */
    synchronized void prefer(TopicPartition replica, DataDirectory directory) {
        if (Topic.isValid(replica.topic())) {
            preferred.put(replica, directory);
        }
        if (preferred.size() > MAX_PREFERRED) {
            preferred.remove(preferred.keySet().iterator().next());
        }
    }

    /** Forgets the choice of {@link #prefer}, and returns it. */
    synchronized @Nullable DataDirectory takePreferred(TopicPartition replica) {
        return preferred.remove(replica);
    }

    /**
     * The directories for a new log, best first: the one that the controller has assigned; if there is none, or if it
     * is unknown, all directories: the preferred one, then those with the fewest logs, and cordoned ones last.
     */
    List<DataDirectory> candidates(PartitionView view) {
        Uuid wanted = view.directoryOf(services.nodeId());
        DataDirectory chosen = takePreferred(view.topicPartition());
        boolean allOnline = true;
        List<DataDirectory> online = new ArrayList<>();
        for (DataDirectory directory : directories.all()) {
            if (directory.isOnline()) {
                online.add(directory);
            } else {
                allOnline = false;
            }
            if (directory.id().equals(wanted)) {
                return directory.isOnline() ? List.of(directory) : List.of();
            }
        }
        if (!allOnline && !UNASSIGNED.contains(wanted) && !view.isHandedOver(services.nodeId())) {
            // The log may be in a directory that is offline. A new one would be empty.
            return List.of();
        }
        online.sort(Comparator.comparing(DataDirectory::isCordoned)
                .thenComparing(directory -> directory != chosen)
                .thenComparing(directory -> directory.partitions().size()));
        return online;
    }

    /** Logs, once for each directory, that a replica stays offline because its log directory is missing. */
    void onDirectoryMissing(PartitionView view) {
        if (missingDirectories.add(view.directoryOf(services.nodeId()))) {
            LOG.error(
                    "[{}] stays offline, as do others of its log directory {}: no directory in log.dirs has this id. Add the"
                            + " directory and restart. If it is lost, each topic can go on without its records, within"
                            + " unclean.leader.election.interval.ms (5 min by default) after this command, to which"
                            + " you add --bootstrap-server:"
                            + " kafka-configs.sh --alter --entity-type topics --entity-name {} --add-config"
                            + " unclean.leader.election.enable=true",
                    view.topicPartition(),
                    view.directoryOf(services.nodeId()),
                    view.topic());
        }
    }

    /** Where the metadata have the replica. */
    ReplicaMetadata.Directory directoryOf(PartitionView view) {
        Uuid wanted = view.directoryOf(services.nodeId());
        if (UNASSIGNED.contains(wanted)) {
            return wanted.equals(Uuid.ZERO_UUID)
                    ? ReplicaMetadata.Directory.UNSUPPORTED
                    : ReplicaMetadata.Directory.UNASSIGNED;
        }
        return isInMissingDirectory(view) ? ReplicaMetadata.Directory.MISSING : ReplicaMetadata.Directory.PRESENT;
    }

    /** Whether the metadata have the replica in a directory that this broker does not have. */
    boolean isInMissingDirectory(PartitionView view) {
        Uuid wanted = view.directoryOf(services.nodeId());
        return !UNASSIGNED.contains(wanted)
                && directories.all().stream()
                        .noneMatch(directory -> directory.id().equals(wanted));
    }
}
