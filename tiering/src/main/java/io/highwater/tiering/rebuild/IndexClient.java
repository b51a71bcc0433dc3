package io.highwater.tiering.rebuild;

import io.highwater.scheduling.Clock;
import io.highwater.tiering.metadata.Catalog;
import io.highwater.tiering.metadata.MetadataTopic;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.server.log.remote.metadata.storage.serialization.RemoteLogMetadataSerde;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and writes the metadata topic with Kafka's clients. One thread. */
final class IndexClient implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(IndexClient.class);
    private static final Duration POLL = Duration.ofMillis(200);

    /** A read fails after this time without a record. */
    private static final Duration MAX_STALL = Duration.ofMinutes(1);

    private final RemoteLogMetadataSerde serde = new RemoteLogMetadataSerde();
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final KafkaProducer<byte[], byte[]> producer;

    IndexClient(Map<String, Object> client) {
        Map<String, Object> reading = new HashMap<>(client);
        reading.remove("group.id");
        reading.putAll(
                Map.of("auto.offset.reset", "earliest", "allow.auto.create.topics", false, "fetch.max.wait.ms", 10));
        consumer = new KafkaConsumer<>(reading, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        // A full broker refuses new idempotent producers, and a repeated record does no harm.
        Map<String, Object> writing = new HashMap<>(client);
        writing.putAll(Map.of("acks", "all", "enable.idempotence", false, "max.in.flight.requests.per.connection", 1));
        producer = new KafkaProducer<>(writing, new ByteArraySerializer(), new ByteArraySerializer());
    }

    /** All that a partition of the topic says. */
    Catalog read(int index) throws IOException {
        TopicPartition partition = new TopicPartition(MetadataTopic.NAME, index);
        consumer.assign(List.of(partition));
        consumer.seekToBeginning(List.of(partition));
        long end = consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
        Catalog catalog = new Catalog();
        long progressNanos = Clock.SYSTEM.nanos();
        while (consumer.position(partition) < end) {
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
                apply(record, catalog);
                progressNanos = Clock.SYSTEM.nanos();
            }
            if (Clock.SYSTEM.nanos() - progressNanos > MAX_STALL.toNanos()) {
                throw new IOException(partition + " gives no records from offset " + consumer.position(partition));
            }
        }
        return catalog;
    }

    private void apply(ConsumerRecord<byte[], byte[]> record, Catalog catalog) {
        try {
            catalog.apply(serde.deserialize(record.value()), record.offset());
        } catch (RuntimeException e) {
            LOG.warn("Skips offset {} of {}-{}: {}", record.offset(), record.topic(), record.partition(), e.toString());
        }
    }

    /** Writes for each segment that its copy has begun and has finished, as Kafka expects. Returns when that is committed. */
    void add(int index, List<RemoteLogSegmentMetadata> segments) throws ExecutionException, InterruptedException {
        List<Future<?>> sent = new ArrayList<>();
        for (RemoteLogSegmentMetadata segment : segments) {
            sent.add(send(index, segment));
            sent.add(send(
                    index,
                    new RemoteLogSegmentMetadataUpdate(
                            segment.remoteLogSegmentId(),
                            Clock.SYSTEM.wallMs(),
                            Optional.empty(),
                            RemoteLogSegmentState.COPY_SEGMENT_FINISHED,
                            segment.brokerId())));
        }
        for (Future<?> each : sent) {
            each.get();
        }
    }

    private Future<?> send(int index, RemoteLogMetadata record) {
        return producer.send(new ProducerRecord<>(MetadataTopic.NAME, index, null, serde.serialize(record)));
    }

    @Override
    public void close() {
        consumer.close();
        producer.close(Duration.ZERO);
    }
}
