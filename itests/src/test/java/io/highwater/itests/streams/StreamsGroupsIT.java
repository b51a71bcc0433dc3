package io.highwater.itests.streams;

import static io.highwater.itests.rig.MixedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.RawRequests;
import io.highwater.itests.rig.ToolRuns;
import io.highwater.testkit.HighwaterTestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Streams groups (KIP-1071) with Kafka's tool, and on the wire. */
@Tag("long")
@Tag("gate")
class StreamsGroupsIT {
    private static final String TOOL = "org.apache.kafka.tools.streams.StreamsGroupCommand";
    private static final String GROUP = CountingGroup.NAME;

    @TempDir
    private Path directory;

    @Test
    void kafkasToolDescribesResetsAndDeletesAGroup() throws Exception {
        HighwaterTestCluster.Builder builder = HighwaterTestCluster.builder();
        CountingGroup.SETTINGS.forEach(builder::config);
        try (HighwaterTestCluster cluster = builder.start()) {
            String servers = cluster.bootstrapServers();
            Admin admin = Clients.admin(cluster);
            cluster.createTopic("in", 1);
            cluster.createTopic("out", 1);
            CountingGroup group = new CountingGroup(servers, admin, directory.resolve("state"));
            try (group) {
                group.writeAndAwaitCounts();
                describesARunningGroup(
                        servers, group.stable().members().iterator().next().memberId());
            }
            eventually().until(() -> group.described().groupState() == GroupState.EMPTY);

            resetsAndDeletes(servers);

            cluster.awaitSameMetadata();
            assertThat(get(admin.listTopics().names())).containsExactlyInAnyOrder("in", "out");
            assertThat(get(admin.listGroups().all())).isEmpty();
        }
    }

    /** Without the Streams client, which gives up on a missing source after two heartbeats. */
    @Test
    void tasksFollowASourceThatComesLateAndGrows() throws Exception {
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder().start()) {
            Admin admin = Clients.admin(cluster);
            get(admin.listConsumerGroupOffsets(GROUP).all()); // creates the offsets topic
            eventually()
                    .untilAsserted(() ->
                            assertThat(join(cluster).status()).asString().contains("Source topics in are missing"));

            cluster.createTopic("in", 1);
            awaitTasks(cluster, List.of(0));
            get(admin.createPartitions(Map.of("in", NewPartitions.increaseTo(2)))
                    .all());
            awaitTasks(cluster, List.of(0, 1));
        }
    }

    private static void awaitTasks(HighwaterTestCluster cluster, List<Integer> partitions) {
        eventually()
                .untilAsserted(() -> assertThat(join(cluster).activeTasks())
                        .singleElement()
                        .satisfies(tasks ->
                                assertThat(tasks.partitions()).containsExactlyInAnyOrderElementsOf(partitions)));
    }

    private static StreamsGroupHeartbeatResponseData join(HighwaterTestCluster cluster) {
        var part = new StreamsGroupHeartbeatRequestData.Subtopology()
                .setSubtopologyId("0")
                .setSourceTopics(List.of("in"));
        var heartbeat = new StreamsGroupHeartbeatRequestData()
                .setGroupId(GROUP)
                .setMemberId("member")
                .setProcessId("process")
                .setRebalanceTimeoutMs(60_000)
                .setActiveTasks(List.of())
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of())
                .setTopology(new StreamsGroupHeartbeatRequestData.Topology().setSubtopologies(List.of(part)));
        return RawRequests.ask(
                        cluster.broker(1),
                        new StreamsGroupHeartbeatRequest.Builder(heartbeat).build(),
                        StreamsGroupHeartbeatResponse.class)
                .data();
    }

    private static void describesARunningGroup(String servers, String member) {
        List<String> printed = run(
                servers,
                "--list --state Stable",
                "--describe --group counter --state --verbose",
                "--describe --group counter --members --verbose",
                "--describe --all-groups --offsets --verbose");

        assertThat(printed.get(0)).contains("counter Stable");
        assertThat(printed.get(1)).contains("counter", "Stable");
        assertThat(printed.get(2)).contains(member, "ACTIVE:");
        assertThat(printed.get(3)).contains("counter in 0 10 ", "counter counter-counts-repartition 0 ");
    }

    private void resetsAndDeletes(String servers) throws Exception {
        Path plan = Files.writeString(directory.resolve("plan.csv"), "in,0,6\n");
        String reset = "--reset-offsets --group counter --input-topic in ";
        List<String> printed = run(
                servers,
                reset + "--dry-run --to-earliest",
                reset + "--dry-run --to-latest",
                reset + "--dry-run --to-datetime 2020-01-01T00:00:00.000",
                reset + "--dry-run --by-duration PT1H",
                reset + "--dry-run --to-offset 4 --export",
                "--reset-offsets --group counter --dry-run --from-file " + plan,
                reset + "--execute --shift-by -3 --delete-internal-topic counter-counts-repartition",
                reset + "--dry-run --to-current",
                "--delete-offsets --group counter --input-topic in",
                "--delete --group counter --delete-all-internal-topics");

        assertThat(printed.subList(0, 9))
                .zipSatisfy(
                        List.of(
                                "in 0 0",
                                "in 0 10",
                                "in 0 0",
                                "in 0 0",
                                "in,0,4",
                                "in 0 6",
                                "in 0 7",
                                "in 0 7",
                                "Successful"),
                        (text, expected) -> assertThat(text).contains(expected));
        // The tool also reports that the repartition topic is gone already.
        assertThat(printed.get(9)).contains("Deletion of requested streams groups ('counter') was successful");
    }

    /** With one space between words. */
    private static List<String> run(String servers, String... commands) {
        return ToolRuns.of(TOOL, servers, commands).stream()
                .map(text -> text.replaceAll("\\s+", " "))
                .toList();
    }

    private static <T> T get(KafkaFuture<T> future) throws Exception {
        return future.get(1, TimeUnit.MINUTES);
    }
}
