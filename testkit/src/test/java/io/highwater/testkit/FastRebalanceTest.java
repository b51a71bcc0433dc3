package io.highwater.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The intervals and sessions here are so long that a test fails if it waits for one. */
@HighwaterCluster(topics = "orders", partitions = 2)
class FastRebalanceTest {
    private static final String JAVA = "apache-kafka-java";
    private static final int LONG_MS = 1_800_000;
    private static final CloseOptions WITHOUT_LEAVING =
            CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.REMAIN_IN_GROUP);

    /** The last version in which a new member gets no id first. */
    private static final int JOIN_VERSION = 3;

    private final HighwaterTestCluster cluster;

    FastRebalanceTest(HighwaterTestCluster cluster) {
        this.cluster = cluster;
        cluster.coordinatorOf("any");
    }

    @ParameterizedTest
    @ValueSource(strings = {"RangeAssignor", "CooperativeStickyAssignor"})
    void javaMembersHearOfAJoinAndOfALeave(String assignor) {
        try (var first = member(assignor)) {
            awaitPartitions(2, List.of(first));
            try (var second = member(assignor)) {
                awaitPartitions(1, List.of(first, second));
            }
            awaitPartitions(2, List.of(first));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {JAVA, "librdkafka", "confluent-kafka-python", "sarama"})
    void noHeartbeatIsHeld(String software) throws IOException {
        try (var member = connect(software)) {
            HeartbeatRequestData heartbeat = becomeStable(member, join(software));

            assertTimeoutPreemptively(Await.TIMEOUT, () -> {
                for (int i = 0; i < 50; i++) {
                    assertThat(member.ask(heartbeat, 3).errorCounts()).containsOnlyKeys(Errors.NONE);
                }
            });
        }
    }

    /** Kafka Streams waits two intervals for it. */
    @Test
    void aMissingSourceTopicKeepsKafkasInterval() throws IOException {
        var part = new StreamsGroupHeartbeatRequestData.Subtopology()
                .setSubtopologyId("0")
                .setSourceTopics(List.of("missing"));
        try (var member = connect(JAVA)) {
            var response = (StreamsGroupHeartbeatResponseData) member.ask(new StreamsGroupHeartbeatRequestData()
                            .setGroupId("streams")
                            .setMemberId("member")
                            .setProcessId("process")
                            .setRebalanceTimeoutMs(LONG_MS)
                            .setActiveTasks(List.of())
                            .setStandbyTasks(List.of())
                            .setWarmupTasks(List.of())
                            .setTopology(
                                    new StreamsGroupHeartbeatRequestData.Topology().setSubtopologies(List.of(part))))
                    .data();

            assertThat(response.heartbeatIntervalMs()).isEqualTo(5_000);
        }
    }

    @Test
    void theIntervalOfTheConsumerProtocolIsShortForJava() throws IOException {
        try (var member = connect(JAVA)) {
            assertThat(joinWithEpochs(member, "short", "member").heartbeatIntervalMs())
                    .isBetween(100, 3_000);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"librdkafka", "confluent-kafka-dotnet", "rust-rdkafka", "an-application"})
    void aClientThatMayTakeTheIntervalAsItsTimeoutGetsKafkas(String software) throws IOException {
        try (var member = connect(software)) {
            assertThat(joinWithEpochs(member, "interval-" + software, "member").heartbeatIntervalMs())
                    .isEqualTo(5_000);
        }
    }

    @Test
    @HighwaterCluster(topics = "orders", config = "highwater.group.fast.rebalance.enable=false")
    void withoutTheSettingItIsKafkas(HighwaterTestCluster usual) throws IOException {
        usual.coordinatorOf("any");
        try (var member = connect(usual, JAVA)) {
            assertThat(joinWithEpochs(member, "usual", "member").heartbeatIntervalMs())
                    .isEqualTo(5_000);
        }
    }

    @Test
    void aNewMemberDoesNotWaitForAConsumerThatWasClosedWithoutLeaving() {
        replaceAClosedConsumer("closed");
    }

    @Test
    @Tag("long")
    void brokersInAChildLearnOfAClosedConsumerToo() {
        try (var brokers = (ChildBrokers) ChildBrokers.startAnywhere(new ClusterPlan().topic("orders", 2))) {
            Map<String, Object> inChild = Map.of("bootstrap.servers", brokers.addresses());
            var closed = member("child", inChild);
            awaitPartitions(2, List.of(closed));
            ChildBrokers.startAnywhere(new ClusterPlan()).close(); // now the child's earlier lines have been read
            closed.close(WITHOUT_LEAVING);

            try (var next = member("child", inChild)) {
                awaitPartitions(2, List.of(next));
            }
        }
    }

    @Test
    void onlyAClosedConsumerThatIsNotStaticHasEnded() {
        var dynamic = member("proof", Map.of());
        var fixed = member("proof", Map.of("group.instance.id", "fixed"));
        awaitPartitions(1, List.of(dynamic, fixed));
        List<String> ids = List.of(
                dynamic.groupMetadata().memberId(), fixed.groupMetadata().memberId(), "elsewhere");
        assertThat(ids).noneMatch(ClosedConsumers::contains);

        dynamic.close(WITHOUT_LEAVING);
        fixed.close(WITHOUT_LEAVING);

        assertThat(ids).filteredOn(ClosedConsumers::contains).containsExactly(ids.get(0));
    }

    /** The closed consumer is the clock: it ends last, so its removal shows that the kit has judged the others. */
    @Test
    void membersWithoutAConnectionStay() throws IOException {
        HeartbeatRequestData classic;
        try (var cut = connect(JAVA)) {
            classic = becomeStable(cut, join("cut-classic"));
            joinWithEpochs(cut, "cut-consumer", "cut");
        }

        try (var next = connect(JAVA);
                var returned = connect(JAVA)) {
            joinWithEpochs(next, "cut-consumer", "next");
            next.send(join("cut-classic"), JOIN_VERSION);
            replaceAClosedConsumer("clock");

            assertThat(returned.ask(classic, 3).errorCounts()).doesNotContainKey(Errors.UNKNOWN_MEMBER_ID);
            assertThat(membersOf("cut-consumer")).containsExactlyInAnyOrder("cut", "next");
        }
    }

    private void replaceAClosedConsumer(String group) {
        var closed = member(group, Map.of());
        awaitPartitions(2, List.of(closed));
        closed.close(WITHOUT_LEAVING);
        try (var next = member(group, Map.of())) {
            awaitPartitions(2, List.of(next));
        }
    }

    private KafkaConsumer<String, String> member(String assignor) {
        return member(
                assignor, Map.of("partition.assignment.strategy", "org.apache.kafka.clients.consumer." + assignor));
    }

    private KafkaConsumer<String, String> member(String group, Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.putIfAbsent("bootstrap.servers", cluster.bootstrapServers());
        settings.put("group.id", group);
        settings.put("enable.auto.commit", false);
        settings.put("heartbeat.interval.ms", LONG_MS / 3);
        settings.put("session.timeout.ms", LONG_MS);
        var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of("orders"));
        return consumer;
    }

    private static void awaitPartitions(int each, List<KafkaConsumer<String, String>> members) {
        Await.until(
                () -> {
                    members.forEach(member -> member.poll(Duration.ofMillis(10)));
                    return members.stream()
                            .allMatch(member -> member.assignment().size() == each);
                },
                Await.TIMEOUT,
                () -> "the members have "
                        + members.stream().map(KafkaConsumer::assignment).toList());
    }

    private BrokerSocket connect(String software) throws IOException {
        return connect(cluster, software);
    }

    private static BrokerSocket connect(HighwaterTestCluster cluster, String software) throws IOException {
        var socket = new BrokerSocket(cluster.broker(1), "test");
        socket.ask(new ApiVersionsRequestData().setClientSoftwareName(software).setClientSoftwareVersion("1"), 3);
        return socket;
    }

    private static JoinGroupRequestData join(String group) {
        var join = new JoinGroupRequestData()
                .setGroupId(group)
                .setProtocolType("any")
                .setSessionTimeoutMs(LONG_MS)
                .setRebalanceTimeoutMs(LONG_MS);
        join.protocols().add(new JoinGroupRequestProtocol().setName("any"));
        return join;
    }

    /** Returns the heartbeat of the only member. */
    private static HeartbeatRequestData becomeStable(BrokerSocket socket, JoinGroupRequestData join)
            throws IOException {
        String group = join.groupId();
        var joined = (JoinGroupResponseData) socket.ask(join, JOIN_VERSION).data();
        var sync = new SyncGroupRequestData()
                .setGroupId(group)
                .setMemberId(joined.memberId())
                .setGenerationId(joined.generationId());
        assertThat(socket.ask(sync, 3).errorCounts()).containsOnlyKeys(Errors.NONE);
        return new HeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(joined.memberId())
                .setGenerationId(joined.generationId());
    }

    private static ConsumerGroupHeartbeatResponseData joinWithEpochs(BrokerSocket socket, String group, String member)
            throws IOException {
        var response = socket.ask(new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(member)
                .setRebalanceTimeoutMs(LONG_MS)
                .setSubscribedTopicNames(List.of("orders"))
                .setTopicPartitions(List.of()));
        assertThat(response.errorCounts()).containsOnlyKeys(Errors.NONE);
        return (ConsumerGroupHeartbeatResponseData) response.data();
    }

    private List<String> membersOf(String group) {
        var described = TestClients.admin(cluster).describeConsumerGroups(List.of(group));
        return described.describedGroups().values().stream()
                .flatMap(found -> found.toCompletionStage().toCompletableFuture().join().members().stream())
                .map(MemberDescription::consumerId)
                .toList();
    }
}
