package io.highwater.benchmark.load;

import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.Poll;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Consumes some remote segments in each turn. The turns go round the history, so that a broker's cache does not help. */
final class HistoryReader {
    private static final int TURNS_PER_HISTORY = 4;

    private final RemoteHistory history;
    private final Consumer<byte[], byte[]> consumer;
    private final int segmentsPerTurn;
    private int nextSegment;

    HistoryReader(MeasuredCluster cluster, int segmentsPerTurn) throws Exception {
        this.segmentsPerTurn = segmentsPerTurn;
        history = new RemoteHistory(cluster, TURNS_PER_HISTORY * segmentsPerTurn);
        consumer = cluster.clients().consumer(Map.of("auto.offset.reset", "none"));
        consumer.assign(List.of(history.partition()));
    }

    RemoteHistory history() {
        return history;
    }

    int segments() {
        return TURNS_PER_HISTORY * segmentsPerTurn;
    }

    /** Given something for each segment, returns that of the next turn. */
    <T> List<T> nextOf(List<T> all) {
        return all.subList(nextSegment, nextSegment + segmentsPerTurn);
    }

    /** Returns the bytes of the records. */
    double consumeNext() throws IOException {
        long next = (long) nextSegment * RemoteHistory.RECORDS_PER_SEGMENT;
        int count = segmentsPerTurn * RemoteHistory.RECORDS_PER_SEGMENT;
        long end = next + count;
        consumer.seek(history.partition(), next);
        while (next < end) {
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
        nextSegment = (nextSegment + segmentsPerTurn) % segments();
        return (double) count * RemoteHistory.RECORD_BYTES;
    }
}
