package io.highwater.itests.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.RawRequests;
import io.highwater.itests.rig.Scrape;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ShareGroupHeartbeatRequest;
import org.apache.kafka.common.requests.ShareGroupHeartbeatResponse;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Ten times the usual use of groups is not refused. The limit of the state is what a machine with 2 GiB has by default.
 */
@Tag("long")
@HighwaterCluster(
        brokers = 1,
        config = {
            "highwater.state.max.bytes=" + LargeGroupsIT.MAX_BYTES,
            "highwater.http.port=0",
            // For each record, Kafka's coordinator goes through all share partitions of its own partition.
            "share.coordinator.state.topic.num.partitions=10",
            "group.streams.initial.rebalance.delay.ms=0"
        })
class LargeGroupsIT {
    static final long MAX_BYTES = 330L << 20;

    private static final int PARTITIONS = 50;

    private final HighwaterTestCluster cluster;

    LargeGroupsIT(HighwaterTestCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void shareGroupsATopologyAndAPatternFitTogether() throws Exception {
        cluster.createTopic("jobs", PARTITIONS);
        List<String> listed =
                IntStream.range(0, 2_000).mapToObj("orders.eu.%05d"::formatted).toList();
        cluster.createTopic(listed.get(0), 1);
        cluster.createTopic(listed.get(1_999), 1);

        try (var consumer = Clients.consumer(
                cluster.bootstrapServers(), Map.of("group.id", "listing", "group.protocol", "consumer"))) {
            consumer.subscribe(new SubscriptionPattern(String.join("|", listed)));
            await().pollInSameThread()
                    .until(() -> consumer.poll(Duration.ofMillis(50)).isEmpty()
                            && consumer.assignment().size() == 2);
        }
        assertThat(tasksOfAFirstMember(500)).isEqualTo(500 * PARTITIONS);
        for (int group = 0; group < 500; group++) {
            assertThat(joinShareGroup(group).errorCode()).isZero();
        }
        for (int group = 0; group < 500; group++) {
            int id = group;
            await().pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .until(() -> sharedPartitions(joinShareGroup(id)) == PARTITIONS);
        }

        Scrape metrics = Scrape.of(cluster.broker(1));
        assertThat(metrics.sum("highwater_state_refusals_total")).isZero();
        assertThat(metrics.value("highwater_state_bytes{kind=\"groups\"}"))
                .isBetween(500.0 * PARTITIONS * 1_000, MAX_BYTES / 2.0);
    }

    private int tasksOfAFirstMember(int subtopologies) {
        var join = new StreamsGroupHeartbeatRequestData()
                .setGroupId("application")
                .setMemberId("member")
                .setProcessId("process")
                .setRebalanceTimeoutMs(60_000)
                .setActiveTasks(List.of())
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of())
                .setClientTags(List.of())
                .setTopology(new Topology()
                        .setSubtopologies(IntStream.range(0, subtopologies)
                                .mapToObj(i -> new Subtopology()
                                        .setSubtopologyId("" + i)
                                        .setSourceTopics(List.of("jobs")))
                                .toList()));
        var joined = await().until(
                        () -> RawRequests.ask(
                                        cluster.broker(1),
                                        new StreamsGroupHeartbeatRequest.Builder(join).build(),
                                        StreamsGroupHeartbeatResponse.class)
                                .data(),
                        response -> !isPassing(response.errorCode()));
        assertThat(joined.errorCode()).as(joined.errorMessage()).isZero();
        return joined.activeTasks().stream()
                .mapToInt(tasks -> tasks.partitions().size())
                .sum();
    }

    private ShareGroupHeartbeatResponseData joinShareGroup(int group) {
        var join = new ShareGroupHeartbeatRequestData()
                .setGroupId("workers-" + group)
                .setMemberId("member")
                .setSubscribedTopicNames(List.of("jobs"));
        return await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .until(
                        () -> RawRequests.ask(
                                        cluster.broker(1),
                                        new ShareGroupHeartbeatRequest.Builder(join).build(),
                                        ShareGroupHeartbeatResponse.class)
                                .data(),
                        response -> !isPassing(response.errorCode()));
    }

    private static int sharedPartitions(ShareGroupHeartbeatResponseData response) {
        assertThat(response.errorCode()).as(response.errorMessage()).isZero();
        return response.assignment().topicPartitions().stream()
                .mapToInt(topic -> topic.partitions().size())
                .sum();
    }

    private static boolean isPassing(short code) {
        return Errors.forCode(code).exception() instanceof RetriableException;
    }
}
