package io.highwater.benchmark.load;

import io.highwater.benchmark.nodes.MeasuredTopic;
import io.highwater.benchmark.nodes.OpenClients;
import io.highwater.benchmark.nodes.Poll;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/** One producer writes to 12 partitions with three replicas as fast as replication allows. */
public final class DistantWrites {
    private static final String TOPIC = "distance";
    private static final int PARTITIONS = 12;
    private static final int NODES = 3;

    /** A broker gets 1 MiB in each request. With default batches the requests in flight would be the limit. */
    private static final Map<String, Object> FULL_REQUESTS =
            Map.of("batch.size", 250_000, "linger.ms", 20, "buffer.memory", 24L << 20);

    /** Warm-up and measurement each end here at the latest, because the logs are in memory. */
    private static final long MAX_RECORDS = 400_000;

    private final CountingWriter writer;
    private final AtomicLong acked = new AtomicLong();

    public DistantWrites(OpenClients clients) throws Exception {
        Admin admin = clients.admin();
        Poll.until(
                "all brokers to be unfenced",
                () -> admin.describeCluster().nodes().get().size() == NODES);
        admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) NODES)))
                .all()
                .get();
        MeasuredTopic topic = new MeasuredTopic(admin, TOPIC, PARTITIONS);
        Poll.until("the leaders of " + TOPIC, () -> topic.records() == 0);
        writer = new CountingWriter(topic, List.of(clients.producer(FULL_REQUESTS)), CountingWriter.KIB);
        writer.connect();
    }

    /** What is acknowledged while the producer's buffer is full. Fails if a record or a replica is missing then. */
    public double megabytesPerSecond(double warmUpSeconds, double seconds) throws Exception {
        write(warmUpSeconds);
        double result = write(seconds);
        checkInSync();
        writer.flush();
        writer.verify();
        return result;
    }

    private double write(double seconds) {
        long startNanos = System.nanoTime();
        long ackedBefore = acked.get();
        for (long i = 0; i < MAX_RECORDS && System.nanoTime() - startNanos < seconds * 1e9; i++) {
            writer.send((int) (i % PARTITIONS), acked::incrementAndGet);
        }
        return (acked.get() - ackedBefore) * CountingWriter.KIB * 1e3 / (System.nanoTime() - startNanos);
    }

    private void checkInSync() throws Exception {
        var topics = writer.topic().admin().describeTopics(List.of(TOPIC));
        long inSync = topics.allTopicNames().get().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .mapToLong(partition -> partition.isr().size())
                .sum();
        MeasuredLoad.expect("replicas in sync", (long) PARTITIONS * NODES, inSync);
    }
}
