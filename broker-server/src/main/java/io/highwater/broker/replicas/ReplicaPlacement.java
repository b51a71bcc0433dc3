package io.highwater.broker.replicas;

import io.highwater.broker.partition.PartitionServices;
import io.highwater.controlplane.PartitionView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses the log directory of a new replica, and decides when the controller is told about it. Any thread. */
final class ReplicaPlacement {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaPlacement.class);

    /**
     * Reserved ids that are not directories: for metadata without directory ids, and for replicas that are not assigned
     * yet.
     */
    private static final Set<Uuid> UNASSIGNED = Set.of(Uuid.ZERO_UUID, new Uuid(0, 1));

    /** The reserved id for a replica that is offline. The controller does not let it lead. */
    static final Uuid LOST = new Uuid(0, 2);

    private final DataDirectories directories;
    private final CurrentSettings settings;
    private final PartitionServices services;

    /** Ids of missing directories that have been logged. */
    private final Set<Uuid> missingDirectories = ConcurrentHashMap.newKeySet();

    ReplicaPlacement(DataDirectories directories, CurrentSettings settings, PartitionServices services) {
        this.directories = directories;
        this.settings = settings;
        this.services = services;
    }

    /**
     * The directories for a new log, best first: the one that the controller has assigned; if there is none, or if it
     * is unknown, all directories, those with the fewest logs first and cordoned ones last.
     */
    List<DataDirectory> candidates(PartitionView view) {
        Uuid wanted = view.directoryOf(services.nodeId());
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
        if (!allOnline && !UNASSIGNED.contains(wanted)) {
            // The log may be in a directory that is offline. A new one would be empty.
            return List.of();
        }
        online.sort(Comparator.comparing(DataDirectory::isCordoned)
                .thenComparing(directory -> directory.partitions().size()));
        return online;
    }

    /**
     * Whether the records of a replica are in a log directory that is missing since this start, and the controller may
     * elect this replica. Then no new log must be created: it could become leader without acknowledged records. With
     * {@code unclean.leader.election.enable} the topic accepts that.
     */
    boolean isElsewhere(PartitionView view) {
        if (!isInMissingDirectory(view) || !isCountedOn(view) || allowsLoss(view)) {
            return false;
        }
        if (missingDirectories.add(view.directoryOf(services.nodeId()))) {
            LOG.error(
                    "{} stays offline, as do others of its log directory {}: no directory in log.dirs has this id. Add the"
                            + " directory and restart. If it is lost, each topic can go on without its records after"
                            + " kafka-configs.sh --alter --entity-type topics --entity-name {} --add-config"
                            + " unclean.leader.election.enable=true",
                    view.topicPartition(),
                    view.directoryOf(services.nodeId()),
                    view.topic());
        }
        return true;
    }

    /**
     * Tells the controller in which directory a replica is, if its metadata are wrong. For a new replica in place of
     * one whose directory is missing, this waits until it is in sync: until then the controller must not elect it.
     */
    void report(PartitionView view, DataDirectory directory) {
        boolean madeAnew = isInMissingDirectory(view);
        boolean mayLead = view.inSyncReplicas().contains(services.nodeId()) || allowsLoss(view);
        if (!directory.id().equals(view.directoryOf(services.nodeId())) && (!madeAnew || mayLead)) {
            services.controller().assignDirectory(view.topicId(), view.index(), directory.id());
        }
    }

    /** As {@link #report}, for a log that was opened with its records. Takes back a {@link #handOver}, also one under way. */
    void reportReopened(PartitionView view, DataDirectory directory) {
        if (isHandedOver(view) || !isInMissingDirectory(view)) {
            services.controller().assignDirectory(view.topicId(), view.index(), directory.id());
        } else {
            report(view, directory);
        }
    }

    /**
     * Lets another in-sync replica lead in place of this one, which is offline. Followers and the last in-sync replica do
     * nothing, so that a partition still has a leader if all its replicas fail for one reason.
     *
     * @return whether the controller was asked
     */
    boolean handOver(PartitionView view) {
        boolean isNeeded =
                view.leader() == services.nodeId() && view.inSyncReplicas().size() > 1;
        if (isNeeded) {
            services.controller().assignDirectory(view.topicId(), view.index(), LOST);
        }
        return isNeeded;
    }

    boolean isHandedOver(PartitionView view) {
        return view.directoryOf(services.nodeId()).equals(LOST);
    }

    /** Whether others have all committed records, and this replica cannot be elected before it is in sync again. */
    boolean mayCopyAnew(PartitionView view) {
        Integer own = services.nodeId();
        return view.leader() >= 0
                && !view.inSyncReplicas().contains(own)
                && !view.eligibleLeaderReplicas().contains(own);
    }

    /** Whether the metadata have the replica in a directory that this broker does not have. */
    boolean isInMissingDirectory(PartitionView view) {
        Uuid wanted = view.directoryOf(services.nodeId());
        return !UNASSIGNED.contains(wanted)
                && directories.all().stream()
                        .noneMatch(directory -> directory.id().equals(wanted));
    }

    /** It is in sync, or would be elected if it came back. */
    private boolean isCountedOn(PartitionView view) {
        Integer own = services.nodeId();
        if (!view.inSyncReplicas().isEmpty()) {
            return view.inSyncReplicas().contains(own);
        }
        return view.eligibleLeaderReplicas().isEmpty()
                ? view.lastKnownElr().contains(own)
                : view.eligibleLeaderReplicas().equals(List.of(own));
    }

    private boolean allowsLoss(PartitionView view) {
        return settings.allowsUncleanElection(view.topic());
    }
}
