package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import java.util.List;

/**
 * Each turn searches for the highest rate of a {@link LibrdkafkaClient}, on a new topic.
 *
 * @param length the factor for times
 */
public record HighestRateLoad(MeasuredCluster cluster, int partitions, double length) implements MeasuredLoad {
    private static final String CLIENT_CORES = "client at that rate, cores";
    private static final double CLIENT_SECONDS = 1;

    /** A confirmation during which the JIT compilers were busy counts as warm-up, except the last. */
    private static final int MAX_CONFIRMATIONS = 3;

    @Override
    public Turn turn() throws Exception {
        var client = new LibrdkafkaClient(
                cluster.clients(),
                cluster.createTopic(partitions, LibrdkafkaClient.shortLog(partitions)),
                LibrdkafkaClient.Until.ACKNOWLEDGED);
        int perSecond = client.estimateRate();
        int confirmations = 0;
        Turn turn;
        do {
            Stopwatch watch = cluster.stopwatch();
            perSecond = client.confirmRate(perSecond, length);
            turn = Turn.warm(watch.stop());
            confirmations++;
        } while (length >= 1 && confirmations < MAX_CONFIRMATIONS && !Turn.areWarm(List.of(turn)));
        double clientCpu = client.write(Math.max(1, perSecond), CLIENT_SECONDS).clientCpuSeconds();
        client.verify();
        cluster.clear();
        return turn.median(LibrdkafkaClient.HIGHEST_RATE, perSecond)
                .coarse(LibrdkafkaClient.HIGHEST_RATE)
                .quotient(CLIENT_CORES, clientCpu, CLIENT_SECONDS)
                .withoutRatio(CLIENT_CORES);
    }

    @Override
    public void verify() {
        // Each turn has verified its topic.
    }
}
