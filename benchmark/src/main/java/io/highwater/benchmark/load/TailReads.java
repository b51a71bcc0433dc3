package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.Poll;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.consumer.Consumer;

/** Writes to an empty partition at a fixed rate. Latency counts from when a record was due until a consumer has it. */
final class TailReads implements AutoCloseable {
    private final CountingWriter writer;
    private final Consumer<byte[], byte[]> consumer;
    private final PacedWrites writes;
    private final FutureTask<Histogram> task = new FutureTask<>(this::read);
    private final Thread thread = new Thread(task, "tail-reads");
    private volatile long recordsToRead = Long.MAX_VALUE;

    /** Connects both clients with a first record, which is not measured, and starts. */
    TailReads(MeasuredCluster cluster, CountingWriter writer, int perSecond) throws Exception {
        this.writer = writer;
        consumer = cluster.clients().consumer(Map.of("auto.offset.reset", "earliest", "fetch.max.wait.ms", 50));
        consumer.assign(writer.topic().partitions());
        writer.connect();
        MeasuredLoad.expect(
                "first records at the tail",
                1,
                consumer.poll(Duration.ofSeconds(Poll.MAX_SECONDS)).count());
        writes = new PacedWrites(writer, perSecond);
        thread.start();
    }

    /** Waits for all records that were due until now, and returns their latencies. */
    Histogram finish() throws Exception {
        writes.finish();
        recordsToRead = writer.sent() - 1;
        return task.get(Poll.MAX_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        writes.close();
        recordsToRead = 0;
        try {
            thread.join(TimeUnit.SECONDS.toMillis(Poll.MAX_SECONDS)); // only then may the consumer be closed
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Histogram read() {
        Histogram micros = Turn.latencies();
        while (micros.getTotalCount() < recordsToRead) {
            consumer.poll(Duration.ofMillis(20))
                    .forEach(record -> micros.recordValue(writes.microsSinceDue(record.offset() - 1)));
        }
        return micros;
    }
}
