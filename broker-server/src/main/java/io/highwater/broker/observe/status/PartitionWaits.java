package io.highwater.broker.observe.status;

import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.LeaderState;
import io.highwater.broker.inspection.Note;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.replication.FollowerView;
import io.highwater.text.Phrases;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;

/**
 * States what elections and reassignments wait for, until when, and the command that ends the wait. Each note is about
 * the first of its partitions. Pure.
 *
 * @param leaders those that have answered
 */
public record PartitionWaits(ClusterImage image, Map<PartitionName, ReplicaState> leaders) {
    private static final String UNCLEAN = "unclean.leader.election.enable";
    private static final String SERVER = " --bootstrap-server HOST:PORT";

    public static boolean isReassigned(PartitionView partition) {
        return !partition.addingReplicas().isEmpty()
                || !partition.removingReplicas().isEmpty();
    }

    /** For the partitions without a leader. */
    public Optional<Note> election(List<PartitionView> partitions) {
        return note(Cause.ELECTION_WAITS, partitions, each -> each.leader() == PartitionView.NO_LEADER, this::election);
    }

    public Optional<Note> reassignment(List<PartitionView> partitions) {
        return note(Cause.REASSIGNMENT_WAITS, partitions, PartitionWaits::isReassigned, this::reassignment);
    }

    /** For the partitions whose preferred replica could lead, and does not. */
    public Optional<Note> preferredLeader(List<PartitionView> partitions) {
        return note(
                Cause.PREFERRED_LEADER_WAITS,
                partitions,
                each -> each.leader() != PartitionView.NO_LEADER
                        && each.leader() != each.replicas().get(0)
                        && each.inSyncReplicas().contains(each.replicas().get(0))
                        && !isReassigned(each),
                each -> "Broker " + each.leader() + " leads " + each.topicPartition() + ", although its preferred"
                        + " leader, broker " + each.replicas().get(0)
                        + ", is in sync. With auto.leader.rebalance.enable,"
                        + " that one leads again within minutes. To elect it now: "
                        + electionCommand("preferred", each));
    }

    private String election(PartitionView partition) {
        List<Integer> complete = Stream.of(
                        partition.inSyncReplicas(), partition.assignedEligibleReplicas(), partition.lastKnownElr())
                .flatMap(List::stream)
                .distinct()
                .toList();
        List<Integer> running = partition.replicas().stream()
                .filter(id -> isRunning(id) && !partition.isHandedOver(id) && !lacksDirectory(id, partition))
                .toList();
        if (partition.assignedEligibleReplicas().isEmpty()
                && !partition.eligibleLeaderReplicas().isEmpty()
                && !complete.isEmpty()
                && running.containsAll(complete)) {
            return "The controller still lists " + brokers(partition.eligibleLeaderReplicas()) + " as eligible for "
                    + partition.topicPartition() + ", although a reassignment has removed the replica there, and "
                    + brokers(complete) + ", the last leader, is back. A controller of Highwater 0.10 or later elects"
                    + " a leader by itself. With another controller: " + electionCommand("unclean", partition);
        }
        List<Integer> withoutDisk =
                complete.stream().filter(id -> lacksDirectory(id, partition)).toList();
        String waits = "The election for " + partition.topicPartition() + " waits for a replica that was in sync"
                + (complete.isEmpty() ? "." : ", on " + brokers(complete) + ".")
                + (withoutDisk.isEmpty()
                        ? ""
                        : " Its log directory on " + brokers(withoutDisk)
                                + " has failed or is missing: restart with that disk to get the records back.");
        if (running.isEmpty()) {
            return waits + " No other replica can lead, so that has no time limit.";
        }
        return waits
                + (allowsUnclean(partition.topic())
                        ? " An unclean election is allowed, but the controller holds it only at its next check, within"
                                + " unclean.leader.election.interval.ms (5 min by default)."
                        : " That has no time limit.")
                + " To elect broker " + running.get(0) + " now, and LOSE the records that it lacks: "
                + electionCommand("unclean", partition);
    }

    private String reassignment(PartitionView partition) {
        List<Integer> wanted = partition.replicas().stream()
                .filter(id -> !partition.removingReplicas().contains(id))
                .toList();
        List<String> steps = wanted.stream()
                .filter(id -> !partition.inSyncReplicas().contains(id))
                .map(id -> awaited(id, partition, wanted))
                .toList();
        return "The reassignment of " + partition.topicPartition() + " to " + brokers(wanted) + " waits"
                + (steps.isEmpty() ? " for the controller" : ": " + String.join("; ", steps))
                + ". It has no time limit. To cancel it: kafka-reassign-partitions.sh" + SERVER
                + " --cancel --reassignment-json-file FILE, with the file that began it.";
    }

    private String awaited(int id, PartitionView partition, List<Integer> wanted) {
        if (!isRunning(id)) {
            return "broker " + id + (image.broker(id) == null ? " is not registered" : " is fenced");
        }
        ReplicaState state = leaders.get(new PartitionName(partition.topic(), partition.index()));
        LeaderState leader = state == null ? null : state.asLeader();
        FollowerView follower = leader == null
                ? null
                : leader.followers().stream()
                        .filter(each -> each.replicaId() == id && each.logEndOffset() >= 0)
                        .findFirst()
                        .orElse(null);
        if (state == null || leader == null) {
            return "broker " + id + " is not in sync, and its lag is not known";
        }
        if (follower == null) {
            return "broker " + id + " has not been seen to fetch";
        }
        if (follower.logEndOffset() < state.highWatermark()) {
            return "broker " + id + " has " + state.lag(follower) + " more offsets to copy" + trend(follower)
                    + throttle(id, partition).map(text -> ", " + text).orElse("");
        }
        long inSyncWithIt =
                1 + wanted.stream().filter(partition.inSyncReplicas()::contains).count();
        return "broker " + id + " has all committed records"
                + (inSyncWithIt < leader.minInSyncReplicas()
                        ? ", but is kept out of the ISR until another of these brokers is in sync, because the move"
                                + " would end below min.insync.replicas"
                        : "");
    }

    /** Whether a follower gains, in parentheses after a space; empty if its leader cannot tell yet. */
    public static String trend(FollowerView follower) {
        FollowerView.Trend trend = follower.trend();
        if (trend == null) {
            return "";
        }
        long gained = trend.gainedOffsets();
        String change = gained == 0
                ? "not gaining: as many as"
                : String.format(
                        Locale.ROOT,
                        gained > 0 ? "gaining: %,d fewer than" : "falling behind: %,d more than",
                        Math.abs(gained));
        return " (" + change + " " + Phrases.duration(trend.spanMs()) + " ago)";
    }

    /** "throttled by ...", if the topic lists this replica or its leader, and the metadata have a rate for that broker. */
    public Optional<String> throttle(int follower, PartitionView partition) {
        return Stream.of(throttle("leader", partition.leader(), partition), throttle("follower", follower, partition))
                .flatMap(Optional::stream)
                .reduce((first, second) -> first + " and by " + second)
                .map(rates -> "throttled by " + rates + ", which kafka-configs.sh can raise or delete");
    }

    private Optional<String> throttle(String side, int broker, PartitionView partition) {
        String rate = side + ".replication.throttled.rate";
        return setting(ConfigResource.Type.TOPIC, partition.topic(), side + ".replication.throttled.replicas")
                .filter(list -> Stream.of(list.split(",", -1))
                        .map(String::strip)
                        .anyMatch(each -> each.equals("*") || each.equals(partition.index() + ":" + broker)))
                .flatMap(listed -> brokerSetting(broker, rate))
                .map(bytes ->
                        rate + " to " + Phrases.printable(Phrases.cut(bytes)) + " bytes a second on broker " + broker);
    }

    /** As far as the metadata say. If the controller's file allows it, it does not wait. */
    private boolean allowsUnclean(String topic) {
        return setting(ConfigResource.Type.TOPIC, topic, UNCLEAN)
                .or(() -> setting(ConfigResource.Type.BROKER, "", UNCLEAN))
                .map(value -> Boolean.parseBoolean(value.strip()))
                .orElse(false);
    }

    private Optional<String> brokerSetting(int id, String name) {
        return setting(ConfigResource.Type.BROKER, Integer.toString(id), name)
                .or(() -> setting(ConfigResource.Type.BROKER, "", name));
    }

    private Optional<String> setting(ConfigResource.Type type, String resource, String name) {
        return Optional.ofNullable(
                image.config(new ConfigResource(type, resource)).get(name));
    }

    public boolean lacksDirectory(int id, PartitionView partition) {
        BrokerView broker = image.broker(id);
        return broker != null
                && partition.assignedTo(id)
                && !partition.isHandedOver(id)
                && !broker.isOnline(partition.directoryOf(id));
    }

    public boolean isRunning(int id) {
        BrokerView broker = image.broker(id);
        return broker != null && !broker.fenced();
    }

    private static Optional<Note> note(
            Cause cause,
            List<PartitionView> partitions,
            Predicate<PartitionView> waits,
            Function<PartitionView, String> sentence) {
        List<PartitionView> found = partitions.stream()
                .filter(waits)
                .sorted(Comparator.comparing(
                                (PartitionView each) -> each.topic().startsWith("__"))
                        .thenComparing(PartitionView::topic))
                .toList();
        String count = found.size() > 1 ? " (This is one of " + found.size() + " such partitions.)" : "";
        return found.stream().findFirst().map(first -> new Note(cause, sentence.apply(first) + count));
    }

    private static String electionCommand(String type, PartitionView partition) {
        return "kafka-leader-election.sh" + SERVER + " --election-type " + type + " --topic " + partition.topic()
                + " --partition " + partition.index();
    }

    private static String brokers(List<Integer> ids) {
        return (ids.size() == 1 ? "broker " : "brokers ")
                + Phrases.list(ids.stream().map(String::valueOf).toList());
    }
}
