package io.highwater.console.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.inspection.NodeFacts;
import io.highwater.broker.inspection.NodeHealth;
import io.highwater.console.TestImages;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ImageBuilder;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class UsageMeterTest {
    private static final ClusterImage IMAGE =
            new ImageBuilder().topic(TestImages.topic("t", 2, 1, 2)).build();

    private final UsageMeter meter = new UsageMeter();

    @Test
    void ratesAndSizesAreSumsOverBrokers() {
        assertThat(rates(0, 100, 500)).isNull();

        assertThat(meter.report(Map.of(1, facts(140), 2, facts(520)), IMAGE, 2_000)
                        .topics())
                .containsExactly(new UsageReport.TopicUsage("t", 14L, 6, 20, new UsageReport.Rates(30, 300, 600), 0));
    }

    @Test
    void aTopicWhoseLeadersAreSilentHasNoSize() {
        assertThat(meter.report(Map.of(2, facts(5)), IMAGE, 0).topics())
                .containsExactly(new UsageReport.TopicUsage("t", -1, -1, 10, null, 2));
    }

    @Test
    void thereIsNoRateAfterARestartOrALongPause() {
        var unused = rates(0, 100, 500);

        assertThat(rates(2_000, 140, 3)).isNull();
        assertThat(rates(4_000, 140, 3)).isEqualTo(new UsageReport.Rates(0, 0, 0));
        assertThat(rates(100_000, 150, 9)).isNull();
    }

    private UsageReport.@Nullable Rates rates(long nowMs, long first, long second) {
        return meter.report(Map.of(1, facts(first), 2, facts(second)), IMAGE, nowMs)
                .topics()
                .get(0)
                .rates();
    }

    @Test
    void aBrokersTroubleIsShown() {
        var full = new NodeHealth("DISK_FULL", false, true, List.of(), List.of(), List.of());
        var apart = new NodeHealth("WELL", false, true, List.of(1), List.of(1), List.of());

        assertThat(meter.report(Map.of(1, facts(0), 2, facts(0, full), 3, facts(0, apart)), IMAGE, 0)
                        .brokers())
                .extracting(UsageReport.BrokerSpace::trouble)
                .containsExactlyInAnyOrder(null, "a disk is full", "it cannot fetch from broker 1");
    }

    private static NodeFacts facts(long records) {
        return facts(records, new NodeHealth("WELL", false, true, List.of(), List.of(), List.of()));
    }

    private static NodeFacts facts(long records, NodeHealth health) {
        var topic = new NodeFacts.TopicUsage("t", 10, 3, 7L, records, 10 * records, 20 * records);
        return new NodeFacts(
                List.of(),
                0,
                List.of(),
                List.of(topic),
                false,
                List.of(),
                health,
                new NodeFacts.RefusedClients(List.of(), List.of()),
                List.of());
    }
}
