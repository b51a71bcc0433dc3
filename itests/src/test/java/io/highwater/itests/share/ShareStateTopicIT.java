package io.highwater.itests.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.share.ShareRequests.Ack;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.PartitionCondition;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The cluster has only one share partition, because the state topic keeps the last snapshot of each. */
@HighwaterCluster(
        config = {
            "share.coordinator.snapshot.update.records.per.snapshot=2",
            "share.coordinator.state.topic.prune.interval.ms=200",
            "share.coordinator.cold.partition.snapshot.interval.ms=200"
        })
@Tag("long")
@Tag("portable")
class ShareStateTopicIT {
    private static final String GROUP = "workers";
    private static final String TOPIC = "jobs";
    private static final String STATE = "__share_group_state";

    @Test
    void itIsCutAndTheRestIsEnoughAfterARestart(HighwaterTestCluster cluster) throws Exception {
        String servers = cluster.bootstrapServers();
        Admin admin = Clients.admin(cluster);
        cluster.createTopic(TOPIC, 1);
        Uuid topicId = admin.describeTopics(List.of(TOPIC))
                .allTopicNames()
                .get()
                .get(TOPIC)
                .topicId();
        admin.alterShareGroupOffsets(GROUP, Map.of(new TopicPartition(TOPIC, 0), 0L))
                .all()
                .get();
        try (RawShareConsumer member = new RawShareConsumer(servers, GROUP, topicId)) {
            for (int i = 0; i < 6; i++) {
                Clients.writeNumbered(servers, TOPIC, i, i + 1, Map.of());
                member.fetch();
                if (i != 2) {
                    member.acknowledge(new Ack(i, i, ShareRequests.ACCEPT));
                }
            }
        }
        long written = cluster.state(STATE, 0).highWatermark();
        // A snapshot, and at most two updates behind it.
        await().until(() -> cluster.state(STATE, 0).replica(1).logStartOffset() >= written - 3);

        cluster.broker(1).restart();
        cluster.await(TOPIC, 0, PartitionCondition.hasLeader());

        try (RawShareConsumer member = new RawShareConsumer(servers, GROUP, topicId)) {
            assertThat(member.fetch()).startsWith("2-2 x").doesNotContain(",");
        }
    }
}
