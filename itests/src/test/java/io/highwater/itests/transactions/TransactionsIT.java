package io.highwater.itests.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Transactions of stock clients over three brokers. */
@HighwaterCluster(
        brokers = 3,
        config = {"transaction.state.log.num.partitions=3", "offsets.topic.num.partitions=3"})
@Tag("long")
@Tag("portable")
@Tag("gate")
class TransactionsIT {
    private final HighwaterTestCluster cluster;
    private String topic = "";

    TransactionsIT(HighwaterTestCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeEach
    void ownTopic(TestInfo test) {
        topic = test.getTestMethod().orElseThrow().getName();
        cluster.createTopic(topic, List.of(List.of(1, 2, 3), List.of(2, 3, 1), List.of(3, 1, 2)), Map.of());
    }

    @Test
    void readersSeeCommittedTransactionsAsAWholeAndAbortedOnesNotAtAll() {
        try (KafkaProducer<String, String> producer = producer("a")) {
            producer.initTransactions();
            transfer(producer, "first");
            producer.commitTransaction();
            transfer(producer, "undone");
            producer.abortTransaction();
            transfer(producer, "second");
            producer.commitTransaction();

            transfer(producer, "open");
            producer.flush();

            assertThat(read(6)).containsExactlyInAnyOrder("first", "first", "first", "second", "second", "second");
            producer.abortTransaction();
        }
    }

    @Test
    void offsetsAreCommittedWithTheRecords() {
        TopicPartition partition = new TopicPartition(topic, 0);
        try (KafkaProducer<String, String> producer = producer("b");
                KafkaConsumer<String, String> consumer = consumer()) {
            producer.initTransactions();
            transfer(producer, "x");
            producer.sendOffsetsToTransaction(Map.of(partition, new OffsetAndMetadata(7)), consumer.groupMetadata());
            producer.commitTransaction();
            transfer(producer, "y");
            producer.sendOffsetsToTransaction(Map.of(partition, new OffsetAndMetadata(9)), consumer.groupMetadata());
            producer.abortTransaction();

            assertThat(consumer.committed(Set.of(partition)).get(partition).offset())
                    .isEqualTo(7);
        }
    }

    @Test
    void aSecondProducerOfTheSameIdFencesTheFirst() {
        try (KafkaProducer<String, String> first = producer("c");
                KafkaProducer<String, String> second = producer("c")) {
            first.initTransactions();
            transfer(first, "lost");
            first.flush();
            second.initTransactions();

            assertThatThrownBy(() -> {
                        var unused = first.send(new ProducerRecord<>(topic, 0, null, "late"));
                        first.commitTransaction();
                    })
                    .isInstanceOf(InvalidProducerEpochException.class);
            assertThatThrownBy(first::abortTransaction).isInstanceOf(ProducerFencedException.class);
            transfer(second, "new");
            second.commitTransaction();

            assertThat(read(3)).containsOnly("new");
        }
    }

    /** The partition cannot get its marker any more, and must not keep the id from its next transaction. */
    @Test
    void aTransactionEndsThoughATopicOfItIsDeletedAndMadeAgain() throws Exception {
        String deleted = topic + "-deleted";
        cluster.createTopic(deleted, 1, 3);
        try (KafkaProducer<String, String> producer = producer("d")) {
            producer.initTransactions();
            transfer(producer, "first");
            var unused = producer.send(new ProducerRecord<>(deleted, 0, null, "gone"));
            producer.flush();
            Clients.admin(cluster).deleteTopics(List.of(deleted)).all().get();
            cluster.createTopic(deleted, 1, 3);

            producer.commitTransaction();
            transfer(producer, "second");
            producer.commitTransaction();

            assertThat(read(6)).containsExactlyInAnyOrder("first", "first", "first", "second", "second", "second");
        }
    }

    /** One record to each partition. */
    private void transfer(KafkaProducer<String, String> producer, String value) {
        producer.beginTransaction();
        for (int partition = 0; partition < 3; partition++) {
            var unused = producer.send(new ProducerRecord<>(topic, partition, null, value));
        }
    }

    private KafkaProducer<String, String> producer(String id) {
        return Clients.producer(cluster.bootstrapServers(), Map.of("transactional.id", topic + "-" + id));
    }

    private KafkaConsumer<String, String> consumer() {
        return Clients.consumer(
                cluster.bootstrapServers(),
                Map.of("group.id", topic, "isolation.level", "read_committed", "fetch.max.wait.ms", "50"));
    }

    private List<String> read(int count) {
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer = consumer()) {
            List<TopicPartition> partitions =
                    List.of(new TopicPartition(topic, 0), new TopicPartition(topic, 1), new TopicPartition(topic, 2));
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            for (int polls = 0; polls < 20 && values.size() < count; polls++) {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> values.add(record.value()));
            }
            consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
        }
        return values;
    }
}
