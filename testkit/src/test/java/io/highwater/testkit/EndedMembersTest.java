package io.highwater.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** All members have the same client id, as those of librdkafka have by default. */
@HighwaterCluster(topics = "orders")
@Tag("long")
@Tag("portable")
class EndedMembersTest {
    private static final List<String> KINDS =
            List.of("classic", "static", "consumer", "static-consumer", "share", "streams");
    private static final int LONG_MS = 300_000;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyGroupsWithConnectedMembersStay(boolean clears, HighwaterTestCluster cluster) throws Exception {
        cluster.coordinatorOf("any");
        try (var live = connect(cluster)) {
            try (var ending = connect(cluster)) {
                for (String kind : KINDS) {
                    join(live, kind, clears + "-live-" + kind);
                    join(ending, kind, clears + "-ended-" + kind);
                }
            }

            Runnable reset = clears ? cluster::clear : cluster::reset;
            reset.run();

            assertThat(groups(cluster))
                    .filteredOn(group -> group.startsWith(clears + "-"))
                    .hasSameSizeAs(KINDS)
                    .allMatch(group -> group.contains("live"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"disconnect", "error", "kill", "pause"})
    @HighwaterCluster(topics = "orders")
    void aMemberThatAFaultHasDisconnectedStays(String fault, HighwaterTestCluster cluster) throws Exception {
        cluster.coordinatorOf(fault);
        var heartbeat =
                new ConsumerGroupHeartbeatRequestData().setGroupId(fault).setMemberId("member");
        try (var socket = connect(cluster)) {
            join(socket, "consumer", fault);
            switch (fault) {
                case "disconnect" -> {
                    cluster.requests("CONSUMER_GROUP_HEARTBEAT").disconnect();
                    assertThatThrownBy(() -> socket.ask(heartbeat)).isInstanceOf(IOException.class);
                }
                case "error" -> {
                    cluster.requests("CONSUMER_GROUP_HEARTBEAT").fail("NOT_COORDINATOR");
                    socket.ask(heartbeat);
                }
                case "kill" -> cluster.broker(1).kill();
                default -> cluster.broker(1).pause();
            }
        }
        cluster.endFaults();
        cluster.startAll();

        try (var searching = connect(cluster)) {
            searching.ask(new MetadataRequestData());
            cluster.clear();
        }

        assertThat(groups(cluster)).contains(fault);
    }

    @Test
    void aMemberThatDoesNotReturnAfterAStartHasEnded() {
        AtomicLong nowMs = new AtomicLong();
        var connections = new MemberConnections(nowMs::get);
        var member = new MemberConnections.Member("shop", "member");
        nowMs.set(LONG_MS);
        connections.onBrokerStarted();

        assertThat(connections.presenceOf(member, "client", 1)).isEqualTo(MemberConnections.Presence.MAY_RETURN);
        nowMs.addAndGet(MemberConnections.RECONNECT_MS);
        assertThat(connections.presenceOf(member, "client", 1)).isEqualTo(MemberConnections.Presence.ENDED);
    }

    private static BrokerSocket connect(HighwaterTestCluster cluster) throws IOException {
        return new BrokerSocket(cluster.broker(1), "rdkafka");
    }

    private static List<String> groups(HighwaterTestCluster cluster) throws Exception {
        return TestClients.admin(cluster).listGroups().all().get().stream()
                .map(GroupListing::groupId)
                .toList();
    }

    private static void join(BrokerSocket socket, String kind, String group) throws IOException {
        String instance = kind.startsWith("static") ? "instance" : null;
        List<String> topics = List.of("orders");
        AbstractResponse response = switch (kind) {
            case "classic", "static" -> {
                var join = new JoinGroupRequestData()
                        .setGroupId(group)
                        .setGroupInstanceId(instance)
                        .setProtocolType("any")
                        .setSessionTimeoutMs(LONG_MS)
                        .setRebalanceTimeoutMs(LONG_MS);
                join.protocols().add(new JoinGroupRequestProtocol().setName("any"));
                yield socket.ask(join, instance == null ? 3 : 5);
            }
            case "share" ->
                socket.ask(new ShareGroupHeartbeatRequestData()
                        .setGroupId(group)
                        .setMemberId("member")
                        .setSubscribedTopicNames(topics));
            case "streams" ->
                socket.ask(new StreamsGroupHeartbeatRequestData()
                        .setGroupId(group)
                        .setMemberId("member")
                        .setProcessId("process")
                        .setRebalanceTimeoutMs(LONG_MS)
                        .setActiveTasks(List.of())
                        .setStandbyTasks(List.of())
                        .setWarmupTasks(List.of())
                        .setTopology(new StreamsGroupHeartbeatRequestData.Topology()
                                .setSubtopologies(List.of(new StreamsGroupHeartbeatRequestData.Subtopology()
                                        .setSubtopologyId("0")
                                        .setSourceTopics(topics)))));
            default ->
                socket.ask(new ConsumerGroupHeartbeatRequestData()
                        .setGroupId(group)
                        .setMemberId("member")
                        .setInstanceId(instance)
                        .setRebalanceTimeoutMs(LONG_MS)
                        .setSubscribedTopicNames(topics)
                        .setTopicPartitions(List.of()));
        };
        assertThat(response.errorCounts()).as("%s", response).containsOnlyKeys(Errors.NONE);
    }
}
