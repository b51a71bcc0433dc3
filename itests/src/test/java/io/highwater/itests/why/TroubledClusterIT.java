package io.highwater.itests.why;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.cli.CommandRun;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.Ports;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code highwater why} says while nodes are missing. */
@Tag("long")
class TroubledClusterIT {
    private static final String[] REASSURANCE = {"writes go on", "no check finds", "No check finds", "No trouble"};

    @TempDir
    Path directory;

    @Test
    void eachAnswerBeginsWithTheClusterAndNeverReassuresWrongly() throws Exception {
        int httpPort = Ports.free(1).get(0);
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder()
                        .brokers(3)
                        .config("highwater.http.port", "0")
                        .config(1, "highwater.http.port", Integer.toString(httpPort))
                        .config("offsets.topic.num.partitions", "3")
                        .start();
                Stage stage = new Stage(cluster, directory, "orders")) {
            cluster.createTopic(
                    "orders", List.of(List.of(1, 2, 3), List.of(2, 3, 1)), Map.of("min.insync.replicas", "2"));
            stage.write(stage.producer(Map.of()), "first");
            JavaMember member = stage.java("classic", "a").awaitPartitions(2);
            stage.awaitSummary("has no lag");
            member.close();
            awaitCluster(
                    stage,
                    "^The cluster has 3 brokers, 5 partitions and 1 group. No trouble was found. Brokers do not see .*\n$");

            cluster.broker(3).kill();
            awaitCluster(stage, """
                    (?s)^! Broker 3 does not answer, and the controller has fenced it.
                    - Controller 3 does not answer: 2 of 3 voters answer node 1, and 2 are needed.
                    .*It is in trouble.*In orders-0, orders-1, .* the replicas on broker 3 are out of sync""");
            cluster.awaitSameMetadata();

            cluster.broker(2).kill();
            String lost =
                    "(?s)^! (Clients|The group) cannot [^\n]*, as far as node 1 can see.\n! No active controller: 1 of 3 voters answers node 1, and 2 are needed. Start controllers 2 and 3.*"
                            + "\n\\? This answer may be incomplete. Broker 2 does not answer at [^ ]* the connection is refused.*";
            String stranded = "orders-1 .*led by broker 2, from which no answer comes.*";
            String waiting =
                    "In orders-0.* writes with acks=all wait for the replicas on broker 2, which stay in the ISR";
            awaitCluster(stage, lost + stranded + waiting);
            assertThat(stage.whyCluster())
                    .startsWith("! Clients cannot write with acks=all to any of the 5 partitions, read from ");
            assertThat(stage.why("topic").out())
                    .containsPattern(lost + stranded + waiting)
                    .doesNotContain(REASSURANCE);
            assertThat(stage.why("group").out())
                    .containsPattern(lost + "Its commits and rebalances are stored in __consumer_offsets")
                    .doesNotContain(REASSURANCE)
                    .doesNotContain("Broker 1 does not answer");
            assertThat(CommandRun.of(
                                    "why",
                                    "topic",
                                    "new",
                                    "--bootstrap-server",
                                    cluster.broker(1).address())
                            .out())
                    .containsPattern(
                            "(?s)^! No active controller: 1 of 3 voters.*knows no topic \"new\", but its metadata may be out of date");

            cluster.startAll();
            awaitCluster(stage, "No trouble was found");
        }
    }

    @Test
    @HighwaterCluster(
            brokers = 3,
            config = {"highwater.http.port=0", "offsets.topic.num.partitions=1"})
    void aCommitThatWaitsForReplicasDoesNotHideTheEarlierOnes(HighwaterTestCluster cluster) {
        try (Stage stage = new Stage(cluster, directory, "manual");
                KafkaConsumer<String, String> consumer =
                        Clients.consumer(cluster.bootstrapServers(), Map.of("group.id", "manual"))) {
            stage.createTopic();
            TopicPartition first = new TopicPartition("manual", 0);
            consumer.assign(List.of(first));
            consumer.commitSync(Map.of(first, new OffsetAndMetadata(0)));
            TestBroker coordinator = cluster.leaderOf("__consumer_offsets", 0);
            coordinator.requests("FETCH").fromBroker(coordinator.id() % 3 + 1).hold();

            Stage.eventually().pollInSameThread().untilAsserted(() -> {
                consumer.commitAsync(Map.of(first, new OffsetAndMetadata(0)), (offsets, failure) -> {});
                assertThat(stage.why("group").out())
                        .contains(
                                "is empty, and has no lag",
                                "are stored in __consumer_offsets-0",
                                "writes with acks=all wait")
                        .doesNotContain("? ");
            });
            cluster.endFaults();
        }
    }

    @Test
    @HighwaterCluster(config = "highwater.http.port=0")
    void anAddressForClientsGetsAHintIfTheHttpPortCannotBeFound(HighwaterTestCluster cluster) {
        CommandRun run = CommandRun.of("why", "--bootstrap-server", cluster.bootstrapServers());

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.err()).contains("--url", "broker 1: highwater.http.port is 0");
    }

    @Test
    @HighwaterCluster(
            brokers = 3,
            config = {"highwater.http.port=0", "offsets.topic.num.partitions=1", "min.insync.replicas=3"})
    void aMemberWhoseLeavingCannotBeWrittenCountsOnce(HighwaterTestCluster cluster) throws Exception {
        try (Stage stage = new Stage(cluster, directory, "once");
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
            stage.createTopic();
            JavaMember member = stage.java("consumer", "a", Map.of("enable.auto.commit", "false"));
            stage.awaitSummary("is stable with 1 member");
            int coordinator = cluster.leaderOf("__consumer_offsets", 0).id();
            cluster.broker(coordinator == 3 ? 2 : 3).stop();
            stage.awaitCause("UNDER_MIN_ISR", "__consumer_offsets");

            member.close();

            assertThat(stage.why("group").out()).contains("with 1 member");
            assertThat(admin.describeConsumerGroups(List.of("once")).all().get().values())
                    .flatExtracting(group -> group.members())
                    .hasSize(1);
        }
    }

    @Test
    @HighwaterCluster(
            brokers = 3,
            config = {
                "highwater.http.port=0",
                "offsets.topic.num.partitions=1",
                "transaction.state.log.num.partitions=1",
                "transaction.state.log.min.isr=3",
                "min.insync.replicas=3"
            })
    void topicsOfCoordinatorsThatCannotBeWrittenAreNamedForOtherTopicsAndNewGroups(HighwaterTestCluster cluster)
            throws Exception {
        try (Stage stage = new Stage(cluster, directory, "fresh");
                KafkaConsumer<String, String> other =
                        Clients.consumer(cluster.bootstrapServers(), Map.of("group.id", "other"))) {
            cluster.createTopic("fresh", List.of(List.of(1)), Map.of("min.insync.replicas", "1"));
            other.commitSync(Map.of(new TopicPartition("fresh", 0), new OffsetAndMetadata(0)));
            stage.producer(Map.of("transactional.id", "teller")).initTransactions();

            cluster.broker(3).stop();

            Stage.eventually()
                    .untilAsserted(() -> assertThat(stage.why("topic").out())
                            .containsPattern(
                                    "! In __consumer_offsets-0 .* refused. Groups that are stored there cannot begin")
                            .containsPattern("! In __transaction_state-0 .* Transactions that are stored there cannot")
                            .doesNotContain(REASSURANCE));
            assertThat(stage.why("group").out())
                    .contains(
                            "There is no group \"fresh\", and its coordinator could not store one now", "are refused");
        }
    }

    private static void awaitCluster(Stage stage, String pattern) {
        Stage.eventually().untilAsserted(() -> {
            String printed = stage.whyCluster();
            assertThat(printed).containsPattern(pattern);
            System.out.print("$ highwater why\n" + printed);
        });
    }
}
