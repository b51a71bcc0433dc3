package io.highwater.itests.backup;

import io.highwater.itests.rig.Clients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.awaitility.Awaitility;

/** A client that commits orders in transactions, and overwrites a price in a compacted topic. */
final class Shop implements AutoCloseable {
    static final String ORDERS = "orders";
    static final String PRICES = "prices";

    /** For its brokers. */
    static final Map<String, String> SETTINGS = Map.of(
            "log.cleaner.backoff.ms", "20",
            "log.cleaner.dedupe.buffer.size", "4194304",
            "offsets.topic.num.partitions", "1",
            "transaction.state.log.num.partitions", "1");

    private final String servers;
    private final int partitions;
    private final KafkaProducer<String, String> producer;
    private final List<String> orders = new ArrayList<>();

    /** Its topics have a replica on each broker, and each broker leads a partition of the orders. */
    Shop(Admin admin, String servers, int brokers) throws ExecutionException, InterruptedException {
        this.servers = servers;
        this.partitions = brokers;
        admin.createTopics(List.of(
                        new NewTopic(ORDERS, partitions, (short) brokers),
                        new NewTopic(PRICES, 1, (short) brokers)
                                .configs(Map.of(
                                        "cleanup.policy", "compact",
                                        "segment.ms", "20",
                                        "min.cleanable.dirty.ratio", "0"))))
                .all()
                .get();
        producer = Clients.producer(
                servers,
                Map.of(
                        "transactional.id", "shop",
                        "linger.ms", "0",
                        "retry.backoff.ms", "10",
                        "retry.backoff.max.ms", "100",
                        "reconnect.backoff.max.ms", "100"));
        producer.initTransactions();
    }

    /** All that it has committed. */
    List<String> orders() {
        return List.copyOf(orders);
    }

    /** Commits a record in each partition. */
    void order() {
        producer.beginTransaction();
        for (int partition = 0; partition < partitions; partition++) {
            String order = "order-" + orders.size();
            var unused = producer.send(new ProducerRecord<>(ORDERS, partition, order, order));
            orders.add(order);
        }
        producer.commitTransaction();
    }

    /** Returns when a new transaction is committed, and compaction has removed all earlier prices. */
    void awaitCommitAndCompaction() throws ExecutionException, InterruptedException {
        order();
        long offset = setPrice();
        Awaitility.await("compaction").pollInSameThread().until(() -> {
            setPrice();
            return Clients.readAll(servers, PRICES).get(0).offset() > offset;
        });
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
    }

    private long setPrice() throws ExecutionException, InterruptedException {
        producer.beginTransaction();
        long offset =
                producer.send(new ProducerRecord<>(PRICES, "tea", "1")).get().offset();
        producer.commitTransaction();
        return offset;
    }
}
