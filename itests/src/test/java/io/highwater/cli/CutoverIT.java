package io.highwater.cli;

import static io.highwater.cli.StoredTopics.record;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.harness.OwnThread;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.Ports;
import io.highwater.testkit.HeldRequests;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code copy --follow} and {@code cutover} between two clusters. */
@Tag("long")
class CutoverIT {
    private static final AtomicInteger TOPICS = new AtomicInteger();

    private static StoredTopics from;
    private static StoredTopics to;

    private final String topic = "moved" + TOPICS.incrementAndGet();
    private final String group = "of-" + topic;
    private final TopicPartition first = new TopicPartition(topic, 0);
    private FutureTask<CommandRun> following;
    private Thread follower;

    @BeforeAll
    static void start() {
        from = new StoredTopics(HighwaterTestCluster.builder()
                .config("log.retention.ms", "-1")
                .config("message.max.bytes", "3000000")
                .start());
        to = new StoredTopics(HighwaterTestCluster.builder().brokers(2).start());
    }

    @AfterEach
    void clear() throws Exception {
        if (follower != null) {
            follower.interrupt();
            follower.join();
        }
        for (StoredTopics side : List.of(from, to)) {
            side.cluster.endFaults();
            side.admin.deleteTopics(side.admin.listTopics().names().get()).all().get();
            side.cluster.awaitSameMetadata();
        }
    }

    @AfterAll
    static void stop() {
        from.close();
        to.close();
    }

    @Test
    @Tag("gate")
    void aMoveFollowsTopicsPartitionsSettingsAndGroupsUntilItsCutover() throws Exception {
        from.cluster.createTopic(topic, 1);
        from.transact(topic, List.of("aborted"), List.of("a", "b"));
        commit(from, group, new OffsetAndMetadata(3, Optional.of(0), "note"));
        commit(from, "beyond", new OffsetAndMetadata(99));
        from.admin.alterShareGroupOffsets("workers", Map.of(first, 3L)).all().get();
        int port = Ports.free(1).getFirst();
        follow("--all --metrics 127.0.0.1:" + port);

        eventually().until(() -> committed(to, group), new OffsetAndMetadata(3, "note")::equals);
        eventually().until(() -> committed(to, "beyond"), new OffsetAndMetadata(5)::equals);
        assertThat(to.ownSettings(topic))
                .containsEntry("retention.ms", "-1")
                .containsEntry("max.message.bytes", "3000000");
        assertLocked();

        from.cluster.createTopic("later", 1);
        from.admin
                .createPartitions(Map.of(topic, NewPartitions.increaseTo(2)))
                .all()
                .get();
        from.set(topic, "retention.ms", "9000000");
        from.write(List.of(record("later", 0, null, "k", "c"), record(topic, 1, null, "k", "d")));
        commit(from, group, new OffsetAndMetadata(2));
        eventually()
                .until(() -> to.read(topic).size() == 3
                        && to.read("later").size() == 1
                        && to.ownSettings(topic).get("retention.ms").equals("9000000"));
        eventually().until(() -> committed(to, group).offset() == 2);
        eventually()
                .untilAsserted(() -> assertThat(scrape(port))
                        .contains(
                                "highwater_copy_lag_offsets{topic=\"later\"} 0.0",
                                "highwater_copy_records_total{topic=\"later\"} 1.0",
                                "highwater_copy_lag_seconds{",
                                "highwater_copy_stopped{topic=\"later\"} 0.0"));

        from.transact(topic, List.of("e"), List.of("aborted"));
        commit(from, group, new OffsetAndMetadata(9));
        from.admin.alterShareGroupOffsets("workers", Map.of(first, 6L)).all().get();
        assertThat(run(0, "cutover --all --dry-run --compare-all")).contains("Would open");
        assertThat(run(0, "cutover --all")).contains("Compared the newest 5 records", "Opened later and " + topic);

        assertThat(following.get(1, TimeUnit.MINUTES).exitCode()).isZero();
        assertThat(to.withOffsets(topic)).isEqualTo(from.withOffsets(topic));
        assertThat(committed(to, group).offset()).isEqualTo(9);
        assertThat(to.admin
                        .listShareGroupOffsets(Map.of("workers", new ListShareGroupOffsetsSpec()))
                        .partitionsToOffsetInfo("workers")
                        .get()
                        .get(first)
                        .startOffset())
                .isEqualTo(6);
        to.transact(topic, List.of("new"));
        assertThat(to.read(topic).stream()
                        .filter(each -> each.partition() == 0)
                        .toList()
                        .getLast()
                        .offset())
                .isEqualTo(9);
        assertThat(to.ownSettings(topic)).doesNotContainKey("highwater.move");
    }

    @Test
    void afterItsCutoverNothingOfTheSourceReachesATopic() throws Exception {
        from.cluster.createTopic(topic, 1);
        from.transact(topic, List.of("a", "b"));
        commit(from, group, new OffsetAndMetadata(1));
        try (HeldRequests late = to.cluster
                .requests("OFFSET_COMMIT")
                .fromClient("highwater-follow")
                .hold()) {
            follow(topic);
            late.await(1);
            commit(from, group, new OffsetAndMetadata(3));
            run(0, "cutover " + topic);
        }
        assertThat(following.get(1, TimeUnit.MINUTES).exitCode()).isZero();
        assertThat(committed(to, group).offset()).isEqualTo(3);

        from.write(List.of(record(topic, 0, null, "k", "straggler")));
        commit(from, group, new OffsetAndMetadata(4));
        assertThat(run(0, "copy --follow " + topic)).contains("is cut over");
        assertThat(run(3, "cutover " + topic)).contains("since its cut-over, from offset 3 on");

        assertThat(to.values(topic)).containsExactly("a", "b");
        assertThat(committed(to, group).offset()).isEqualTo(3);
    }

    enum Obstacle {
        AN_OPEN_TRANSACTION("has an open transaction"),
        A_WRITE_DURING_THE_CUTOVER("has not stayed at rest"),
        A_MEMBER_IN_THE_SOURCE("still has members"),
        A_MEMBER_IN_THE_TARGET("is active in the target"),
        RECORDS_DELETED_IN_THE_TARGET("has deleted the offsets 0 to 0");

        final String reason;

        Obstacle(String reason) {
            this.reason = reason;
        }
    }

    @ParameterizedTest
    @EnumSource
    void aCutoverThatCannotVouchForItsTargetsOpensNoneAndTheCopyGoesOn(Obstacle obstacle) throws Exception {
        from.cluster.createTopic(topic, 1);
        from.cluster.createTopic("other", 1);
        from.write(List.of(record(topic, 0, null, "k", "a"), record(topic, 0, null, "k", "b")));
        follow("--all");
        eventually().until(() -> to.read(topic).size() == 2);
        CommandRun refused;
        try (var producer = from.producer(Map.of("transactional.id", topic));
                var member = Clients.consumer(
                        (obstacle == Obstacle.A_MEMBER_IN_THE_SOURCE ? from : to).cluster.bootstrapServers(),
                        Map.of("group.id", group, "enable.auto.commit", "false"));
                HeldRequests lock = to.cluster
                        .requests("INCREMENTAL_ALTER_CONFIGS")
                        .first(1)
                        .hold()) {
            switch (obstacle) {
                case AN_OPEN_TRANSACTION -> {
                    producer.initTransactions();
                    producer.beginTransaction();
                    producer.send(record(topic, 0, null, "k", "open")).get();
                }
                case A_MEMBER_IN_THE_SOURCE, A_MEMBER_IN_THE_TARGET -> {
                    member.subscribe(List.of(topic));
                    eventually()
                            .until(() -> member.poll(Duration.ofMillis(50)) != null
                                    && !member.assignment().isEmpty());
                    if (obstacle == Obstacle.A_MEMBER_IN_THE_SOURCE) {
                        member.commitSync(Map.of(first, new OffsetAndMetadata(1)));
                    } else {
                        commit(from, group, new OffsetAndMetadata(1));
                    }
                }
                case RECORDS_DELETED_IN_THE_TARGET -> to.deleteBefore(topic, 1);
                case A_WRITE_DURING_THE_CUTOVER -> {}
            }
            var cutover = OwnThread.supply(() -> from.run(line("cutover --all --wait 0")));
            eventually().until(() -> cutover.isDone() || lock.count() > 0);
            if (obstacle == Obstacle.A_WRITE_DURING_THE_CUTOVER) {
                from.write(List.of(record(topic, 0, null, "k", "late")));
            }
            to.cluster.endFaults();
            refused = cutover.get();
            if (obstacle == Obstacle.AN_OPEN_TRANSACTION) {
                producer.abortTransaction();
            }
        }

        assertThat(refused.exitCode()).as(refused.toString()).isOne();
        assertThat(refused.err()).contains(obstacle.reason);
        assertThat(to.ownSettings("other")).containsEntry("highwater.move", "follow");
        from.write(List.of(record(topic, 0, null, "k", "next")));
        eventually().until(() -> to.values(topic).contains("next"));
        if (obstacle == Obstacle.A_MEMBER_IN_THE_TARGET) {
            eventually().until(() -> committed(to, group).offset() == 1);
        }
        run(
                obstacle == Obstacle.RECORDS_DELETED_IN_THE_TARGET ? 3 : 0,
                "cutover --all" + (obstacle == Obstacle.RECORDS_DELETED_IN_THE_TARGET ? " --force" : ""));
    }

    @Test
    void aGroupThatHasGoneOnInTheTargetKeepsItsOffsets() throws Exception {
        from.cluster.createTopic(topic, 1);
        from.transact(topic, List.of("a", "b"));
        run(0, "copy " + topic);
        commit(from, group, new OffsetAndMetadata(1));
        commit(to, group, new OffsetAndMetadata(2, Optional.of(0), ""));
        commit(from, "reset", new OffsetAndMetadata(0));
        commit(to, "reset", new OffsetAndMetadata(2));

        assertThat(run(3, "cutover " + topic))
                .contains("The group reset keeps its offset 2")
                .doesNotContain(group);

        assertThat(committed(to, group).offset()).isEqualTo(2);
    }

    @Test
    void aTopicThatStopsHoldsUpNoOther() throws Exception {
        from.cluster.createTopic(topic, 1);
        from.cluster.createTopic("other", 1);
        from.write(List.of(record(topic, 0, null, "k", "old")));
        int port = Ports.free(1).getFirst();
        follow("--all --metrics 127.0.0.1:" + port);
        eventually().until(() -> to.read(topic).size() == 1);

        from.delete(topic);
        from.cluster.createTopic(topic, 1);
        from.write(List.of(
                record(topic, 0, null, "k", "x"),
                record(topic, 0, null, "k", "y"),
                record("other", 0, null, "k", "a")));

        eventually()
                .until(() -> scrape(port).contains("highwater_copy_stopped{topic=\"" + topic + "\"} 1.0")
                        && to.read("other").size() == 1);
        assertThat(run(1, "cutover --all")).contains("created again", "No topic was opened");
        run(0, "cutover --topics other");
        assertThat(following.get(1, TimeUnit.MINUTES).exitCode()).isOne();
        assertThat(to.values(topic)).containsExactly("old");
    }

    @Test
    void aMoveGoesOnThroughRestartsAndALostSourceLeavesWhatWasCopied() throws Exception {
        from.cluster.createTopic(topic, 1);
        follow(topic);
        List<String> values = new ArrayList<>();
        for (TestBroker broker : List.of(from.cluster.broker(1), to.cluster.broker(1), to.cluster.broker(2))) {
            broker.kill();
            broker.start();
            values.add("after " + values.size());
            from.write(List.of(record(topic, 0, null, "k", values.getLast())));
            eventually().until(() -> to.values(topic), values::equals);
        }
        assertThat(run(1, "copy " + topic)).contains("is the target of a move");
        assertThat(to.run(0, "export")).doesNotContain("highwater.move");
        from.cluster.broker(1).kill();
        try {
            assertThat(run(0, "cutover --all --source-lost"))
                    .contains(topic + " lacks what the source had from these offsets on, by partition: 3.");
        } finally {
            from.cluster.broker(1).start();
        }

        from.write(List.of(record(topic, 0, null, "k", "of the old cluster")));
        assertThat(following.get(1, TimeUnit.MINUTES).out()).contains("cut over");
        to.write(List.of(record(topic, 0, null, "k", "new")));
        assertThat(to.values(topic)).containsExactly("after 0", "after 1", "after 2", "new");
    }

    @Test
    void aDryRunBesideAFollowerFindsNoDifferenceInASourceThatIsInUse() throws Exception {
        from.cluster.createTopic(topic, 1);
        follow(topic);
        eventually().until(() -> to.ownSettings(topic).containsKey("highwater.move"));
        var dryRun = OwnThread.supply(() -> from.run(line("cutover --dry-run --compare-all " + topic)));
        try (var producer = from.producer(Map.of())) {
            while (!dryRun.isDone()) {
                producer.send(record(topic, 0, null, "k", "v")).get();
            }
        }

        assertThat(dryRun.get().out())
                .as(dryRun.get().toString())
                .contains("Compared all", "The source is not at rest");
        assertThat(dryRun.get().exitCode()).isEqualTo(3);
    }

    @Test
    void anIdleTargetThatLosesRecordsGetsThemAgainAndOneWithoutALeaderHoldsUpNoOther() throws Exception {
        try (StoredTopics three =
                new StoredTopics(HighwaterTestCluster.builder().brokers(3).start())) {
            three.cluster.createTopic(
                    topic,
                    List.of(List.of(3, 2)),
                    Map.of("min.insync.replicas", "1", "unclean.leader.election.enable", "true"));
            three.cluster.createTopic("dead", List.of(List.of(2)), Map.of());
            three.cluster.broker(2).stop();
            from.cluster.createTopic(topic, 1);
            from.cluster.createTopic("dead", 1);
            from.write(List.of(record(topic, 0, null, "k", "a"), record("dead", 0, null, "k", "b")));
            following = new FutureTask<>(
                    () -> from.run("copy --all --follow --to-bootstrap-server " + three.cluster.bootstrapServers()));
            follower = new Thread(following);
            follower.start();
            eventually().until(() -> three.read(topic).size() == 1);

            three.cluster.broker(3).kill();
            three.cluster.broker(2).start();

            eventually()
                    .until(() ->
                            three.read(topic).size() == 1 && three.read("dead").size() == 1);
            follower.interrupt();
            follower.join();
        }
    }

    @Test
    void noInternalTopicCanBeLocked() throws Exception {
        to.cluster.createTopic(topic, 1);
        commit(to, group, new OffsetAndMetadata(0));

        assertThatThrownBy(() -> to.set("__consumer_offsets", "highwater.move", "follow"))
                .hasMessageContaining("is internal");
        assertThatThrownBy(() -> to.set(topic, "highwater.move", "yes")).hasMessageContaining("follow, cutover");
    }

    /** Neither the refused records nor the marker of their transaction take an offset. */
    private void assertLocked() throws Exception {
        long end = to.offset(topic, OffsetSpec.latest());
        try (var producer = to.producer(Map.of("transactional.id", "early"))) {
            producer.initTransactions();
            producer.beginTransaction();
            assertThatThrownBy(() ->
                            producer.send(record(topic, 0, null, "k", "early")).get())
                    .hasMessageContaining("target of a move");
            producer.abortTransaction();
        }
        try (var next = to.producer(Map.of("transactional.id", "early"))) {
            next.initTransactions();
        }
        assertThat(to.offset(topic, OffsetSpec.latest())).isEqualTo(end);
    }

    private void follow(String options) {
        following = new FutureTask<>(() -> from.run(line("copy --follow " + options)));
        follower = new Thread(following);
        follower.start();
    }

    private static String run(int exitCode, String words) {
        return from.run(exitCode, line(words));
    }

    private static String line(String words) {
        return words + " --to-bootstrap-server " + to.cluster.bootstrapServers();
    }

    private ConditionFactory eventually() {
        return Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .pollInSameThread()
                .ignoreExceptions()
                .failFast(() ->
                        assertThat(following.isDone() ? following.get() : null).isNull());
    }

    private void commit(StoredTopics side, String id, OffsetAndMetadata offset) throws Exception {
        side.admin.alterConsumerGroupOffsets(id, Map.of(first, offset)).all().get();
    }

    private OffsetAndMetadata committed(StoredTopics side, String id) throws Exception {
        return side.admin
                .listConsumerGroupOffsets(id)
                .partitionsToOffsetAndMetadata()
                .get()
                .get(first);
    }

    private static String scrape(int port) throws IOException {
        try (InputStream text =
                URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
            return new String(text.readAllBytes(), UTF_8);
        }
    }
}
