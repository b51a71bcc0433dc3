package io.highwater.broker.metrics.mbeans;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.yammer.metrics.core.MetricsRegistry;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.broker.metrics.Dialects;
import io.highwater.broker.metrics.FetcherMetrics;
import io.highwater.broker.metrics.Metrics;
import io.highwater.controlplane.NodeIdentity;
import io.highwater.controlplane.monitoring.KafkaRegistries;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MBeanViewTest {
    private static final MBeanServer JMX = ManagementFactory.getPlatformMBeanServer();
    private static final String MANAGER = "kafka.server:type=ReplicaManager,name=";
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_BEANS = 400;

    private final Metrics metrics = new Metrics(1, Dialects.of(List.of("c")));
    private final MBeanNames names = new MBeanNames(id -> Optional.of(new Node(id, "host-" + id, 9092)));
    private final KafkaRegistries registries = new KafkaRegistries(
            new org.apache.kafka.common.metrics.Metrics(),
            new MetricsRegistry(),
            new NodeIdentity("cluster", 1, List.of(), List.of(), false));
    private final MBeanView view = new MBeanView(metrics, registries, names, MAX_BEANS);

    @AfterEach
    void removeBeans() {
        view.clear();
    }

    @Test
    void everyNameOfTheTableHasASeries() throws IOException {
        String documented = Files.readString(Path.of("../docs/reference/metrics.md"));

        assertThat(names.families())
                .isNotEmpty()
                .allMatch(family ->
                        documented.contains("| `" + family + "` |") || documented.contains("\n" + family + "\n"));
    }

    @Test
    void theBeansAreThereAsSoonAsTheirRefresherIs() throws JMException {
        ObjectName count = new ObjectName(MANAGER + "PartitionCount");

        MBeanRefresher refresher = new MBeanRefresher(view);
        boolean wasShown = JMX.isRegistered(count);
        refresher.close();

        assertThat(wasShown).isTrue();
    }

    @Test
    void beansComeAndGoWithTheirPartition() throws JMException {
        String end = "kafka.log:type=Log,name=LogEndOffset,topic=my.orders,partition=1";
        host(2);
        assertThat(read(end, "Value")).isEqualTo(7L);
        assertThat(read(MANAGER + "PartitionCount", "Value")).isEqualTo(2);

        host(1);

        assertThat(JMX.isRegistered(new ObjectName(end))).isFalse();
        assertThat(read(MANAGER + "PartitionCount", "Value")).isEqualTo(1);
    }

    @Test
    void atTheLimitTheBrokersOwnBeansAreStillThere() throws JMException {
        host(1_000);

        assertThat(view.size()).isLessThanOrEqualTo(MAX_BEANS);
        assertThat(read("kafka.network:type=RequestMetrics,name=TotalTimeMs,request=Produce", "Count"))
                .isEqualTo(0L);
    }

    @Test
    void aCounterIsAMeterWithRates() throws JMException {
        view.refresh(0);
        IntStream.range(0, 30).forEach(each -> metrics.replicas().shrunk());
        view.refresh(10 * SECOND);

        assertThat(read(MANAGER + "IsrShrinksPerSec", "Count")).isEqualTo(30L);
        assertThat((double) read(MANAGER + "IsrShrinksPerSec", "OneMinuteRate")).isCloseTo(3, within(1e-9));
    }

    @Test
    void aSummaryIsAHistogram() throws JMException {
        String bytes = "kafka.network:type=RequestMetrics,name=RequestBytes,request=Produce";
        IntStream.of(1_000, 1_000, 4_000)
                .forEach(
                        size -> metrics.network().received(ApiKeys.PRODUCE, (short) 9, new ProduceRequestData(), size));

        view.refresh(0);

        var expected = Map.of(
                "Count",
                3,
                "Min",
                1_000,
                "50thPercentile",
                1_000,
                "Mean",
                2_000,
                "99thPercentile",
                4_000,
                "Max",
                4_000,
                "StdDev",
                1_732);
        for (var each : expected.entrySet()) {
            assertThat(((Number) read(bytes, each.getKey())).intValue())
                    .as(each.getKey())
                    .isCloseTo(each.getValue(), withinPercentage(7));
        }
    }

    @Test
    void aFetcherHasTheAddressOfItsLeader() throws JMException {
        metrics.add(new FetcherMetrics(() -> List.of(new FetcherMetrics.Fetcher(2, 0, 5, 100))));

        view.refresh(0);

        String tags = "clientId=ReplicaFetcherThread-0-2,brokerHost=host-2,brokerPort=9092";
        assertThat(read("kafka.server:type=FetcherStats,name=BytesPerSec," + tags, "Count"))
                .isEqualTo(100L);
    }

    private void host(int partitions) {
        ReplicaState.LogSize size = new ReplicaState.LogSize(0, 0, 1, 0);
        List<ReplicaState> states = IntStream.range(0, partitions)
                .mapToObj(index -> new ReplicaState("my.orders", index, 2, 0, 0, 7, 7, 7, 0, size, null))
                .toList();
        metrics.replicas().watch(() -> states, () -> 0);
        view.refresh(0);
    }

    private static Object read(String name, String attribute) throws JMException {
        return JMX.getAttribute(new ObjectName(name), attribute);
    }
}
