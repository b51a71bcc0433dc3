package io.highwater.testkit.http;

import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.PartitionCondition;
import io.highwater.testkit.PartitionState;
import io.highwater.testkit.TestRecord;
import io.highwater.testkit.http.ClusterRoutes.BrokerId;
import io.highwater.testkit.http.ClusterRoutes.Move;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The routes for topics, their records and their partitions. */
record TopicRoutes(HighwaterTestCluster cluster) {
    private static final String PARTITION = "/topics/{topic}/partitions/{partition}";

    record TopicToCreate(
            @Field("Its name.") String name,
            @Field("By default 1.") @Nullable Integer partitions,

            @Field("Of each partition; by default 1.") @Nullable
            Integer replicas,

            @Field("Its own settings.") @Nullable Map<String, String> config) {}

    record RecordCount(
            @Field("At least so many.") int count,
            @Field(RouteList.TIMEOUT) @Nullable Integer timeoutMs) {}

    record TopicRecords(@Field("By partition and offset.") List<TopicRecord> records) {}

    record TopicRecord(
            @Field("The index of its partition.") int partition,
            @Field("In that partition.") long offset,
            @Field("In milliseconds since 1970.") long timestamp,
            @Field("Read as UTF-8.") @Nullable String key,

            @Field("Read as UTF-8; null for a tombstone.") @Nullable
            String value,

            @Field("The key's bytes.") @Nullable String keyBase64,
            @Field("The value's bytes.") @Nullable String valueBase64,

            @Field("Read as UTF-8; of several with one name, the last.")
            Map<String, @Nullable String> headers) {}

    record AwaitedState(
            @Field("This broker leads; by default, any does.") @Nullable
            Integer leader,

            @Field("Exactly these are in sync.") @Nullable List<Integer> inSyncReplicas,

            @Field("The leader's is exactly this.") @Nullable
            Long highWatermark,

            @Field("Whether all replicas are in sync and have all records.") @Nullable
            Boolean fullyReplicated,

            @Field(RouteList.TIMEOUT) @Nullable Integer timeoutMs) {}

    record PartitionStatus(
            @Field("A broker's id; -1 if there is none.") int leader,
            @Field("Grows with each election.") int leaderEpoch,
            @Field("The preferred leader first.") List<Integer> replicas,
            @Field("Ascending.") List<Integer> inSyncReplicas,
            @Field("The leader's; -1 if it does not run.") long highWatermark,

            @Field("In the order of the replicas; -1 for one that does not run.")
            List<Long> logEndOffsets) {}

    List<KitRoute<?, ?>> all() {
        RouteList routes = new RouteList();
        routes.change(
                "POST /topics",
                "Creates a topic",
                TopicToCreate.class,
                (path, topic) -> cluster.createTopic(
                        topic.name(),
                        Objects.requireNonNullElse(topic.partitions(), 1),
                        Objects.requireNonNullElse(topic.replicas(), 1),
                        Objects.requireNonNullElse(topic.config(), Map.of())));
        routes.get(
                "/topics/{topic}/records",
                "All committed records",
                TopicRecords.class,
                path -> describe(cluster.records(path.text("topic"))));
        routes.read(
                "POST /topics/{topic}/await",
                "Waits for a number of committed records, and returns all",
                RecordCount.class,
                TopicRecords.class,
                (path, wanted) -> describe(cluster.awaitRecords(
                        path.text("topic"), wanted.count(), RouteList.timeout(wanted.timeoutMs()))));
        routes.get(
                PARTITION,
                "The leader, replicas and offsets of a partition",
                PartitionStatus.class,
                path -> describe(cluster.state(path.text("topic"), path.number("partition"))));
        routes.read(
                "POST " + PARTITION + "/await",
                "Waits until the partition has a leader, and all given conditions hold",
                AwaitedState.class,
                PartitionStatus.class,
                (path, wanted) -> describe(cluster.await(
                        path.text("topic"),
                        path.number("partition"),
                        condition(wanted),
                        RouteList.timeout(wanted.timeoutMs()))));
        routes.change(
                "POST " + PARTITION + "/move-leader",
                "Makes another broker the leader",
                Move.class,
                BrokerId.class,
                (path, move) -> moveLeader(path.text("topic"), path.number("partition"), move.to()));
        return routes.all();
    }

    private BrokerId moveLeader(String topic, int partition, @Nullable Integer to) {
        if (to == null) {
            return new BrokerId(cluster.moveLeader(topic, partition).id());
        }
        cluster.moveLeader(topic, partition, to);
        return new BrokerId(to);
    }

    private static PartitionCondition condition(AwaitedState wanted) {
        PartitionCondition all =
                wanted.leader() == null ? PartitionCondition.hasLeader() : PartitionCondition.leader(wanted.leader());
        if (wanted.inSyncReplicas() != null) {
            all = all.and(
                    PartitionCondition.inSyncReplicas(wanted.inSyncReplicas().toArray(Integer[]::new)));
        }
        if (wanted.highWatermark() != null) {
            all = all.and(PartitionCondition.highWatermark(wanted.highWatermark()));
        }
        if (wanted.fullyReplicated() != null) {
            PartitionCondition full = PartitionCondition.fullyReplicated();
            all = all.and(
                    wanted.fullyReplicated()
                            ? full
                            : PartitionCondition.of("not " + full, state -> !full.holds(state)));
        }
        return all;
    }

    private static PartitionStatus describe(PartitionState state) {
        return new PartitionStatus(
                state.leader(),
                state.leaderEpoch(),
                state.assignedReplicas(),
                state.inSyncReplicas(),
                state.highWatermark(),
                state.assignedReplicas().stream().map(state::logEndOffset).toList());
    }

    private static TopicRecords describe(List<TestRecord> records) {
        return new TopicRecords(records.stream()
                .map(record -> new TopicRecord(
                        record.partition(),
                        record.offset(),
                        record.timestamp(),
                        record.key(),
                        record.value(),
                        base64(record.keyBytes()),
                        base64(record.valueBytes()),
                        record.headers()))
                .toList());
    }

    private static @Nullable String base64(byte @Nullable [] bytes) {
        return bytes == null ? null : Base64.getEncoder().encodeToString(bytes);
    }
}
