package io.highwater.broker.observe.lint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.highwater.broker.api.TestCluster;
import io.highwater.broker.config.TopicSettings;
import io.highwater.broker.inspection.TopicAcks;
import io.highwater.controlplane.ImageBuilder;
import io.highwater.controlplane.TopicView;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;

class DurabilityLintTest {
    private static final long NOW_MS = 1_000_000_000;
    private static final TopicSettings DEFAULTS = new TopicSettings(
            Map.<String, Object>of("min.insync.replicas", 1, "unclean.leader.election.enable", false)::get);

    private final ImageBuilder image = new ImageBuilder();

    @Test
    void eachRuleFindsItsTopic() {
        brokers(3);
        topic("one", Map.of(), 1);
        topic("loose", Map.of(), 1, 2, 3);
        topic("tight", Map.of("min.insync.replicas", "3"), 1, 2, 3);
        topic("unclean", Map.of("min.insync.replicas", "2", "unclean.leader.election.enable", "true"), 1, 2, 3);
        topic("__consumer_offsets", Map.of("min.insync.replicas", "1"), 1, 2);
        topic("good", Map.of("min.insync.replicas", "2"), 1, 2, 3);

        assertThat(findings(Map.of()))
                .extracting(LintFinding::topic, LintFinding::rule)
                .containsExactly(
                        tuple("__consumer_offsets", "internal-replication"),
                        tuple("__consumer_offsets", "min-isr-one"),
                        tuple("loose", "min-isr-one"),
                        tuple("one", "one-copy"),
                        tuple("tight", "min-isr-all"),
                        tuple("unclean", "unclean-election"));
    }

    @Test
    void producersThatDoNotWaitAreFoundForAnHour() {
        brokers(3);
        topic("good", Map.of("min.insync.replicas", "2"), 1, 2, 3);

        assertThat(findings(Map.of("good", new TopicAcks("good", NOW_MS - 1, NOW_MS - TopicAcks.REMEMBERED_MS, 0))))
                .extracting(LintFinding::rule)
                .containsExactly("acks-none");
    }

    @Test
    void aSingleBrokerIsOneFindingAndNotOneForEachTopic() {
        brokers(1);
        topic("a", Map.of(), 1);
        topic("b", Map.of(), 1);

        assertThat(findings(Map.of())).extracting(LintFinding::rule).containsExactly("one-broker");
    }

    @Test
    void eachPartitionIsLookedAt() {
        brokers(3);
        Uuid id = new Uuid(7, 7);
        List<List<Integer>> replicas = List.of(List.of(1, 2, 3), List.of(1), List.of(1, 2), List.of(3));
        image.topic(new TopicView(
                "t",
                id,
                IntStream.range(0, 4)
                        .mapToObj(i -> TestCluster.partition(
                                "t", id, i, replicas.get(i).get(0), replicas.get(i)))
                        .toList()));
        image.config(new ConfigResource(ConfigResource.Type.TOPIC, "t"), Map.of("min.insync.replicas", "2"));

        assertThat(findings(Map.of()))
                .extracting(finding -> finding.text().replaceFirst(":.*", ""))
                .containsExactly(
                        "topic t has one copy in 2 of its 4 partitions",
                        "topic t has min.insync.replicas=2 and 2 copies in 1 of its 4 partitions");
    }

    private void brokers(int count) {
        for (int id = 1; id <= count; id++) {
            image.broker(TestCluster.broker(id, false, "PLAINTEXT"));
        }
    }

    private void topic(String name, Map<String, String> config, Integer... replicas) {
        image.topic(TestCluster.topic(name, 2, replicas));
        image.config(new ConfigResource(ConfigResource.Type.TOPIC, name), config);
    }

    private List<LintFinding> findings(Map<String, TopicAcks> acks) {
        return new DurabilityLint(image.build(), DEFAULTS, acks, NOW_MS).findings();
    }
}
