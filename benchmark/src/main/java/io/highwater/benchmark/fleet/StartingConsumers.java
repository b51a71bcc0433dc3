package io.highwater.benchmark.fleet;

import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredTopic;
import io.highwater.benchmark.nodes.Poll;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.WakeupException;

/** Kafka's consumers, which form new groups. Each gets a partition, and is done with its first record. */
public final class StartingConsumers implements Fleet {
    private static final int GROUP_SIZE = 50;
    private static final Duration MAX_WAIT = Duration.ofSeconds(Poll.MAX_SECONDS);

    private final MeasuredCluster cluster;
    private final int count;
    private final MeasuredTopic topic;
    private int rounds;

    public StartingConsumers(MeasuredCluster cluster, int count) throws Exception {
        this.cluster = cluster;
        this.count = count;
        topic = cluster.createTopic(GROUP_SIZE, Map.of());
        try (var producer = cluster.clients().producer(Map.of())) {
            for (int partition = 0; partition < GROUP_SIZE; partition++) {
                producer.send(new ProducerRecord<>(topic.name(), partition, null, new byte[1024]))
                        .get();
            }
        }
        cluster.clients().admin().listConsumerGroupOffsets("any").all().get(); // creates the topic of offsets
    }

    @Override
    public Round prepare(FaultCounts faults) {
        rounds++;
        List<Consumer<byte[], byte[]>> consumers = new ArrayList<>();
        for (int index = 0; index < count; index++) {
            String group = "starting-" + rounds + "-" + index / GROUP_SIZE;
            // Without commits, a consumer that joins late still finds a record.
            consumers.add(cluster.clients()
                    .consumer(Map.of("group.id", group, "auto.offset.reset", "earliest", "enable.auto.commit", false)));
        }
        AtomicInteger waiting = new AtomicInteger(count);
        Runnable onDone = () -> {
            if (waiting.decrementAndGet() == 0) {
                consumers.forEach(Consumer::wakeup);
            }
        };
        return new Round() {
            @Override
            public void run() throws InterruptedException {
                ClientThreads.run(consumers, faults, consumer -> consume(consumer, onDone));
            }

            @Override
            public void finish() throws InterruptedException {
                consumers.forEach(consumer -> ClientMetrics.addTo(faults, consumer.metrics()));
                ClientThreads.run(consumers, faults, Consumer::close);
                cluster.clients().closeAll();
            }
        };
    }

    private void consume(Consumer<byte[], byte[]> consumer, Runnable onDone) throws TimeoutException {
        try {
            consumer.subscribe(List.of(topic.name()));
            if (consumer.poll(MAX_WAIT).isEmpty()) {
                throw new TimeoutException("no record in " + Poll.MAX_SECONDS + " s");
            }
        } finally {
            onDone.run();
        }
        try {
            while (true) {
                consumer.poll(MAX_WAIT); // its group may rebalance for a member that is late
            }
        } catch (WakeupException allAreDone) {
            // The round is over.
        }
    }
}
