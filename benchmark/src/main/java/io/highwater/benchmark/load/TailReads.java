package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredTopic;
import io.highwater.benchmark.nodes.Poll;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.consumer.Consumer;

/** Writes to the partitions of a topic at a fixed rate. Latency counts from when a record was due until a consumer has it. */
final class TailReads implements AutoCloseable {
    private final CountingWriter writer;
    private final Consumer<byte[], byte[]> consumer;
    private final PacedWrites writes;
    private final long sentBefore;

    /** By partition, the number of its next record among the measured ones. */
    private final long[] nextNumbers;

    private final FutureTask<Histogram> task = new FutureTask<>(this::read);
    private final Thread thread = new Thread(task, "tail-reads");
    private volatile long recordsToRead = Long.MAX_VALUE;

    /** For an empty partition. Connects both clients with a first record, which is not measured, and starts. */
    TailReads(MeasuredCluster cluster, CountingWriter writer, int perSecond) {
        this(connect(cluster, writer), writer, perSecond);
    }

    /** Starts with a consumer that is at the end of all partitions. */
    TailReads(Consumer<byte[], byte[]> consumer, CountingWriter writer, int perSecond) {
        this.writer = writer;
        this.consumer = consumer;
        sentBefore = writer.sent();
        nextNumbers = new long[writer.topic().partitionCount()];
        Arrays.setAll(nextNumbers, partition -> Math.floorMod(partition - sentBefore, nextNumbers.length));
        writes = new PacedWrites(writer, perSecond);
        thread.start();
    }

    /** The only member of a new group, at the end of all partitions. */
    static Consumer<byte[], byte[]> member(MeasuredCluster cluster, MeasuredTopic topic) throws Exception {
        var consumer = cluster.clients().consumer(Map.of("group.id", topic.name()));
        consumer.subscribe(List.of(topic.name()));
        Poll.until("the group to get its partitions", () -> {
            MeasuredLoad.expect(
                    "records behind the end",
                    0,
                    consumer.poll(Duration.ofMillis(20)).count());
            return !consumer.assignment().isEmpty();
        });
        topic.partitions().forEach(consumer::position);
        return consumer;
    }

    private static Consumer<byte[], byte[]> connect(MeasuredCluster cluster, CountingWriter writer) {
        var consumer = cluster.clients().consumer(Map.of("auto.offset.reset", "earliest", "fetch.max.wait.ms", 50));
        consumer.assign(writer.topic().partitions());
        writer.connect();
        MeasuredLoad.expect(
                "first records at the tail",
                1,
                consumer.poll(Duration.ofSeconds(Poll.MAX_SECONDS)).count());
        return consumer;
    }

    /** Waits for all records that were due until now, and returns their latencies. */
    Histogram finish() throws Exception {
        writes.finish();
        recordsToRead = writer.sent() - sentBefore;
        return task.get(Poll.MAX_SECONDS, TimeUnit.SECONDS);
    }

    /** After {@link #finish}, the latencies until the records were acknowledged. */
    Histogram writeLatencies() throws Exception {
        return writes.finish();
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
            for (var record : consumer.poll(Duration.ofMillis(20))) {
                micros.recordValue(writes.microsSinceDue(nextNumbers[record.partition()]));
                nextNumbers[record.partition()] += nextNumbers.length;
            }
        }
        return micros;
    }
}
