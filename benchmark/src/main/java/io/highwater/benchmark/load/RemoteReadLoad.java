package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.Poll;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * In each turn some segments are read from the store twice, each time from the disk: as plain files, and by a consumer.
 * The turns go round the history, so that a broker's own cache does not help.
 */
public final class RemoteReadLoad implements MeasuredLoad {
    private static final int TURNS_PER_HISTORY = 4;

    private final MeasuredCluster cluster;
    private final RemoteHistory history;
    private final List<Path> files;
    private final Consumer<byte[], byte[]> consumer;
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(1 << 20);
    private final int segmentsPerTurn;
    private int turns;

    public RemoteReadLoad(MeasuredCluster cluster, int segmentsPerTurn) throws Exception {
        this.cluster = cluster;
        this.segmentsPerTurn = segmentsPerTurn;
        history = new RemoteHistory(cluster, TURNS_PER_HISTORY * segmentsPerTurn);
        files = history.files();
        consumer = cluster.clients().consumer(Map.of("auto.offset.reset", "none"));
        consumer.assign(List.of(history.partition()));
    }

    @Override
    public Turn turn() throws Exception {
        int first = (turns++ % TURNS_PER_HISTORY) * segmentsPerTurn;
        List<Path> segments = files.subList(first, first + segmentsPerTurn);
        int records = segmentsPerTurn * RemoteHistory.RECORDS_PER_SEGMENT;
        double bytes = (double) records * RemoteHistory.RECORD_BYTES;

        evict(segments);
        double plainSeconds = secondsToRead(segments);
        evict(segments);
        Stopwatch watch = cluster.stopwatch();
        consume((long) first * RemoteHistory.RECORDS_PER_SEGMENT, records);
        Stopwatch.Cost cost = watch.stop();
        return Turn.warm(cost)
                .quotient("MB/s", bytes / 1e6, cost.seconds())
                .quotient("plain files, MB/s", bytes / 1e6, plainSeconds)
                .quotient("share of plain speed", plainSeconds, cost.seconds())
                .quotient("CPU, s/GB", cost.brokerCpu(), bytes / 1e9);
    }

    @Override
    public void verify() throws Exception {
        history.verify();
    }

    private void evict(List<Path> segments) throws Exception {
        for (Path segment : segments) {
            cluster.node(1).evict(segment);
        }
    }

    private double secondsToRead(List<Path> segments) throws IOException {
        long startNanos = System.nanoTime();
        for (Path segment : segments) {
            try (FileChannel file = FileChannel.open(segment)) {
                while (file.read(buffer) >= 0) {
                    buffer.clear();
                }
            }
        }
        return (System.nanoTime() - startNanos) / 1e9;
    }

    private void consume(long from, int count) throws IOException {
        consumer.seek(history.partition(), from);
        long next = from;
        while (next < from + count) {
            var records = consumer.poll(Duration.ofSeconds(Poll.MAX_SECONDS));
            if (records.isEmpty()) {
                throw new IOException("waited " + Poll.MAX_SECONDS + " s for offset " + next);
            }
            for (ConsumerRecord<byte[], byte[]> record : records) {
                MeasuredLoad.expect("offset read", next++, record.offset());
                if (!history.writer().hasSent(record.value())) {
                    throw new IllegalStateException("read a record that was not sent: " + record);
                }
            }
        }
    }
}
