package io.highwater.benchmark.load;

import io.highwater.benchmark.load.DirectConnection.Frame;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredNode;
import io.highwater.benchmark.nodes.MeasuredTopic;
import io.highwater.benchmark.nodes.Poll;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ProduceRequest;

/** Writes to all partitions of a topic in turn, as fast as their leader allows. Each batch is one large record. */
final class BulkWriter {
    static final int RECORDS_PER_MIB = 16;
    static final double MIB = 1 << 20;

    private static final int CONNECTIONS = 8;
    private static final int PARTITIONS_PER_REQUEST = 16;
    private static final int MAX_SECONDS = 1_200;

    /** The last that names a topic. */
    private static final short VERSION = 12;

    private final MeasuredNode leader;
    private final MeasuredTopic topic;
    private final int recordsPerRequest;
    private final List<Frame> requests = new ArrayList<>();
    private final AtomicLong sentRequests = new AtomicLong();

    /** What one call has written. */
    record Written(double mebibytes, double seconds, Histogram micros) {}

    /** The topic has fewer partitions than a request, or a multiple of that number. */
    BulkWriter(MeasuredNode leader, MeasuredTopic topic) {
        this.leader = leader;
        this.topic = topic;
        recordsPerRequest = Math.min(PARTITIONS_PER_REQUEST, topic.partitionCount());
        for (int first = 0; first < topic.partitionCount(); first += recordsPerRequest) {
            requests.add(
                    request(topic.partitions().subList(first, first + recordsPerRequest), (int) MIB / RECORDS_PER_MIB));
        }
    }

    /** One record with {@code acks=all} for each of these partitions of one topic. */
    static Frame request(List<TopicPartition> partitions, int recordBytes) {
        byte[] value = new byte[recordBytes];
        new Random(0).nextBytes(value);
        var records = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(System.currentTimeMillis(), value));
        var topic = new ProduceRequestData.TopicProduceData()
                .setName(partitions.get(0).topic());
        for (TopicPartition partition : partitions) {
            topic.partitionData()
                    .add(new ProduceRequestData.PartitionProduceData()
                            .setIndex(partition.partition())
                            .setRecords(records));
        }
        var data = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(Poll.MAX_SECONDS * 1000);
        data.topicData().add(topic);
        return Frame.of(new ProduceRequest(data, VERSION));
    }

    Written write(double mebibytes) throws Exception {
        return write(mebibytes, Double.POSITIVE_INFINITY);
    }

    /** Ends at whichever limit comes first. */
    Written write(double mebibytes, double maxSeconds) throws Exception {
        long first = sentRequests.get();
        long end = first + (long) Math.ceil(mebibytes * RECORDS_PER_MIB / recordsPerRequest);
        Histogram micros = Turn.latencies();
        long startNanos = System.nanoTime();
        DirectClients.Step step = (client, connection) -> {
            long number = sentRequests.getAndUpdate(sent -> Math.min(end, sent + 1));
            if (number == end) {
                return false;
            }
            send(connection, requests.get((int) (number % requests.size())), micros);
            return System.nanoTime() - startNanos < maxSeconds * 1e9;
        };
        try (DirectClients clients = new DirectClients(leader, CONNECTIONS, step)) {
            clients.await(MAX_SECONDS);
        }
        double records = (double) (sentRequests.get() - first) * recordsPerRequest;
        return new Written(records / RECORDS_PER_MIB, (System.nanoTime() - startNanos) / 1e9, micros);
    }

    /** Adds the latency to a histogram that threads share. */
    static void send(DirectConnection connection, Frame request, Histogram micros) throws Exception {
        long startNanos = System.nanoTime();
        var unused = connection.ask(request);
        long latencyMicros = (System.nanoTime() - startNanos) / 1000;
        synchronized (micros) {
            micros.recordValue(latencyMicros);
        }
    }

    long sent() {
        return sentRequests.get() * recordsPerRequest;
    }

    /** The offset that all partitions have reached. */
    long endOffset() {
        return sentRequests.get() / requests.size();
    }

    MeasuredTopic topic() {
        return topic;
    }

    void verify() throws Exception {
        MeasuredLoad.expect("records in " + topic.name(), sent(), topic.records());
    }
}
