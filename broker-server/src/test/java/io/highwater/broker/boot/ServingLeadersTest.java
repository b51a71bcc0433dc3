package io.highwater.broker.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.replicas.TestNode;
import io.highwater.controlplane.TopicView;
import java.nio.file.Path;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServingLeadersTest {
    @Test
    void aTopicServesOnlyFromItsOpeningUntilAFailure(@TempDir Path root) throws Exception {
        try (TestNode node = new TestNode(root.resolve("a"), root.resolve("b"))) {
            ServingLeaders leaders = new ServingLeaders(TestNode.ID, () -> node.partitions);
            node.listener = leaders;
            Runnable apply = node.stopApplying();
            TopicView topic = node.create("orders", 2);
            boolean servesUnopened = leaders.areAllServing(topic);
            apply.run();
            assertThat(servesUnopened).isFalse();
            assertThat(leaders.areAllServing(topic)).isTrue();

            node.failDisk(new TopicPartition("orders", 1));
            node.awaitWork();

            assertThat(leaders.areAllServing(topic)).isFalse();
        }
    }
}
