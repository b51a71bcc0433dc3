package io.highwater.broker.replicas;

import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.PartitionServices;
import io.highwater.broker.replicas.recovery.Recoveries;
import io.highwater.controlplane.ImageChange;
import io.highwater.controlplane.PartitionChange;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import io.highwater.replication.recovery.OpeningRules;
import io.highwater.replication.recovery.ReplicaMetadata;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies new metadata to the replicas of this broker: creates, opens and removes them, and gives them their roles. For
 * one thread.
 */
final class ImageApplier {
    private static final Logger LOG = LoggerFactory.getLogger(ImageApplier.class);

    private final AppliedImage image;
    private final PartitionMap map;
    private final DataDirectories directories;
    private final ReplicaPlacement placement;
    private final ReplicaStore store;
    private final ReplicaRoles roles;
    private final ReplicaReopening reopening;
    private final LogExchange exchange;
    private final ReplicaDescriptions descriptions;
    private final Recoveries recoveries;
    private final ReplicaWork work;
    private final PartitionServices services;

    /** Replicas that are not created again, because they may be in a directory that the start has left out. */
    private final Set<TopicIdPartition> leftOut = new HashSet<>();

    /** See {@link #hurry}. Only partitions that the metadata have; each change of a partition empties it. */
    private final NavigableSet<TopicPartition> awaited = new ConcurrentSkipListSet<>(
            Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition));

    ImageApplier(ReplicaServices shared, ReplicaStore store, ReplicaRoles roles, ReplicaReopening reopening) {
        this.image = shared.image();
        this.map = shared.map();
        this.directories = shared.directories();
        this.placement = shared.placement();
        this.work = shared.work();
        this.services = shared.partitions();
        this.store = store;
        this.roles = roles;
        this.reopening = reopening;
        this.descriptions = shared.descriptions();
        this.recoveries = shared.recoveries();
        this.exchange = new LogExchange(shared, store, reopening, this::applyNewest);
    }

    LogExchange exchange() {
        return exchange;
    }

    /** Does nothing if the loading has failed or was cancelled: a log that is not loaded would be taken for a new one. */
    void apply(ImageChange change) {
        if (!directories.areLoaded()) {
            return;
        }
        image.set(change.after());
        for (TopicView topic : change.deletedTopics()) {
            delete(topic);
            services.metrics().traffic().commits().forget(topic.id());
            if (change.after().topic(topic.name()) == null) {
                services.metrics().traffic().forget(topic.name());
            }
        }
        Map<TopicPartition, PartitionView> rest = new HashMap<>();
        change.changedPartitions().forEach(changed -> rest.put(changed.after().topicPartition(), changed.after()));
        for (PartitionChange changed : change.changedPartitions()) {
            for (TopicPartition first = awaited.pollFirst(); first != null; first = awaited.pollFirst()) {
                applyOrLog(rest.remove(first));
            }
            applyOrLog(rest.remove(changed.after().topicPartition()));
        }
        for (ConfigResource resource : change.changedConfigs()) {
            if (resource.type() == ConfigResource.Type.TOPIC) {
                applySettings(change.after().topic(resource.name()));
            }
        }
        services.roles().onRolesGiven();
    }

    /** A write waits for this partition, so it comes before the others of the change that is being applied. Any thread. */
    void hurry(TopicPartition partition) {
        awaited.add(partition);
    }

    private void applyOrLog(@Nullable PartitionView view) {
        if (view == null) {
            return;
        }
        try {
            apply(view);
        } catch (RuntimeException | AssertionError e) {
            LOG.error("[{}] the new metadata could not be applied: {}", view.topicPartition(), view, e);
        }
    }

    /** Tries again what has failed, for example because a disk was full. */
    void retryFailed() {
        reopening.recoverBroken();
        store.retryRemovals(image);
        store.unplaced().retry(this::retry);
        exchange.look();
        offerAsLeaders();
    }

    /** The topic or the cluster may have allowed unclean elections meanwhile. */
    private void offerAsLeaders() {
        for (Partition partition : map.all()) {
            boolean isLeaderless = !partition.isGone() && partition.role().leaderId() == PartitionView.NO_LEADER;
            PartitionView view = isLeaderless ? image.wanted(partition.topicPartition()) : null;
            if (view != null && placement.isInMissingDirectory(view)) {
                applyNewest(view.topicPartition());
            }
        }
    }

    /** New settings may close a log, or allow to open one. */
    private void applySettings(@Nullable TopicView topic) {
        for (PartitionView view : topic == null ? List.<PartitionView>of() : topic.partitions()) {
            Partition partition = map.find(view.topicPartition());
            DataDirectory directory = partition == null ? null : directories.of(partition);
            if (partition == null) {
                applyNewest(view.topicPartition());
            } else if (!store.refresh(partition) && directory != null && directory.isOnline()) {
                reopening.reopen("closing", partition, directory, known -> directory);
            }
        }
    }

    private void delete(TopicView topic) {
        for (Partition partition : map.ofTopic(topic.name())) {
            if (partition.topicId().equals(topic.id())) {
                store.remove(partition, Errors.UNKNOWN_TOPIC_OR_PARTITION);
            }
        }
        store.removeClosed(topic.id());
        topic.partitions().forEach(view -> recoveries.forget(new TopicIdPartition(topic.id(), view.topicPartition())));
        map.removeTopic(topic.id());
        for (DataDirectory directory : directories.all()) {
            if (directory.aside().sizeBytes() > 0) {
                var unused = services.disk().run(() -> directory.removeAside(topic.id()::equals));
            }
        }
    }

    private void apply(PartitionView view) {
        TopicPartition name = view.topicPartition();
        if (work.postpones(name, () -> applyNewest(name))) {
            return;
        }
        TopicIdPartition replica = new TopicIdPartition(view.topicId(), name);
        Partition partition = map.find(name);

        if (!view.assignedTo(services.nodeId())) {
            if (partition != null && partition.topicId().equals(view.topicId())) {
                store.remove(partition, Errors.NOT_LEADER_OR_FOLLOWER);
            }
            store.removeClosed(replica);
            leftOut.remove(replica);
            map.remove(name, view.topicId());
            recoveries.forget(replica);
        } else if (partition != null && !partition.isGone()) {
            roles.give(partition, view);
        } else if (partition == null && (leftOut.contains(replica) || mayBeLeftOut(view, replica))) {
            leaveOut(view, replica);
        } else if (!recoveries.advance(view)) {
            if (partition == null) {
                open(view, replica);
            } else {
                reopening.handOverIfFailed(partition);
            }
        }
    }

    private boolean mayBeLeftOut(PartitionView view, TopicIdPartition replica) {
        return store.isStarting()
                && !directories.leftOut().isEmpty()
                && directories.ofClosedLog(replica) == null
                && !exchange.hasOldLog(view.topicPartition())
                && OpeningRules.mayBeInUnusableDirectory(descriptions.of(view));
    }

    private void leaveOut(PartitionView view, TopicIdPartition replica) {
        ReplicaMetadata.Directory known = placement.directoryOf(view);
        if (leftOut.add(replica)
                && (known == ReplicaMetadata.Directory.PRESENT || known == ReplicaMetadata.Directory.UNASSIGNED)) {
            // Otherwise the controller would elect it.
            services.controller().assignDirectory(view.topicId(), view.index(), PartitionView.LOST_DIRECTORY);
        }
        map.putOffline(view.topicPartition(), view.topicId(), "its log directory is offline");
    }

    private void open(PartitionView view, TopicIdPartition replica) {
        DataDirectory directory = directories.ofClosedLog(replica);
        ClosedLog known = directory == null ? null : directory.closedLog(replica);
        OpeningRules.Opening opening =
                OpeningRules.opening(descriptions.of(view), known == null ? OpeningRules.Found.NOTHING : known.found());
        if (opening == OpeningRules.Opening.AWAIT_DIRECTORY) {
            if (!view.isHandedOver(services.nodeId()) || !descriptions.of(view).hasSource()) {
                placement.onDirectoryMissing(view); // otherwise it only waits to leave the ISR
            }
            store.unplaced().add(view.topicPartition());
            map.putOffline(view.topicPartition(), view.topicId(), "its log directory is missing");
            return;
        }
        if (directory != null && known != null) {
            if (opening == OpeningRules.Opening.OPEN) {
                reopening.openClosed(replica, directory, known);
                return;
            }
            try {
                store.setAside(replica, directory);
            } catch (IOException e) {
                directory.checkDevice(e);
                store.putOffline(view, e);
                return;
            }
        }
        Partition created = store.create(view);
        if (created != null) {

            roles.give(created, view);
        }
    }

    void applyNewest(TopicPartition replica) {
        PartitionView view = image.wanted(replica);
        if (view != null) {
            apply(view);
            services.roles().onRolesGiven();
        }
    }

    /** Opens a replica if it is missing. Completes with true if it is open now, or no longer needed. */
    private Future<Boolean> retry(TopicPartition replica) {
        if (image.wanted(replica) != null && map.find(replica) == null) {
            applyNewest(replica);
        }
        return work.ended(replica).map(done -> image.wanted(replica) == null || map.find(replica) != null);
    }
}
