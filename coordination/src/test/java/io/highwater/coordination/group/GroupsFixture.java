package io.highwater.coordination.group;

import static io.highwater.coordination.group.GroupClient.await;
import static org.awaitility.Awaitility.await;

import io.highwater.coordination.runtime.FixedTopics;
import io.highwater.coordination.runtime.MemoryStateTopic;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;

/** Group coordinators on a state topic in memory. */
abstract class GroupsFixture {
    static final Uuid ORDERS = Uuid.fromString("b8Oq4Fb5QDWJ2YkvZGwNTw");

    static final Map<String, String> QUICK = Map.of(
            "group.initial.rebalance.delay.ms", "0",
            "group.consumer.assignment.interval.ms", "0",
            "group.streams.initial.rebalance.delay.ms", "0",
            "group.streams.assignment.interval.ms", "0",
            "group.coordinator.threads", "2");

    final MemoryStateTopic logs = new MemoryStateTopic();
    final List<GroupCoordination> running = new ArrayList<>();
    FixedTopics topics = FixedTopics.none().with(ORDERS, "orders", 3);

    @AfterEach
    void stop() {
        running.forEach(GroupCoordination::close);
    }

    GroupCoordination leader(int epoch) {
        GroupCoordination groups = started(1);
        logs.lead(0, epoch);
        groups.onElections(Map.of(0, epoch));
        awaitLoaded(groups);
        return groups;
    }

    GroupCoordination started(int partitions) {
        Map<String, String> settings = new HashMap<>(QUICK);
        settings.put("offsets.topic.num.partitions", Integer.toString(partitions));
        GroupCoordination groups =
                new GroupCoordination(1, settings, logs, (member, described) -> true, ShareGroupServices.NONE);
        running.add(groups);
        topics.publishTo(groups);
        return groups;
    }

    static void awaitLoaded(GroupCoordination groups) {
        awaitLoaded(groups, "any");
    }

    static void awaitLoaded(GroupCoordination groups, String groupId) {
        GroupClient client = new GroupClient(groups, groupId);
        await().pollInterval(Duration.ofMillis(5)).until(() -> client.fetchError() == Errors.NONE);
    }

    static MemoryRecords tombstone(Record like) {
        return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(copy(like.key()), null));
    }

    static MemoryRecords transactional(long producerId, Record like) {
        return MemoryRecords.withTransactionalRecords(
                Compression.NONE, producerId, (short) 0, 0, new SimpleRecord(copy(like.key()), copy(like.value())));
    }

    static MemoryRecords marker(long producerId, ControlRecordType type) {
        return MemoryRecords.withEndTransactionMarker(producerId, (short) 0, new EndTransactionMarker(type, 0));
    }

    static byte[] copy(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }
}
