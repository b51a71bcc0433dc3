package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.Poll;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.consumer.Consumer;

/** One producer writes large batches to 12 partitions as fast as it can, and one consumer reads along. */
public final class PipelineLoad implements MeasuredLoad {
    /** Over all replicas. A topic that has more is replaced before the next turn. */
    private static final long MAX_BYTES = 700_000_000;

    private final MeasuredCluster cluster;
    private Clients clients;

    private record Clients(CountingWriter writer, Consumer<byte[], byte[]> consumer) {}

    public PipelineLoad(MeasuredCluster cluster) throws Exception {
        this.cluster = cluster;
        clients = open(cluster);
    }

    @Override
    public Turn turn() throws Exception {
        if (clients.writer.sent() * CountingWriter.KIB * cluster.size() > MAX_BYTES) {
            verify();
            cluster.clear();
            clients = open(cluster);
        }
        Stopwatch watch = cluster.stopwatch();
        FutureTask<Long> writing = new FutureTask<>(() -> write(watch));
        new Thread(writing, "pipeline-writes").start();
        long read = 0;
        while ((!writing.isDone() || read < writing.get()) && watch.seconds() < Poll.MAX_SECONDS) {
            read += clients.consumer.poll(Duration.ofMillis(5)).count();
        }
        Stopwatch.Cost cost = watch.stop();
        MeasuredLoad.expect("records read", writing.get(), read);
        double bytes = (double) read * CountingWriter.KIB;
        return Turn.warm(cost)
                .quotient("MB/s", bytes / 1e6, cost.seconds())
                .quotient("CPU, s/GB", cost.brokerCpu(), bytes / 1e9);
    }

    @Override
    public void verify() throws Exception {
        clients.writer.verify();
    }

    private long write(Stopwatch watch) {
        long before = clients.writer.sent();
        while (watch.seconds() < Turn.SECONDS) {
            clients.writer.send();
        }
        clients.writer.flush();
        return clients.writer.sent() - before;
    }

    private static Clients open(MeasuredCluster cluster) throws Exception {
        var producer = cluster.clients().producer(Map.of("batch.size", 64 << 10, "linger.ms", 5));
        var writer = new CountingWriter(cluster.createTopic(12, Map.of()), List.of(producer), CountingWriter.KIB);
        writer.connect();
        Consumer<byte[], byte[]> consumer = cluster.clients().consumer(Map.of());
        consumer.assign(writer.topic().partitions());
        writer.topic().partitions().forEach(partition -> consumer.seek(partition, 1));
        return new Clients(writer, consumer);
    }
}
