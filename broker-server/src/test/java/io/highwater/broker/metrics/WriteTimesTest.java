package io.highwater.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class WriteTimesTest {
    @Test
    void eachReadingHasOnlyTheRequestsSinceTheLastOne() {
        NetworkMetrics network = new NetworkMetrics();
        WriteTimes times = new WriteTimes(network);
        assertThat(times.take()).isNull();
        network.received(ApiKeys.PRODUCE, (short) 9, new ProduceRequestData(), 1);
        Histogram total = network.totalTimes(ApiKeys.PRODUCE);

        IntStream.range(0, 100).forEach(i -> total.record(i < 98 ? 2_000_000 : 100_000_000));
        WriteTimes.Quantiles first = times.take();
        total.record(2_000_000);

        assertThat(first.medianMs()).isBetween(1.8f, 2.2f);
        assertThat(first.p99Ms()).isBetween(90f, 110f);
        assertThat(times.take().p99Ms()).isEqualTo(first.medianMs());
        assertThat(times.take()).isNull();
    }
}
