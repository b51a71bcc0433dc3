package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import java.util.Map;

/** Each turn searches for the highest rate of a {@link LibrdkafkaClient}, on a new topic because it writes up to 2 GB. */
public record HighestRateLoad(MeasuredCluster cluster, int partitions) implements MeasuredLoad {
    private static final String CLIENT_CORES = "client at that rate, cores";
    private static final double CLIENT_SECONDS = 0.5;

    @Override
    public Turn turn() throws Exception {
        var client = new LibrdkafkaClient(
                cluster.clients(), cluster.createTopic(partitions, Map.of()), LibrdkafkaClient.Until.ACKNOWLEDGED);
        Stopwatch watch = cluster.stopwatch();
        int perSecond = client.highestRate();
        Turn turn = Turn.warm(watch.stop())
                .median(LibrdkafkaClient.HIGHEST_RATE, perSecond)
                .quotient(
                        CLIENT_CORES,
                        client.write(Math.max(1, perSecond), CLIENT_SECONDS).clientCpuSeconds(),
                        CLIENT_SECONDS)
                .withoutRatio(CLIENT_CORES);
        client.verify();
        cluster.clear();
        return turn;
    }

    @Override
    public void verify() {
        // Each turn has verified its topic.
    }
}
