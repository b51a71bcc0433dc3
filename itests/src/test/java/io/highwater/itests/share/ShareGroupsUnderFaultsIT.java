package io.highwater.itests.share;

import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.ElectionType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A {@link ShareTrial} while leaders and coordinators die. */
@Tag("long")
class ShareGroupsUnderFaultsIT {
    @Test
    void whileBrokersAreKilled() throws Exception {
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder()
                .brokers(3)
                .config("min.insync.replicas", "2")
                .config("offsets.topic.num.partitions", "3")
                .config("share.coordinator.state.topic.num.partitions", "3")
                .start()) {
            Admin admin = Clients.admin(cluster);
            cluster.createTopic(ShareTrial.TOPIC, 3, 3);

            ShareTrial.run(cluster.bootstrapServers(), admin, round -> {
                TestBroker victim = cluster.broker(round % 3 + 1);
                victim.kill();
                cluster.awaitFenced(victim.id(), true);
                victim.start();
                ShareTrial.awaitAllInSync(admin);
                admin.electLeaders(ElectionType.PREFERRED, null).partitions().get();
            });
        }
    }
}
