package io.highwater.cli.copy;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.inspection.MoveFields;
import io.highwater.cli.transfer.Leaders;
import io.highwater.cli.transfer.PlainRequest;
import io.highwater.cli.transfer.TopicFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;

/**
 * Keeps each {@link Mark} as the metadata of a group's offset on the target's partition. So it ends with its topic, and only
 * readers of that topic can change it. The offset is -1, so that no tool shows a lag. For one thread.
 */
final class MarkStore implements AutoCloseable {
    /** Only up to this version, a commit can say that its offsets do not expire after a week. */
    private static final short LAST_VERSION_WITH_RETENTION = 4;

    private static final long RETENTION_MS = Duration.ofDays(36_500).toMillis();
    private static final short FIRST_VERSION_WITH_GROUPS = 8;

    /** A commit is one batch in the coordinator's log. */
    private static final int MAX_COMMIT_CHARS = 300_000;

    private final Leaders leaders;
    private final Leaders ofMoves;
    private final Map<String, Node> coordinators = new HashMap<>();
    private final Set<String> refused = new HashSet<>();

    record Key(String group, TopicPartition partition) {}

    private interface GroupCall {
        void run(Node coordinator) throws IOException;
    }

    /** @param follows whether the marks of a move are to be refused once its cut-over has begun, which stores its own */
    MarkStore(Leaders leaders, boolean follows) {
        this.leaders = leaders;
        this.ofMoves = new Leaders(leaders.cluster(), follows ? MoveFields.FOLLOWING_CLIENT_ID : CopyRun.CLIENT_ID);
    }

    /** Whether the cluster has refused this login the group. It then has no marks, and keeps none. */
    boolean refuses(String group) {
        return refused.contains(group);
    }

    Map<Key, Mark> read(Collection<Key> keys) throws IOException, InterruptedException {
        Map<Key, Mark> marks = new HashMap<>();
        for (var ofGroup :
                keys.stream().collect(Collectors.groupingBy(Key::group)).entrySet()) {
            String group = ofGroup.getKey();
            var wanted = new OffsetFetchRequestGroup().setGroupId(group).setTopics(new ArrayList<>());
            byTopic(ofGroup.getValue())
                    .forEach((topic, some) -> wanted.topics()
                            .add(new OffsetFetchRequestTopics()
                                    .setName(topic)
                                    .setPartitionIndexes(some.stream()
                                            .map(key -> key.partition.partition())
                                            .toList())));
            call("read the group " + group, group, coordinator -> {
                var data = (OffsetFetchResponseData) leaders.sendTo(
                        coordinator,
                        OffsetFetchRequest.Builder.forTopicNames(
                                new OffsetFetchRequestData().setGroups(List.of(wanted)), false));
                var found = new OffsetFetchResponse(data, (short)
                                (FIRST_VERSION_WITH_GROUPS - (data.groups().isEmpty() ? 1 : 0)))
                        .group(group);
                Errors.forCode(found.errorCode()).maybeThrow();
                for (var topic : found.topics()) {
                    for (var each : topic.partitions()) {
                        Errors.forCode(each.errorCode()).maybeThrow();
                        if (each.metadata() != null && !each.metadata().isEmpty()) {
                            Key key = new Key(group, new TopicPartition(topic.name(), each.partitionIndex()));
                            marks.put(key, parse(key, each.metadata()));
                        }
                    }
                }
            });
        }
        return marks;
    }

    void save(Map<Key, Mark> marks) throws IOException, InterruptedException {
        save(
                marks.entrySet().stream()
                        .filter(each -> each.getValue().is(Mark.Flag.MOVED))
                        .toList(),
                ofMoves);
        save(
                marks.entrySet().stream()
                        .filter(each -> !each.getValue().is(Mark.Flag.MOVED))
                        .toList(),
                leaders);
    }

    private void save(List<Map.Entry<Key, Mark>> marks, Leaders sender) throws IOException, InterruptedException {
        Map<Key, String> texts = new HashMap<>();
        int chars = 0;
        for (var each : marks) {
            String text = each.getValue().text();
            texts.put(each.getKey(), text);
            chars += text.length()
                    + each.getKey().partition.topic().length()
                    + each.getKey().group.length();
            if (chars > MAX_COMMIT_CHARS) {
                commit(texts, sender);
                texts.clear();
                chars = 0;
            }
        }
        commit(texts, sender);
    }

    private void commit(Map<Key, String> texts, Leaders sender) throws IOException, InterruptedException {
        for (var ofGroup : texts.keySet().stream()
                .collect(Collectors.groupingBy(Key::group))
                .entrySet()) {
            String group = ofGroup.getKey();
            var data = new OffsetCommitRequestData().setGroupId(group).setRetentionTimeMs(RETENTION_MS);
            byTopic(ofGroup.getValue())
                    .forEach((topic, some) -> data.topics()
                            .add(new OffsetCommitRequestTopic()
                                    .setName(topic)
                                    .setPartitions(some.stream()
                                            .map(key -> new OffsetCommitRequestPartition()
                                                    .setPartitionIndex(key.partition.partition())
                                                    .setCommittedOffset(-1)
                                                    .setCommittedMetadata(texts.get(key)))
                                            .toList())));
            var request = new PlainRequest(
                    ApiKeys.OFFSET_COMMIT,
                    LAST_VERSION_WITH_RETENTION,
                    version -> new OffsetCommitRequest(data, version));
            call("commit to the group " + group, group, coordinator -> {
                for (var topic : ((OffsetCommitResponseData) sender.sendTo(coordinator, request)).topics()) {
                    topic.partitions().stream()
                            .map(each -> Errors.forCode(each.errorCode()))
                            .filter(error -> error != Errors.POLICY_VIOLATION)
                            .forEach(Errors::maybeThrow);
                }
            });
        }
    }

    private void call(String what, String group, GroupCall attempt) throws IOException, InterruptedException {
        leaders.call(what, () -> {
            try {
                if (!refuses(group)) {
                    Node coordinator = coordinators.containsKey(group) ? coordinators.remove(group) : find(group);
                    attempt.run(coordinator);
                    coordinators.put(group, coordinator);
                }
            } catch (GroupAuthorizationException e) {
                refused.add(group);
            }
            return true;
        });
    }

    private Node find(String group) throws IOException, ExecutionException, InterruptedException {
        var request = new FindCoordinatorRequestData()
                .setKeyType(FindCoordinatorRequest.CoordinatorType.GROUP.id())
                .setKey(group);
        var found = new FindCoordinatorResponse(
                        (FindCoordinatorResponseData) leaders.sendToAny(new FindCoordinatorRequest.Builder(request)))
                .coordinators()
                .getFirst();
        Errors.forCode(found.errorCode()).maybeThrow();
        return new Node(found.nodeId(), found.host(), found.port());
    }

    @Override
    public void close() {
        ofMoves.close();
    }

    private static Mark parse(Key key, String text) {
        try {
            return Mark.of(text);
        } catch (IllegalArgumentException e) {
            throw new TopicFailure(
                    key.partition.topic(),
                    "its offset for " + key.partition + " is no mark of a copy: " + Reason.of(e));
        }
    }

    private static Map<String, List<Key>> byTopic(List<Key> keys) {
        return keys.stream().collect(Collectors.groupingBy(key -> key.partition.topic()));
    }
}
