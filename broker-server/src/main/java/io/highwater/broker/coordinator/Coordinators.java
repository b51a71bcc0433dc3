package io.highwater.broker.coordinator;

import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.Condition;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.RoleListener;
import io.highwater.broker.partition.RoleView;
import io.highwater.controlplane.ImageChange;
import io.highwater.controlplane.ImageListener;
import io.highwater.controlplane.PartitionChange;
import io.highwater.controlplane.PartitionView;
import io.highwater.coordination.runtime.Coordinator;
import io.highwater.coordination.runtime.LoadFailure;
import io.highwater.text.Phrases;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;

/**
 * The coordinators of this broker. Each learns of the elections of its state topic's partitions, from the partitions
 * themselves, so that it never loads one that does not serve yet; and of topics and brokers, from the images. Any
 * thread.
 *
 * <p>A coordinator learns of the elections of one image together, when all replicas have their roles: otherwise the
 * first of fifty new partitions would serve long before the last, and a client that was answered about one group would
 * be refused about the next.
 */
public final class Coordinators implements RoleListener, ImageListener {
    private final Map<String, Coordinator<?>> byStateTopic = new ConcurrentHashMap<>();

    /** Replicas of state topics that lead. Guarded by itself, as {@link #elected}. */
    private final Map<TopicPartition, Leader> leading = new HashMap<>();

    /** Leader epochs by partition that the coordinators have not learned of. */
    private final Map<Coordinator<?>, Map<Integer, Integer>> elected = new HashMap<>();

    private record Leader(Partition replica, int epoch) {}

    /** Adds one, before the first image. */
    public void add(Coordinator<?> coordinator) {
        byStateTopic.put(coordinator.stateTopic().name(), coordinator);
    }

    /** One for each coordinator that could not load some of its state. */
    public List<Condition> conditions() {
        return byStateTopic.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .flatMap(each -> condition(each.getKey(), each.getValue().loadFailures()).stream())
                .toList();
    }

    /** The error's message can name a group, so only the remedy has it. */
    private static Optional<Condition> condition(String topic, List<LoadFailure> failures) {
        return failures.stream()
                .findFirst()
                .map(first -> Condition.trouble(
                        Cause.COORDINATOR_FAILED,
                        "the coordinator of " + topic,
                        "it could not load "
                                + Phrases.list(failures.stream()
                                        .map(LoadFailure::source)
                                        .toList())
                                + " (" + first.cause().getClass().getSimpleName()
                                + "), so what is stored there is not known",
                        "The error is " + Phrases.quoted(first.cause().toString())
                                + ". A restart of the broker, or a new leader of the partition, loads it again."));
    }

    @Override
    public void onRoleChanged(Partition partition) {
        TopicPartition name = partition.topicPartition();
        Coordinator<?> coordinator = byStateTopic.get(name.topic());
        if (coordinator == null) {
            return;
        }
        synchronized (leading) {
            RoleView role = partition.role();
            if (role.leading()) {
                leading.put(name, new Leader(partition, role.leaderEpoch()));
                elected.computeIfAbsent(coordinator, none -> new HashMap<>()).put(name.partition(), role.leaderEpoch());
            } else if (isKnownAsLeader(partition)) {
                // A replica can step down within its epoch. A resignation that names this epoch would count as late.
                boolean isNewEpoch = role.leaderEpoch() > leading.remove(name).epoch;
                elected.computeIfPresent(coordinator, (same, leaderEpochs) -> {
                    leaderEpochs.remove(name.partition());
                    return leaderEpochs.isEmpty() ? null : leaderEpochs;
                });
                coordinator.onResignation(
                        name.partition(),
                        isNewEpoch && !partition.isGone() ? OptionalInt.of(role.leaderEpoch()) : OptionalInt.empty());
            }
        }
    }

    /** A replica has no damage any more. If a coordinator leads it, its state is loaded again, which may have failed. */
    public void onRepaired(Partition partition) {
        TopicPartition name = partition.topicPartition();
        Coordinator<?> coordinator = byStateTopic.get(name.topic());
        synchronized (leading) {
            RoleView role = partition.role();
            if (coordinator != null && isKnownAsLeader(partition) && role.leading()) {
                coordinator.onResignation(name.partition(), OptionalInt.empty());
                coordinator.onElections(Map.of(name.partition(), role.leaderEpoch()));
            }
        }
    }

    @Override
    public void onRolesGiven() {
        synchronized (leading) {
            elected.forEach(Coordinator::onElections);
            elected.clear();
        }
    }

    @Override
    public void onChange(ImageChange change) {
        if (change.featuresChanged()
                || !change.deletedTopics().isEmpty()
                || !change.changedBrokers().isEmpty()
                || change.changedPartitions().stream().anyMatch(Coordinators::matters)) {
            ImageChange.Original original = change.original();
            byStateTopic.values().forEach(each -> each.onMetadataUpdate(original.delta(), original.image()));
        }
    }

    private boolean isKnownAsLeader(Partition partition) {
        Leader known = leading.get(partition.topicPartition());
        return known != null && known.replica == partition;
    }

    /** New leaders and in-sync replicas do not: they change often, and no coordinator asks for them. */
    private static boolean matters(PartitionChange change) {
        PartitionView before = change.before();
        return before == null || !before.replicas().equals(change.after().replicas());
    }
}
