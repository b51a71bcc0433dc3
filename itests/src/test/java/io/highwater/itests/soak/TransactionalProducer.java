package io.highwater.itests.soak;

import io.highwater.itests.rig.Clients;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** A stock client's producer. Each call waits for the brokers, and throws a {@link KafkaException} if they refuse. */
interface TransactionalProducer extends AutoCloseable {
    void begin();

    void send(int partition, String value);

    /** For a group with the name of the transactional id. */
    void sendOffset();

    void commit();

    @Override
    void close();

    /** Kafka's Java client, which has the newer transaction protocol. */
    final class Java implements TransactionalProducer {
        private final KafkaProducer<String, String> producer;
        private final String id;
        private final String topic;

        Java(String servers, String id, String topic) {
            Map<String, String> settings = CutWorkload.clientSettings("transactional.id", id);
            settings.put("transaction.timeout.ms", "600000");
            settings.put("max.block.ms", Long.toString(Conditions.TIMEOUT.toMillis()));
            this.id = id;
            this.topic = topic;
            this.producer = Clients.producer(servers, settings);
            producer.initTransactions();
        }

        @Override
        public void begin() {
            producer.beginTransaction();
        }

        @Override
        public void send(int partition, String value) {
            var unused = producer.send(new ProducerRecord<>(topic, partition, "", value)); // a refusal fails the commit
            producer.flush();
        }

        @Override
        @SuppressWarnings("removal") // a group without members has no metadata to ask for
        public void sendOffset() {
            producer.sendOffsetsToTransaction(
                    Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(0)), new ConsumerGroupMetadata(id));
        }

        @Override
        public void commit() {
            producer.commitTransaction();
        }

        @Override
        public void close() {
            producer.close(Duration.ZERO);
        }
    }

    /** Python's confluent-kafka, which has the older protocol. */
    final class Librdkafka implements TransactionalProducer {
        private final Process python;

        Librdkafka(String servers, String id, String topic) {
            try {
                python = new ProcessBuilder(
                                "python3",
                                "src/test/resources/soak/transactional_producer.py",
                                servers,
                                id,
                                topic,
                                Long.toString(Conditions.TIMEOUT.toSeconds()))
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            call("init");
        }

        static boolean isInstalled() throws InterruptedException {
            try {
                return new ProcessBuilder("python3", "-c", "import confluent_kafka")
                                .start()
                                .waitFor()
                        == 0;
            } catch (IOException noPython) {
                return false;
            }
        }

        @Override
        public void begin() {
            call("begin");
        }

        @Override
        public void send(int partition, String value) {
            call("send " + partition + " " + value);
        }

        @Override
        public void sendOffset() {
            call("offset");
        }

        @Override
        public void commit() {
            call("commit");
        }

        @Override
        public void close() {
            python.destroyForcibly();
        }

        private void call(String command) {
            try {
                python.outputWriter().append(command).append('\n').flush();
                String answer = python.inputReader().readLine();
                if (!"ok".equals(answer)) {
                    throw new KafkaException(command + ": " + answer);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
