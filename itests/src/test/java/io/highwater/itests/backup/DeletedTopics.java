package io.highwater.itests.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterTestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.record.internal.CompressionType;

/** Topics of many kinds that are written, backed up and deleted; and what their readers got before. */
final class DeletedTopics {
    /** Has committed, aborted and open transactions, and a log start inside a batch. Its last partition is empty. */
    static final String ORDERS = "orders";

    /** Compacted, with gaps and tombstones. */
    static final String PRICES = "prices";

    /** One partition, which is restored in many batches. */
    static final String CLICKS = "clicks";

    /** Of the first records: far older than any retention. */
    static final long OLD_MS = 1_600_000_000_000L;

    /** Each is set after the records are written, and would refuse, change or delete them. Its name is its topic. */
    static final Map<String, String> STRICT_SETTINGS = Map.of(
            "cleanup.policy", "compact",
            "max.message.bytes", "2000",
            "message.timestamp.type", "LogAppendTime",
            "message.timestamp.before.max.ms", "1",
            "message.timestamp.after.max.ms", "1",
            "compression.type", "uncompressed",
            "retention.ms", "1",
            "retention.bytes", "1");

    /** The leader has given its timestamps. */
    static final String STAMPED = "stamped";

    /** These get records near the limit of their size. */
    private static final Set<String> LARGE = Set.of("max.message.bytes", "compression.type");

    private static final Map<String, String> SMALL_BATCHES = Map.of("batch.size", "1000");

    final String backupId;
    final Map<String, List<ConsumerRecord<String, String>>> records = new HashMap<>();

    /** By group. They are at the start, at markers, in aborted transactions, in gaps, and behind the end. */
    final Map<String, Long> groupOffsets = new TreeMap<>();

    private final HighwaterTestCluster cluster;
    private final String servers;

    /** The cluster must not apply retention yet. */
    DeletedTopics(HighwaterTestCluster cluster) throws Exception {
        this.cluster = cluster;
        servers = cluster.bootstrapServers();
        writePrices();
        writeStrictTopics();
        cluster.createTopic(CLICKS, 1, 2, Map.of("max.message.bytes", "2000"));
        Clients.write(
                servers,
                IntStream.range(0, 400).mapToObj(i -> record(CLICKS, 0, i)).toList(),
                SMALL_BATCHES);
        List<String> all = new ArrayList<>(STRICT_SETTINGS.keySet());
        all.addAll(List.of(ORDERS, PRICES, CLICKS, STAMPED));
        try (KafkaProducer<String, String> producer = Clients.producer(
                servers,
                Map.of("transactional.id", "shop", "batch.size", "1000", "transaction.timeout.ms", "600000"))) {
            writeOrders(producer);
            commitOffsets();
            backupId = BackupCommands.backUp(servers);
            all.forEach(topic -> records.put(topic, Clients.readCommitted(servers, topic)));
            producer.commitTransaction();
        }
        Clients.admin(cluster).deleteTopics(all).all().get();
        cluster.awaitSameMetadata();
    }

    /** All that a restore keeps; by partition, and in the order of each. */
    static List<String> contentOf(Stream<ConsumerRecord<String, String>> records) {
        return records.sorted(Comparator.comparingInt(ConsumerRecord::partition))
                .map(each -> "%d %d %s=%s %s"
                        .formatted(
                                each.partition(),
                                each.timestamp(),
                                each.key(),
                                each.value() == null ? null : each.value().hashCode(),
                                List.of(each.headers().toArray())))
                .toList();
    }

    Stream<ConsumerRecord<String, String>> recordsOf(String topic) {
        return Objects.requireNonNull(records.get(topic)).stream();
    }

    private void writeOrders(KafkaProducer<String, String> producer) throws Exception {
        cluster.createTopic(
                ORDERS, 3, 2, Map.of("max.message.bytes", "2000", "min.insync.replicas", "2", "retention.ms", "60000"));
        producer.initTransactions();
        for (int round = 0; round <= 6; round++) {
            producer.beginTransaction();
            for (int i = 0; i < 100; i++) {
                var unused = producer.send(record(ORDERS, i % 2, 100 * round + i));
            }
            producer.flush();
            if (round % 3 == 1) {
                producer.abortTransaction();
            } else if (round < 6) {
                producer.commitTransaction();
            }
        }
        Clients.admin(cluster)
                .deleteRecords(Map.of(new TopicPartition(ORDERS, 0), RecordsToDelete.beforeOffset(3)))
                .all()
                .get();
    }

    private void writePrices() {
        cluster.createTopic(
                PRICES,
                1,
                2,
                Map.of(
                        "cleanup.policy",
                        "compact",
                        "segment.ms",
                        "1",
                        "min.cleanable.dirty.ratio",
                        "0",
                        "max.message.bytes",
                        "2000"));
        List<ProducerRecord<String, String>> prices = IntStream.range(0, 400)
                .mapToObj(i -> new ProducerRecord<>(
                        PRICES, 0, OLD_MS + i, "item-" + i / 2, i % 7 == 0 ? null : "a price of " + i + " cents each"))
                .toList();
        Clients.write(servers, prices, SMALL_BATCHES);
        Clients.write(servers, List.of(new ProducerRecord<>(PRICES, "last", "rolls the segment")), Map.of());
        await().atMost(Duration.ofMinutes(1))
                .until(() -> Clients.readAll(servers, PRICES).size() == 201);
    }

    /** Each gets each codec, with a record from the future. */
    private void writeStrictTopics() throws Exception {
        List<String> topics = new ArrayList<>(STRICT_SETTINGS.keySet());
        topics.forEach(topic -> cluster.createTopic(topic, 1, 1, Map.of("segment.ms", "" + Long.MAX_VALUE)));
        cluster.createTopic(STAMPED, 1, 1, Map.of("message.timestamp.type", "LogAppendTime"));
        topics.add(STAMPED);
        for (CompressionType codec : CompressionType.values()) {
            String large = "x".repeat(codec == CompressionType.NONE ? 1_048_500 : 1_100_000);
            List<ProducerRecord<String, String>> some = new ArrayList<>();
            for (String topic : topics) {
                IntStream.range(0, 8).forEach(i -> some.add(record(topic, 0, 8 * codec.id + i)));
                some.add(new ProducerRecord<>(
                        topic,
                        0,
                        System.currentTimeMillis() + 1_800_000,
                        codec.name,
                        LARGE.contains(topic) ? large : ""));
            }
            Clients.write(servers, some, Map.of("compression.type", codec.name, "max.request.size", "2000000"));
        }
        for (var setting : STRICT_SETTINGS.entrySet()) {
            WithBackupStore.set(
                    cluster,
                    new ConfigResource(ConfigResource.Type.TOPIC, setting.getKey()),
                    setting.getKey(),
                    setting.getValue());
        }
    }

    private void commitOffsets() throws Exception {
        for (long offset : List.of(0L, 49L, 50L, 70L, 103L, 306L, 401L, 9_999L)) {
            OffsetAndMetadata at = new OffsetAndMetadata(offset, "was " + offset);
            groupOffsets.put("at-" + offset, offset);
            Clients.admin(cluster)
                    .alterConsumerGroupOffsets(
                            "at-" + offset,
                            Map.of(
                                    new TopicPartition(ORDERS, 0),
                                    at,
                                    new TopicPartition(PRICES, 0),
                                    at,
                                    new TopicPartition(CLICKS, 0),
                                    at))
                    .all()
                    .get();
        }
    }

    /** Some have no key or no value, and the timestamps are out of order. */
    private static ProducerRecord<String, String> record(String topic, int partition, int i) {
        ProducerRecord<String, String> record = new ProducerRecord<>(
                topic,
                partition,
                OLD_MS + (i ^ 5),
                i % 5 == 0 ? null : "k" + i,
                i % 7 == 0 ? null : "v".repeat(i % 40));
        record.headers().add("number", Integer.toString(i).getBytes(UTF_8)).add("number", null);
        return record;
    }
}
