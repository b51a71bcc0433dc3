package io.highwater.cli;

import static io.highwater.cli.StoredTopics.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.itests.rig.Ports;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code copy --follow} between two clusters. */
@Tag("long")
class FollowIT extends TwoClusters {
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

    @Test
    void recordsBehindAnOpenTransactionAreLagAndASilentPartitionHasNone() throws Exception {
        try (StoredTopics two =
                new StoredTopics(HighwaterTestCluster.builder().brokers(2).start())) {
            two.cluster.createTopic(topic, List.of(List.of(1)), Map.of());
            two.cluster.createTopic("silent", List.of(List.of(1), List.of(2)), Map.of());
            int port = Ports.free(1).getFirst();
            following = new FutureTask<>(() -> two.run(line("copy --all --follow --metrics 127.0.0.1:" + port)));
            follower = new Thread(following);
            follower.start();
            eventually().until(() -> scrape(port).contains("highwater_copy_lag_offsets{topic=\"silent\"} 0.0"));

            try (var producer = two.producer(Map.of("transactional.id", topic))) {
                producer.initTransactions();
                producer.beginTransaction();
                producer.send(record(topic, 0, null, "k", "open")).get();
                two.write(List.of(record(topic, 0, null, "k", "committed")));
                eventually()
                        .until(() -> scrape(port).contains("highwater_copy_lag_offsets{topic=\"" + topic + "\"} 2.0"));
                producer.commitTransaction();
            }
            two.cluster.broker(2).stop();

            eventually()
                    .untilAsserted(() -> assertThat(scrape(port))
                            .contains(
                                    "highwater_copy_lag_offsets{topic=\"" + topic + "\"} 0.0",
                                    "highwater_copy_lag_seconds{topic=\"silent\"}")
                            .doesNotContain("highwater_copy_lag_offsets{topic=\"silent\"}"));
            follower.interrupt();
            follower.join();
        }
    }

    @Test
    void aTopicThatKeepsFailingStopsAlsoIfTheReasonChanges() throws Exception {
        from.cluster.createTopic(topic, 1);
        from.write(List.of(record(topic, 0, null, "k", "v")));
        for (String error : List.of("INVALID_RECORD", "INVALID_TIMESTAMP", "UNSUPPORTED_COMPRESSION_TYPE")) {
            var unused = to.cluster.requests("PRODUCE").onTopic(topic).first(1).fail(error);
        }
        follow(topic);

        assertThat(following.get(1, TimeUnit.MINUTES).err()).contains(topic + " has stopped");
    }

    @Test
    void onlyTheCutoverDeletesWhatTheSourceHasDeletedExceptFromRepartitionTopics() throws Exception {
        List<String> names = List.of(topic, "job-repartition");
        for (String name : names) {
            from.cluster.createTopic(name, 1);
            from.write(List.of(record(name, 0, null, "k", "deleted"), record(name, 0, null, "k", "kept")));
        }
        follow("--all");
        for (String name : names) {
            eventually().until(() -> to.read(name).size() == 2);
            from.deleteBefore(name, 1);
        }

        eventually().until(() -> to.values("job-repartition"), List.of("kept")::equals);
        assertThat(run(0, "cutover --all --dry-run"))
                .contains("Would delete the oldest records, as the source has, of " + topic);
        assertThat(to.values(topic)).containsExactly("deleted", "kept");
        run(0, "cutover --all");
        assertThat(to.values(topic)).containsExactly("kept");
    }
}
