package io.highwater.itests.released;

import static io.highwater.itests.released.BuildCluster.eventually;

import io.highwater.itests.rig.Clients;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/** Writes a little of each kind of data to a single broker. */
final class Workload implements AutoCloseable {
    static final String TRANSACTIONAL_ID = "teller";

    private final String address;
    private final Admin admin;

    /** Has an open transaction. */
    private @Nullable KafkaProducer<String, String> teller;

    Workload(String address) {
        this.address = address;
        this.admin = Admin.create(Map.of("bootstrap.servers", address));
    }

    Admin admin() {
        return admin;
    }

    void create() throws Exception {
        admin.createTopics(List.of(
                        new NewTopic("orders", 2, (short) 1).configs(Map.of("retention.ms", "-1", "segment.ms", "1")),
                        new NewTopic("prices", 1, (short) 1)
                                .configs(Map.of(
                                        "cleanup.policy",
                                        "compact",
                                        "segment.ms",
                                        "1",
                                        "min.cleanable.dirty.ratio",
                                        "0")),
                        new NewTopic("transfers", 1, (short) 1),
                        new NewTopic("deleted", 1, (short) 1)))
                .all()
                .get();
        admin.deleteTopics(List.of("deleted")).all().get();
        set("", "log.cleaner.min.cleanable.ratio", "0.4");
        QueueAndTier.create(admin);
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "shop")),
                        Stream.of("producer_byte_rate", "consumer_byte_rate", "request_percentage")
                                .map(name -> new ClientQuotaAlteration.Op(name, 1e6))
                                .toList())))
                .all()
                .get();
    }

    /** @param round from 1 */
    void write(int round) throws Exception {
        set("1", "message.max.bytes", Integer.toString(2_000_000 + round));
        for (String codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
            String value = codec + "-" + round;
            ProducerRecord<String, String> withHeader = new ProducerRecord<>("orders", 0, codec, value);
            withHeader.headers().add("round", new byte[] {(byte) round});
            Clients.write(
                    address,
                    List.of(
                            withHeader,
                            new ProducerRecord<>("orders", 1, null, value),
                            new ProducerRecord<>("prices", "changed", value),
                            new ProducerRecord<>("prices", value, value),
                            new ProducerRecord<>("prices", "removed", codec.equals("none") ? value : null)),
                    Map.of("compression.type", codec, "client.id", "shop"));
        }
        if (round == 1) {
            admin.deleteRecords(Map.of(new TopicPartition("orders", 1), RecordsToDelete.beforeOffset(2)))
                    .all()
                    .get();
        }
        commit("classic", round);
        commit("consumer", round);
        QueueAndTier.write(address, admin, round);
        transactions(round);
        eventually()
                .alias("compaction")
                .until(() -> Clients.readAll(address, "prices", Map.of("fetch.max.wait.ms", "10")).stream()
                        .noneMatch(price ->
                                price.key().equals("changed") && price.value().equals("none-" + round)));
    }

    private void set(String broker, String name, String value) throws Exception {
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.BROKER, broker),
                        List.of(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    private void commit(String protocol, int round) {
        try (KafkaConsumer<String, String> consumer = Clients.consumer(
                address,
                Map.of(
                        "group.id",
                        protocol + "-readers",
                        "group.protocol",
                        protocol,
                        "client.id",
                        "shop",
                        "enable.auto.commit",
                        "false",
                        "fetch.max.wait.ms",
                        "10"))) {
            consumer.subscribe(List.of("orders"));
            eventually().until(() -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
            consumer.commitSync(offsets(round));
        }
    }

    private void transactions(int round) throws Exception {
        KafkaProducer<String, String> producer = Clients.producer(
                address, Map.of("transactional.id", TRANSACTIONAL_ID, "transaction.timeout.ms", "900000"));
        teller = producer;
        producer.initTransactions();
        try (KafkaConsumer<String, String> group = Clients.consumer(address, Map.of("group.id", "tellers"))) {
            int offset = round;
            for (String end : List.of("aborted", "committed", "open")) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("transfers", end + "-" + round))
                        .get();
                producer.sendOffsetsToTransaction(offsets(offset++), group.groupMetadata());
                if (end.equals("aborted")) {
                    producer.abortTransaction();
                } else if (end.equals("committed")) {
                    producer.commitTransaction();
                }
            }
        }
    }

    private static Map<TopicPartition, OffsetAndMetadata> offsets(int offset) {
        return Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(offset, "at-" + offset));
    }

    /** Leaves the last transaction open. */
    @Override
    public void close() {
        if (teller != null) {
            teller.close(Duration.ZERO);
        }
        admin.close();
    }
}
