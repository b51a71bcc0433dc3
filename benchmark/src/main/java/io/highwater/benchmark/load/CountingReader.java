package io.highwater.benchmark.load;

import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.Poll;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Reads the committed records of a writer's topic, and compares them with what was sent. */
final class CountingReader {
    private final CountingWriter writer;
    private final Consumer<byte[], byte[]> consumer;

    CountingReader(MeasuredCluster cluster, CountingWriter writer, String isolationLevel) {
        this.writer = writer;
        // The last fetch of a pass finds nothing. It must not hold up the next pass.
        consumer = cluster.clients().consumer(Map.of("fetch.max.wait.ms", 1, "isolation.level", isolationLevel));
        consumer.assign(writer.topic().partitions());
    }

    void readAll() {
        writer.topic().partitions().forEach(partition -> consumer.seek(partition, 0));
        long read = 0;
        while (read < writer.sent()) {
            var records = consumer.poll(Duration.ofSeconds(Poll.MAX_SECONDS));
            if (records.isEmpty() && records.nextOffsets().isEmpty()) {
                break;
            }
            for (ConsumerRecord<byte[], byte[]> record : records) {
                if (!writer.hasSent(record.value())) {
                    throw new IllegalStateException("read a record that was not sent: " + record);
                }
                read++;
            }
        }
        MeasuredLoad.expect("records read from " + writer.topic().name(), writer.sent(), read);
    }
}
