package io.highwater.cli.copy;

import io.highwater.broker.boot.Reason;
import io.highwater.cli.transfer.ClusterAccess;
import io.highwater.scheduling.Clock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * Gives the groups of the target the offsets that they have in the source, without the source's leader epochs. It sets no
 * offset beyond the end of the target's log, and none of a group that is active there. For one thread.
 */
final class GroupCarrier {
    /** A consumer that chooses its partitions itself is no member. So long its group counts as active after a commit. */
    private static final long ACTIVE_MS = 60_000;

    static final String HIDDEN_GROUPS =
            "this login lacks Describe on the source's cluster, so it may not see all groups";

    private final ClusterAccess target;
    private final Admin committer;

    /** What the target had after the last round, and which of that this has committed. */
    private final Map<Key, Long> seen = new HashMap<>();

    private final Set<Key> carried = new HashSet<>();
    private final Map<String, Long> activeUntilMs = new HashMap<>();

    private record Key(String group, TopicPartition partition) {}

    /**
     * Where a partition of the source goes, and where that log ends.
     *
     * @param hasMissed whether the source has deleted records before they were copied
     */
    record Destination(TopicPartition partition, long end, boolean hasMissed) {}

    /** What a round has found, with a sentence for each group. */
    static final class Outcome {
        /** These have the offsets of the source. */
        final SortedSet<String> equal = new TreeSet<>();

        /** These are behind the source, and cannot be set. */
        final List<String> blocked = new ArrayList<>();

        /** These keep offsets that are further in the target. */
        final SortedSet<String> further = new TreeSet<>();

        /** These are ahead of the source, and may have skipped records. */
        final List<String> ahead = new ArrayList<>();
    }

    /** @param committer a client of the target */
    GroupCarrier(ClusterAccess target, Admin committer) {
        this.target = target;
        this.committer = committer;
    }

    /** By the partitions of the source. */
    static Map<TopicPartition, Destination> destinationsOf(Collection<TopicJob> jobs) {
        Map<TopicPartition, Destination> all = new HashMap<>();
        for (Flow flow : CopySession.flowsOf(jobs)) {
            all.put(
                    flow.source.topicPartition(),
                    new Destination(flow.target().topicPartition(), flow.written.next(), flow.written.hasMissed()));
        }
        return all;
    }

    Outcome carry(Map<String, GroupOffsets> ofSource, Map<TopicPartition, Destination> destinations, boolean isDryRun)
            throws IOException, InterruptedException {
        Map<String, Map<TopicPartition, OffsetAndMetadata>> wanted = new TreeMap<>();
        ofSource.forEach((group, found) -> found.offsets().forEach((partition, offset) -> {
            Destination to = destinations.get(partition);
            if (to != null) {
                wanted.computeIfAbsent(group, unused -> new HashMap<>())
                        .put(to.partition, new OffsetAndMetadata(Math.min(offset.offset(), to.end), offset.metadata()));
            }
        }));
        Set<String> topics =
                destinations.values().stream().map(to -> to.partition.topic()).collect(Collectors.toSet());
        Map<String, GroupOffsets> present = GroupOffsets.read(target, wanted::containsKey, topics, false);
        noticeCommits(present);
        Outcome outcome = new Outcome();
        Set<TopicPartition> incomplete = destinations.values().stream()
                .filter(Destination::hasMissed)
                .map(Destination::partition)
                .collect(Collectors.toSet());
        Map<String, Map<TopicPartition, OffsetAndMetadata>> changes = new TreeMap<>();
        wanted.forEach((group, offsets) -> changes.put(
                group, changesOf(group, offsets, present.getOrDefault(group, GroupOffsets.NONE), incomplete, outcome)));
        changes.values().removeIf(offsets -> offsets.isEmpty() || isDryRun);
        Map<String, KafkaFuture<Void>> commits = new TreeMap<>();
        changes.forEach((group, offsets) -> commits.put(
                group,
                commit(group, ofSource.getOrDefault(group, GroupOffsets.NONE).isShare(), offsets)));
        for (var each : commits.entrySet()) {
            String group = each.getKey();
            Map<TopicPartition, OffsetAndMetadata> offsets = changes.getOrDefault(group, Map.of());
            try {
                each.getValue().get();
            } catch (ExecutionException e) {
                outcome.equal.remove(group);
                outcome.further.remove(group);
                outcome.blocked.add("the offsets of the group " + group + " cannot be set: "
                        + Reason.of(Errors.maybeUnwrapException(e)));
                offsets.keySet().forEach(partition -> seen.remove(new Key(group, partition))); // some may be set
                continue;
            }
            offsets.forEach((partition, offset) -> {
                seen.put(new Key(group, partition), offset.offset());
                carried.add(new Key(group, partition));
            });
        }
        return outcome;
    }

    private void noticeCommits(Map<String, GroupOffsets> present) {
        Map<Key, Long> now = new HashMap<>();
        present.forEach((group, found) ->
                found.offsets().forEach((partition, offset) -> now.put(new Key(group, partition), offset.offset())));
        long nowMs = Clock.SYSTEM.monotonicMs();
        activeUntilMs.values().removeIf(untilMs -> untilMs <= nowMs);
        now.forEach((key, offset) -> {
            Long before = seen.get(key);
            if (before != null && !before.equals(offset)) {
                activeUntilMs.put(key.group, nowMs + ACTIVE_MS);
            }
        });
        carried.removeIf(key -> !Objects.equals(now.get(key), seen.get(key)));
        seen.clear();
        seen.putAll(now);
    }

    /** An offset goes back only if this has set it, as after a reset in the source. A consumer's commit has a leader epoch. */
    private Map<TopicPartition, OffsetAndMetadata> changesOf(
            String group,
            Map<TopicPartition, OffsetAndMetadata> wanted,
            GroupOffsets present,
            Set<TopicPartition> incomplete,
            Outcome outcome) {
        boolean isActive = present.hasMembers() || activeUntilMs.containsKey(group);
        Map<TopicPartition, OffsetAndMetadata> changes = new HashMap<>();
        boolean isEqual = true;
        for (var each : wanted.entrySet()) {
            OffsetAndMetadata now = present.offsets().get(each.getKey());
            long offset = each.getValue().offset();
            if (now == null
                    || now.offset() < offset
                    || (!isActive && carried.contains(new Key(group, each.getKey())) && !now.equals(each.getValue()))) {
                changes.put(each.getKey(), each.getValue());
            } else if (now.offset() > offset) {
                if (isEqual && !isActive && now.leaderEpoch().isEmpty()) {
                    outcome.ahead.add("The group " + group + " keeps its offset " + now.offset() + " of "
                            + each.getKey() + ", which is " + offset
                            + " in the source. Reset it if it has not read those records.");
                } else if (incomplete.contains(each.getKey())) {
                    outcome.ahead.add("The group " + group + " has read " + each.getKey()
                            + " in the target, which lacks records that the source deleted before they were copied.");
                }
                isEqual = false;
            }
        }
        if (isActive && !changes.isEmpty()) {
            outcome.blocked.add(
                    "the group " + group + " is behind its offsets in the source, but is active in the target");
            changes.clear();
        } else {
            (isEqual ? outcome.equal : outcome.further).add(group);
        }
        return changes;
    }

    private KafkaFuture<Void> commit(String group, boolean isShare, Map<TopicPartition, OffsetAndMetadata> offsets) {
        return isShare
                ? committer
                        .alterShareGroupOffsets(
                                group,
                                offsets.entrySet().stream()
                                        .collect(Collectors.toMap(
                                                Map.Entry::getKey,
                                                each -> each.getValue().offset())))
                        .all()
                : committer.alterConsumerGroupOffsets(group, offsets).all();
    }
}
