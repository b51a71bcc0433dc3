package io.highwater.broker.boot;

import io.highwater.broker.inspection.journal.IsrHistory;
import io.highwater.broker.inspection.journal.IsrMessages;
import io.highwater.broker.inspection.journal.Journal;
import io.highwater.broker.inspection.journal.JournalEntry.Kind;
import io.highwater.broker.metrics.IsrChangeMetrics;
import io.highwater.broker.metrics.IsrChangeMetrics.ChangeCause;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ImageChange;
import io.highwater.controlplane.ImageListener;
import io.highwater.controlplane.PartitionChange;
import io.highwater.controlplane.PartitionView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the ISR of all partitions in the metadata. Changes that the controller made without a request of the leader
 * become events here, with a cause from the metadata. Runs on the thread of the metadata loader.
 */
final class IsrWatch implements ImageListener {
    private static final Logger LOG = LoggerFactory.getLogger(IsrWatch.class);

    /** The partitions that a line of the log names. */
    private static final int MOST_NAMES = 10;

    private final int nodeId;
    private final Journal journal;
    private final IsrHistory history;
    private final IsrChangeMetrics metrics;

    /** Why the controller removed a replica. */
    private record Removal(ChangeCause cause, String text) {}

    IsrWatch(int nodeId, Journal journal, IsrHistory history, IsrChangeMetrics metrics) {
        this.nodeId = nodeId;
        this.journal = journal;
        this.history = history;
        this.metrics = metrics;
    }

    @Override
    public void onChange(ImageChange change) {
        change.deletedTopics().forEach(topic -> history.forget(topic.name()));
        Map<String, List<TopicPartition>> logged = new LinkedHashMap<>();
        for (PartitionChange changed : change.changedPartitions()) {
            PartitionView before = changed.before();
            if (before != null
                    && !before.inSyncReplicas().equals(changed.after().inSyncReplicas())) {
                onChange(before, changed.after(), change.after(), logged);
            }
            if (before != null && before.leader() != PartitionView.NO_LEADER) {
                noteIfOffline(before.leader(), changed.after(), change.after());
            }
        }
        logged.forEach((text, partitions) -> LOG.info("{} {}", names(partitions), text));
    }

    /** On each broker, because any other one may be dead. */
    private void noteIfOffline(int formerLeader, PartitionView after, ClusterImage image) {
        if (after.leader() == PartitionView.NO_LEADER) {
            Removal cause = cause(formerLeader, after, image);
            String text = "It has no leader, so clients can neither write nor read"
                    + (cause == null ? "" : ": " + cause.text());
            journal.add(Kind.OFFLINE, after.topicPartition(), after.leaderEpoch(), text);
        }
    }

    private static String names(List<TopicPartition> partitions) {
        int more = partitions.size() - MOST_NAMES;
        return partitions.stream().limit(MOST_NAMES).toList() + (more > 0 ? " and " + more + " more:" : "");
    }

    /** @param logged gets the text for the log: after a restart, often the same for many partitions */
    private void onChange(
            PartitionView before, PartitionView after, ClusterImage image, Map<String, List<TopicPartition>> logged) {
        List<Integer> added = without(after.inSyncReplicas(), before.inSyncReplicas());
        List<Integer> removed = without(before.inSyncReplicas(), after.inSyncReplicas());
        added.forEach(id -> history.onAdded(after.topicPartition(), id));
        boolean byTheController = before.leader() != after.leader();
        List<String> causes = new ArrayList<>();
        for (int id : removed) {
            Removal cause = cause(id, after, image);
            byTheController |= cause != null;
            String reason = cause != null
                    ? cause.text()
                    : "the leader, broker " + before.leader() + ", asked to remove broker " + id;
            causes.add(reason);
            history.onRemoved(after.topicPartition(), id, reason);
        }
        if (countsHere(after, image)) {
            count(before, after, image);
        }
        // Changes that the leader requested are logged by the leader.
        if (byTheController && after.leader() == nodeId && !(removed.isEmpty() && added.isEmpty())) {
            String text = "The controller changed the ISR from " + listed(before) + " to " + listed(after)
                    + ", partition epoch " + after.partitionEpoch()
                    + (causes.isEmpty() ? "" : ": " + String.join("; ", causes));
            boolean isMove = !removed.isEmpty() && removed.stream().noneMatch(after::assignedTo);
            journal.add(Kind.ISR_UPDATED, after.topicPartition(), after.leaderEpoch(), text, removed, added, isMove);
            logged.computeIfAbsent(text, first -> new ArrayList<>()).add(after.topicPartition());
        }
    }

    private static String listed(PartitionView partition) {
        return partition.inSyncReplicas().isEmpty() ? "none" : IsrMessages.list(partition.inSyncReplicas());
    }

    /** One broker counts a change: the leader, or without one the active broker with the lowest id. */
    private boolean countsHere(PartitionView after, ClusterImage image) {
        if (after.leader() != PartitionView.NO_LEADER) {
            return after.leader() == nodeId;
        }
        return image.brokers().stream()
                        .filter(BrokerView::active)
                        .mapToInt(BrokerView::id)
                        .min()
                        .orElse(-1)
                == nodeId;
    }

    private void count(PartitionView before, PartitionView after, ClusterImage image) {
        for (int id : without(after.inSyncReplicas(), before.inSyncReplicas())) {
            boolean elected = id == after.leader() && !before.addingReplicas().contains(id);
            metrics.onChanged(elected ? ChangeCause.ELECTED : ChangeCause.CAUGHT_UP);
        }
        for (int id : without(before.inSyncReplicas(), after.inSyncReplicas())) {
            Removal removal = cause(id, after, image);
            if (removal != null) {
                metrics.onChanged(removal.cause());
            } else if (before.leader() != after.leader()) {
                metrics.onChanged(ChangeCause.LEADER_CHANGED);
            } else {
                metrics.onRemovedAsRequested(after.topicPartition());
            }
        }
    }

    /** Why the controller removed the replica; null if the leader requested it. */
    private static @Nullable Removal cause(int id, PartitionView after, ClusterImage image) {
        BrokerView broker = image.broker(id);
        if (broker == null) {
            return new Removal(ChangeCause.UNREGISTERED, "broker " + id + " is not registered any more");
        }
        // Before fencing, with which a controlled shutdown ends.
        if (broker.inControlledShutdown()) {
            return new Removal(ChangeCause.SHUTDOWN, "broker " + id + " is shutting down");
        }
        if (broker.fenced()) {
            return new Removal(ChangeCause.FENCED, "the controller has fenced broker " + id);
        }
        if (!after.assignedTo(id)) {
            return new Removal(ChangeCause.REASSIGNED, "broker " + id + " is not assigned to it any more");
        }
        return broker.isOnline(after.directoryOf(id))
                ? null
                : new Removal(
                        ChangeCause.DIRECTORY_OFFLINE,
                        "the replica on broker " + id + " has handed over, or its log directory is offline");
    }

    private static List<Integer> without(List<Integer> all, List<Integer> some) {
        return all.stream().filter(id -> !some.contains(id)).sorted().toList();
    }
}
