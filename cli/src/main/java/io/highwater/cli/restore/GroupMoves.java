package io.highwater.cli.restore;

import io.highwater.broker.boot.Reason;
import io.highwater.cli.transfer.ClusterRetries;
import io.highwater.cli.transfer.RawRecord;
import io.highwater.coordination.group.StoredOffset;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.utils.Utils;

/** The offsets of the groups to move: reads them from the backup, translates them, and commits them. Any thread. */
final class GroupMoves {
    static final String OFFSETS_TOPIC = Topic.GROUP_METADATA_TOPIC_NAME;

    private final Set<String> groups;
    private final Admin admin;
    private final ClusterRetries retries;

    /** By the partition in the backup, and by group. */
    private final Map<TopicPartition, Map<String, OffsetAndMetadata>> stored = new ConcurrentHashMap<>();

    /** By group, and by the restored partition. */
    private final Map<String, Map<TopicPartition, OffsetAndMetadata>> translated = new ConcurrentHashMap<>();

    /** Follows the records of one partition. For one thread. */
    final class Translation {
        private final Queue<Map.Entry<String, OffsetAndMetadata>> ahead = new PriorityQueue<>(
                Comparator.comparingLong(group -> group.getValue().offset()));
        private final TopicPartition target;

        private Translation(TopicPartition source, TopicPartition target) {
            this.target = target;
            ahead.addAll(stored.getOrDefault(source, Map.of()).entrySet());
        }

        /** A group goes on at the first restored record that it had not read. */
        void onRecord(long oldOffset, long newOffset) {
            while (!ahead.isEmpty() && ahead.element().getValue().offset() <= oldOffset) {
                Map.Entry<String, OffsetAndMetadata> group = ahead.remove();
                translated
                        .computeIfAbsent(group.getKey(), unused -> new ConcurrentHashMap<>())
                        .put(
                                target,
                                new OffsetAndMetadata(
                                        newOffset, group.getValue().metadata()));
            }
        }

        /** If the records keep their offsets, so do the groups. */
        void keepUpTo(long endOffset) {
            while (!ahead.isEmpty()) {
                long offset = ahead.element().getValue().offset();
                onRecord(offset, Math.min(offset, endOffset));
            }
        }

        void onEnd(long endOffset) {
            onRecord(Long.MAX_VALUE, endOffset);
        }
    }

    GroupMoves(Set<String> groups, Admin admin, ClusterRetries retries) {
        this.groups = groups;
        this.admin = admin;
        this.retries = retries;
    }

    /** The partitions in the backup that have the offsets of these groups. */
    Set<TopicPartition> logsIn(ChosenBackup backup) {
        return backup.find(OFFSETS_TOPIC).stream()
                .flatMap(topic -> groups.stream()
                        .map(group -> new TopicPartition(
                                topic.name(),
                                Utils.abs(group.hashCode()) % topic.partitions().size())))
                .collect(Collectors.toSet());
    }

    /**
     * Takes the next record of one of those.
     *
     * @param topicIds in the backup, by the names of the topics to restore
     */
    void replay(RawRecord record, Map<String, String> topicIds) {
        ByteBuffer key = record.key();
        StoredOffset commit = key == null ? null : StoredOffset.parse(key, record.value());
        if (commit == null
                || !groups.contains(commit.group())
                || !topicIds.containsKey(commit.partition().topic())) {
            return;
        }
        boolean isSameTopic = commit.topicId().equals(Uuid.ZERO_UUID)
                || commit.topicId()
                        .toString()
                        .equals(topicIds.get(commit.partition().topic()));
        stored.computeIfAbsent(commit.partition(), unused -> new ConcurrentHashMap<>())
                .compute(commit.group(), (group, earlier) -> isSameTopic ? commit.offset() : null);
    }

    void checkAllHaveOffsets() throws IOException {
        Set<String> without = new TreeSet<>(groups);
        stored.values().forEach(offsets -> without.removeAll(offsets.keySet()));
        if (!without.isEmpty()) {
            throw new IOException(
                    "the backup has no committed offset on these topics for the group " + Phrases.list(without));
        }
    }

    void checkAllAreStopped() throws IOException, InterruptedException {
        if (groups.isEmpty()) {
            return;
        }
        for (GroupListing group :
                retries.call("list the groups", () -> admin.listGroups().all().get())) {
            GroupState state = group.groupState().orElse(GroupState.EMPTY);
            if (groups.contains(group.groupId()) && state != GroupState.EMPTY && state != GroupState.DEAD) {
                throw new IOException("the group " + group.groupId() + " has members: stop its consumers first");
            }
        }
    }

    Translation translation(TopicPartition source, TopicPartition target) {
        return new Translation(source, target);
    }

    /** Returns the reason for each group that the cluster has not moved. */
    Map<String, String> commit() throws InterruptedException {
        Map<String, String> faults = new TreeMap<>();
        for (String group : groups) {
            try {
                retries.call(
                        "move the group " + group,
                        () -> admin.alterConsumerGroupOffsets(group, translated.getOrDefault(group, Map.of()))
                                .all()
                                .get());
            } catch (IOException e) {
                faults.put(
                        group,
                        e.getCause() instanceof UnknownMemberIdException
                                ? "cannot move the group " + group + ", which has members now"
                                : Reason.of(e));
            }
        }
        return faults;
    }
}
