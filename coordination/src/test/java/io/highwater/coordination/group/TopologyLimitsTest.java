package io.highwater.coordination.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.CopartitionGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TopologyLimitsTest {
    @Test
    void largeTopologiesOfRealApplicationsPass() {
        assertThat(flaw(500, 200, i -> reading("in"))).isNull();
        assertThat(flaw(1_000, 100, TopologyLimitsTest::link)).isNull();
    }

    @Test
    void eachLimitIsNamed() {
        var hugeRepartition = new TopicInfo().setName("r").setPartitions(Integer.MAX_VALUE);
        var secondTopic = new CopartitionGroup().setSourceTopics(List.of((short) 1));

        assertThat(flaw(5_001, 1, i -> reading("in" + i))).contains("5001 subtopologies; the limit is 5000");
        assertThat(flaw(501, 200, i -> reading("in"))).contains("100200 tasks; the limit is 100000");
        assertThat(flaw(2, 0, i -> reading().setRepartitionSourceTopics(List.of(hugeRepartition))))
                .contains("4294967294 tasks");
        assertThat(flaw(2_000, 1, i -> reading("a", "b", "c"))).contains("repeats its source topics more than 5000");
        assertThat(flaw(
                        1,
                        1,
                        i -> reading(IntStream.range(0, 3_200)
                                .mapToObj(n -> "in" + n)
                                .toArray(String[]::new))))
                .contains("too many topics");
        assertThat(flaw(4_000, 1, TopologyLimitsTest::link)).contains("more than 20000000 steps");
        assertThat(flaw(1, 1, i -> reading("in").setCopartitionGroups(List.of(secondTopic))))
                .contains("no topic of its subtopology");
        assertThat(TopologyLimits.flaw(
                        new Topology().setSubtopologies(List.of(reading("a"), reading("b"))), topic -> 1))
                .contains("same id");
    }

    private static @Nullable String flaw(int count, int partitions, IntFunction<Subtopology> part) {
        List<Subtopology> parts = IntStream.range(0, count)
                .mapToObj(i -> part.apply(i).setSubtopologyId("s" + i))
                .toList();
        return TopologyLimits.flaw(new Topology().setSubtopologies(parts), topic -> partitions);
    }

    private static Subtopology reading(String... topics) {
        return new Subtopology().setSourceTopics(List.of(topics));
    }

    /** Of a chain of repartition topics. */
    private static Subtopology link(int index) {
        return new Subtopology()
                .setRepartitionSourceTopics(List.of(new TopicInfo().setName("r" + index)))
                .setRepartitionSinkTopics(List.of("r" + (index + 1)));
    }
}
