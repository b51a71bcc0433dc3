package io.highwater.broker.replicas;

import io.highwater.broker.partition.PartitionServices;
import io.highwater.controlplane.PartitionView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;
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
    static final Uuid LOST = PartitionView.LOST_DIRECTORY;

    /** With more directories chosen for replicas that do not exist, the oldest choice is forgotten. */
    private static final int MAX_PREFERRED = 100_000;

    /** Lost at a restart, as in Kafka. Guarded by this. */
    private final Map<TopicPartition, DataDirectory> preferred = new LinkedHashMap<>();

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
        if (!allOnline && !UNASSIGNED.contains(wanted) && !isHandedOver(view)) {
            // The log may be in a directory that is offline. A new one would be empty.
            return List.of();
        }
        online.sort(Comparator.comparing(DataDirectory::isCordoned)
                .thenComparing(directory -> directory != chosen)
                .thenComparing(directory -> directory.partitions().size()));
        return online;
    }

    /**
     * Whether the records of a replica are in a log directory that is missing since this start, and the controller may
     * elect this replica. Then no new log must be created: it could become leader without acknowledged records. With
     * {@code unclean.leader.election.enable} the topic accepts that.
     *
     * @param hasLog whether a log of the replica is here
     */
    boolean isElsewhere(PartitionView view, boolean hasLog) {
        if ((hasLog && isHandedOver(view)) || !isInMissingDirectory(view) || !isCountedOn(view) || allowsLoss(view)) {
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
     * one whose directory is missing, and for one that has handed over, this waits until it is in sync: until then the
     * controller must not elect it.
     */
    void report(PartitionView view, DataDirectory directory) {
        Path replica = directory.files().pathOf(view.topicPartition());
        boolean mayLead = !isInMissingDirectory(view)
                || view.inSyncReplicas().contains(services.nodeId())
                || (IncompleteCopy.isMarked(replica)
                        ? allowsLoss(view) && directories.ofReplacedLog(view.topicPartition()) == null
                        : allowsLoss(view) || haveAllHandedOver(view));
        if (mayLead && !directory.id().equals(view.directoryOf(services.nodeId()))) {
            try {
                IncompleteCopy.unmark(replica);
            } catch (IOException e) {
                directory.failed(e);
            }
            services.controller().assignDirectory(view.topicId(), view.index(), directory.id());
        }
    }

    /**
     * Takes this replica, which is offline, out of the in-sync replicas, if another one can lead. It cannot be elected
     * before its next {@link #report}.
     *
     * @return whether the controller was asked
     */
    boolean handOver(PartitionView view) {
        boolean hasOther = others(view, view.inSyncReplicas()).findAny().isPresent()
                || others(view, allowsLoss(view) ? view.replicas() : view.eligibleLeaderReplicas())
                        .anyMatch(services.membership()::isActive);
        boolean isNeeded = hasOther && isEligible(view) && !isHandedOver(view);
        if (isNeeded) {
            services.controller().assignDirectory(view.topicId(), view.index(), LOST);
        }
        return isNeeded;
    }

    /** For a cause that all replicas may share: they hand over one after the other, and the last one stays leader. */
    boolean handOverLeadership(PartitionView view) {
        return view.leader() == services.nodeId() && handOver(view);
    }

    /** The controller looks for a leader before it applies an assignment, so only a second one can elect this replica. */
    void askForElection(@Nullable PartitionView before, PartitionView after) {
        if (before != null
                && after.leader() == PartitionView.NO_LEADER
                && isHandedOver(before)
                && after.assignedTo(services.nodeId())
                && !isHandedOver(after)) {
            services.controller().assignDirectory(after.topicId(), after.index(), after.directoryOf(services.nodeId()));
        }
    }

    /**
     * Whether an empty log may take the place of one that has lost files: if another replica leads and this one cannot
     * before it is in sync, or if there is no other copy and the topic accepts the loss.
     */
    boolean mayBeginAnew(PartitionView view) {
        boolean follows = view.leader() != PartitionView.NO_LEADER
                && !view.inSyncReplicas().contains(services.nodeId());
        return follows
                ? isHandedOver(view) || !isEligible(view)
                : allowsLoss(view) && others(view, view.replicas()).findAny().isEmpty();
    }

    /** Whether this replica has handed over, and now has to lead with what it has. */
    boolean isLastResort(PartitionView view) {
        return view.leader() == PartitionView.NO_LEADER
                && isHandedOver(view)
                && (allowsLoss(view) || haveAllHandedOver(view));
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

    /** Without this replica, and without those that have handed over. */
    private Stream<Integer> others(PartitionView view, List<Integer> replicas) {
        return replicas.stream().filter(other -> other != services.nodeId() && !view.isHandedOver(other));
    }

    /** Whether the controller takes it to have all committed records. */
    boolean isEligible(PartitionView view) {
        return view.inSyncReplicas().contains(services.nodeId())
                || view.eligibleLeaderReplicas().contains(services.nodeId());
    }

    /** Then there will be no leader to catch up with. */
    private boolean haveAllHandedOver(PartitionView view) {
        // The controller does not elect the last leader while this replica is eligible.
        List<Integer> lastLeader = isEligible(view) ? List.of() : view.lastKnownElr();
        return isHandedOver(view)
                && Stream.of(view.inSyncReplicas(), view.eligibleLeaderReplicas(), lastLeader)
                        .flatMap(List::stream)
                        .allMatch(view::isHandedOver);
    }

    private boolean isHandedOver(PartitionView view) {
        return view.isHandedOver(services.nodeId());
    }
}
