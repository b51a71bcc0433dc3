package io.highwater.itests.browser;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.boot.HighwaterMain;
import io.highwater.testkit.HighwaterTestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/**
 * A topic with unordered timestamps, large records, and interleaved transactions that are committed, aborted or open. Many
 * span more than one fetch of a search.
 */
final class RandomLog implements AutoCloseable {
    static final long FIRST_MS = Instant.parse("2026-03-01T00:00:00Z").toEpochMilli();
    static final int SPAN_MS = 1_000;

    private static final int PARTITIONS = 2;
    private static final int TURNS = 16;

    private final HighwaterTestCluster cluster;
    private final String topic;
    private final Random random;
    private final List<Client> clients;
    private final Map<String, String> outcomes = new HashMap<>();

    /** With the markers. */
    private final long[] endOffsets = new long[PARTITIONS];

    private record Client(KafkaProducer<byte[], byte[]> producer, boolean isTransactional, List<RecordMetadata> open) {}

    RandomLog(HighwaterTestCluster cluster, String topic, Random random) {
        this.cluster = cluster;
        this.topic = topic;
        this.random = random;
        cluster.createTopic(topic, PARTITIONS, 1, Map.of("retention.ms", "-1"));
        clients = IntStream.range(0, 4).mapToObj(this::client).toList();
    }

    String topic() {
        return topic;
    }

    /** By "partition:offset"; null for a record without a transaction. */
    Map<String, String> outcomes() {
        return outcomes;
    }

    /** The last client never ends its transaction, which it begins early. */
    void write() throws Exception {
        int hangingTurn = random.nextInt(TURNS / 2);
        for (int turn = 0; turn < TURNS; turn++) {
            int index = turn == hangingTurn ? 3 : random.nextInt(turn < hangingTurn ? 3 : 4);
            Client client = clients.get(index);
            send(client);
            if (client.isTransactional && index < 3 && random.nextInt(3) > 0) {
                end(client, random.nextInt(3) > 0);
            }
        }
    }

    /** Adds records to each open transaction, and commits it. */
    void commitWithMore() throws Exception {
        for (Client client : clients) {
            if (!client.open.isEmpty()) {
                send(client);
                end(client, true);
            }
        }
        var unused = consume("read_committed");
    }

    /** In the order of the logs. Waits for the markers, which are written after a commit has returned. */
    List<ConsumerRecord<byte[], byte[]>> consume(String isolation) {
        return consume(topic, isolation, endOffsets);
    }

    /** Writes a saved file to a new topic with {@code produce --json}, and reads that. */
    List<ConsumerRecord<byte[], byte[]>> replay(Path file) throws Exception {
        String copy = topic + "-copy";
        cluster.createTopic(copy, PARTITIONS, 1, Map.of("retention.ms", "-1"));
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                HighwaterMain.class.getName()));
        command.addAll(List.of("produce", copy, file.toString(), "--json", "-b", cluster.bootstrapServers()));
        Process produce = new ProcessBuilder(command).redirectErrorStream(true).start();
        String said = new String(produce.getInputStream().readAllBytes(), UTF_8);
        assertThat(produce.waitFor()).as(said).isZero();
        return consume(copy, "read_uncommitted", null);
    }

    /** Without offsets, up to the high watermarks. */
    private List<ConsumerRecord<byte[], byte[]>> consume(String name, String isolation, long @Nullable [] offsets) {
        List<TopicPartition> partitions = IntStream.range(0, PARTITIONS)
                .mapToObj(index -> new TopicPartition(name, index))
                .toList();
        List<ConsumerRecord<byte[], byte[]>> all = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(
                Map.<String, Object>of(
                        "bootstrap.servers",
                        cluster.bootstrapServers(),
                        "isolation.level",
                        isolation,
                        "fetch.max.wait.ms",
                        20),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer())) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            long[] ends = offsets != null
                    ? offsets
                    : partitions.stream()
                            .mapToLong(consumer.endOffsets(partitions)::get)
                            .toArray();
            while (partitions.stream().anyMatch(each -> consumer.position(each) < ends[each.partition()])) {
                consumer.poll(Duration.ofMillis(100)).forEach(all::add);
            }
        }
        all.sort(Comparator.comparingInt(ConsumerRecord::partition));
        return all;
    }

    private Client client(int index) {
        Map<String, Object> settings = new HashMap<>(Map.of(
                "bootstrap.servers",
                cluster.bootstrapServers(),
                "compression.type",
                random.nextInt(4) == 0 ? "lz4" : "none"));
        if (index > 0) {
            settings.putAll(Map.of("transactional.id", topic + "-" + index, "transaction.timeout.ms", 900_000));
        }
        var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        if (index > 0) {
            producer.initTransactions();
        }
        return new Client(producer, index > 0, new ArrayList<>());
    }

    private void send(Client client) throws Exception {
        if (client.isTransactional && client.open.isEmpty()) {
            client.producer.beginTransaction();
        }
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (int left = 1 + random.nextInt(14); left > 0; left--) {
            sent.add(client.producer.send(record()));
        }
        for (Future<RecordMetadata> each : sent) {
            RecordMetadata written = each.get();
            endOffsets[written.partition()]++;
            outcomes.put(written.partition() + ":" + written.offset(), client.isTransactional ? "OPEN" : null);
            if (client.isTransactional) {
                client.open.add(written);
            }
        }
    }

    private ProducerRecord<byte[], byte[]> record() {
        int kind = random.nextInt(24);
        var record = new ProducerRecord<>(
                topic,
                random.nextInt(PARTITIONS),
                FIRST_MS + random.nextInt(SPAN_MS),
                ((random.nextBoolean() ? "red" : "blue") + "-".repeat(kind == 0 ? 270_000 : 1)).getBytes(UTF_8),
                kind == 1 ? null : bytes(kind < 5 ? 300_000 : 40));
        for (int i = 0; i < (kind == 5 ? 1_100 : 1); i++) {
            record.headers().add("h".repeat(kind == 6 ? 270_000 : 1), i % 3 == 1 ? null : bytes(i % 5));
        }
        return record;
    }

    private byte[] bytes(int size) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return random.nextBoolean() ? bytes : "ü".repeat(size / 2).getBytes(UTF_8);
    }

    private void end(Client client, boolean commits) {
        if (commits) {
            client.producer.commitTransaction();
        } else {
            client.producer.abortTransaction();
        }
        client.open.forEach(
                each -> outcomes.put(each.partition() + ":" + each.offset(), commits ? "COMMITTED" : "ABORTED"));
        client.open.stream().map(RecordMetadata::partition).distinct().forEach(each -> endOffsets[each]++);
        client.open.clear();
    }

    @Override
    public void close() {
        clients.forEach(each -> each.producer.close());
    }
}
