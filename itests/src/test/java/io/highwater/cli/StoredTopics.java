package io.highwater.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.testkit.HighwaterTestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;

/** Writes and reads the topics of a cluster with Kafka's clients, for the tests of copy and redrive. */
final class StoredTopics implements AutoCloseable {
    final HighwaterTestCluster cluster;
    final Admin admin;

    StoredTopics(HighwaterTestCluster cluster) {
        this.cluster = cluster;
        this.admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
    }

    KafkaProducer<byte[], byte[]> producer(Map<String, String> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", cluster.bootstrapServers());
        return new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer());
    }

    void write(List<ProducerRecord<byte[], byte[]>> records) {
        write(records, Map.of());
    }

    void write(List<ProducerRecord<byte[], byte[]>> records, Map<String, String> settings) {
        try (var producer = producer(settings)) {
            var results = records.stream().map(producer::send).toList();
            producer.flush();
            results.forEach(result -> assertThat(result).succeedsWithin(Duration.ZERO));
        }
    }

    static ProducerRecord<byte[], byte[]> record(
            String topic, int partition, Long timestamp, String key, String value) {
        return new ProducerRecord<>(topic, partition, timestamp, bytes(key), bytes(value));
    }

    /** With null and empty parts, and a timestamp within the last minute, in no order. */
    static ProducerRecord<byte[], byte[]> anyRecord(Random random, String topic, int partitions, int maxBytes) {
        var record = new ProducerRecord<>(
                topic,
                random.nextInt(partitions),
                System.currentTimeMillis() - random.nextInt(60_000),
                anyBytes(random, 3),
                anyBytes(random, maxBytes));
        random.ints(random.nextInt(3), 0, 2).forEach(name -> record.headers().add("h" + name, anyBytes(random, 4)));
        return record;
    }

    /** As Kafka writes it, without the topic's id. */
    static ProducerRecord<byte[], byte[]> letter(
            String into, String group, String topic, int partition, long offset, String copy) {
        var letter = record(into, 0, null, null, copy);
        Map.of("group", group, "topic", topic, "partition", partition, "offset", offset)
                .forEach((name, value) -> letter.headers().add("__dlq.errors." + name, bytes(value.toString())));
        return letter;
    }

    private static byte[] anyBytes(Random random, int maxBytes) {
        byte[] bytes = new byte[random.nextInt(8) == 0 ? 0 : random.nextInt(maxBytes)];
        random.nextBytes(bytes);
        return random.nextInt(8) == 0 ? null : bytes;
    }

    private static byte[] bytes(String text) {
        return text == null ? null : text.getBytes(UTF_8);
    }

    /** The committed records, by partition and then by offset. */
    List<ConsumerRecord<byte[], byte[]>> read(String topic) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", cluster.bootstrapServers(),
                "isolation.level", "read_committed",
                "allow.auto.create.topics", "false",
                "fetch.max.wait.ms", "10");
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(consumer.partitionsFor(topic).stream()
                    .map(each -> new TopicPartition(topic, each.partition()))
                    .toList());
            consumer.seekToBeginning(consumer.assignment());
            var ends = consumer.endOffsets(consumer.assignment());
            List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
            while (ends.keySet().stream().anyMatch(each -> consumer.position(each) < ends.get(each))) {
                consumer.poll(Duration.ofMillis(20)).forEach(records::add);
            }
            records.sort(Comparator.comparingInt(ConsumerRecord::partition));
            return records;
        }
    }

    /** All of each record but its offset. */
    List<String> contents(String topic) {
        return read(topic).stream().map(StoredTopics::contentOf).toList();
    }

    /** All of each record. */
    List<String> withOffsets(String topic) {
        return read(topic).stream()
                .map(each -> each.offset() + " " + contentOf(each))
                .toList();
    }

    /** Of its first partition. */
    long offset(String topic, OffsetSpec spec) throws Exception {
        TopicPartition first = new TopicPartition(topic, 0);
        return admin.listOffsets(Map.of(first, spec))
                .partitionResult(first)
                .get()
                .offset();
    }

    /** Each list of values is a transaction in the first partition. One that begins with "aborted" is aborted. */
    @SafeVarargs
    final void transact(String topic, List<String>... transactions) throws Exception {
        try (var producer = producer(Map.of("transactional.id", topic))) {
            producer.initTransactions();
            for (List<String> values : transactions) {
                producer.beginTransaction();
                long last = 0;
                for (String value : values) {
                    last = producer.send(record(topic, 0, null, value, value))
                            .get()
                            .offset();
                }
                if (values.getFirst().equals("aborted")) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
                long marker = last + 1;
                Awaitility.await()
                        .pollInterval(Duration.ofMillis(10))
                        .until(() -> offset(topic, OffsetSpec.latest()) > marker);
            }
        }
    }

    List<String> values(String topic) {
        return read(topic).stream()
                .map(each -> each.value() == null ? "null" : new String(each.value(), UTF_8))
                .toList();
    }

    static String contentOf(ConsumerRecord<byte[], byte[]> record) {
        return record.partition() + " " + record.timestamp() + " " + Arrays.toString(record.key()) + " "
                + record.serializedValueSize() + ":" + Arrays.hashCode(record.value()) + " "
                + Arrays.toString(record.headers().toArray());
    }

    void deleteBefore(String topic, long offset) throws Exception {
        admin.deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(offset)))
                .all()
                .get();
    }

    void delete(String topic) throws Exception {
        admin.deleteTopics(List.of(topic)).all().get();
    }

    void set(String topic, String name, String value) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(change)))
                .all()
                .get();
    }

    Map<String, String> ownSettings(String topic) throws Exception {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return admin.describeConfigs(List.of(resource)).all().get().get(resource).entries().stream()
                .filter(each -> each.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
    }

    /** The line's words are separated by single spaces; a tilde stands for a space within a word. */
    CommandRun run(String line) {
        return CommandRun.of(Stream.of((line + " --bootstrap-server " + cluster.bootstrapServers()).split(" ", -1))
                .map(word -> word.replace('~', ' '))
                .toArray(String[]::new));
    }

    /** Returns all that it has printed. */
    String run(int exitCode, String line) {
        CommandRun run = run(line);
        assertThat(run.exitCode()).as(run.toString()).isEqualTo(exitCode);
        return run.err() + run.out();
    }

    @Override
    public void close() {
        admin.close();
        cluster.close();
    }
}
