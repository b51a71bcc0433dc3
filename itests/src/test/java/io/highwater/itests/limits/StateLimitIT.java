package io.highwater.itests.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.Scrape;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A broker at its limit refuses what is new, serves what exists, starts again, and can be emptied. */
@HighwaterCluster(
        brokers = 1,
        config = {
            "highwater.state.max.bytes=1000000",
            "highwater.http.port=0",
            "offsets.topic.num.partitions=1",
            "transaction.state.log.num.partitions=1",
            "auto.create.topics.enable=true"
        })
@Tag("long")
@Tag("gate")
class StateLimitIT {
    private static final String LIMIT = "highwater.state.max.bytes";
    private static final String TOPIC = "orders";
    private static final List<String> GROUPS = List.of("classic", "consumer", "third", "fourth");

    private final HighwaterTestCluster cluster;
    private final Admin admin;

    StateLimitIT(HighwaterTestCluster cluster) {
        this.cluster = cluster;
        this.admin = Clients.admin(cluster);
    }

    @Test
    void aBrokerIsFilledAndEmptied() throws Exception {
        cluster.createTopic(TOPIC, 3);
        try (var running = producer(Map.of())) {
            write(running, 0);
            long usedBytes = fill();

            limitTo(usedBytes);
            newStateIsRefused();
            write(running, 0);
            write(running, 1);
            commit("third", 1);
            read("classic", "classic");
            read("consumer", "consumer");
            transact("known");

            limitTo(usedBytes * 2 / 3);
            assertRefused(() -> write(running, 2));
            assertRefused(() -> commit("third", 2));
            read("classic", "classic");
            double groupBytes = bytes("groups");
            cluster.broker(1).restart();
            // A count that began while the coordinator was loading can have the offsets without their groups.
            await().until(() -> bytes("groups") >= groupBytes);
            assertRefused(() -> commit("new", 0));
            write(running, 0);
            commit("third", 1);
        }

        admin.deleteConsumerGroups(GROUPS).all().get();
        await().until(() -> bytes("groups") == 0);
        commit("new", 0);
        admin.deleteTopics(List.of(TOPIC)).all().get();
        await().until(() -> bytes("producers") == 0);
        writeOnce();
    }

    /** Returns the size of the state. */
    private long fill() throws Exception {
        for (String group : GROUPS) {
            commit(group, 0);
        }
        for (int i = 0; i < 20; i++) {
            writeOnce();
        }
        transact("known");
        limitTo(2_000_000); // shown with a count that has begun later; an earlier one may have only the last steps
        await().until(() -> bytes("transactional_ids") > 0);
        return (long) scrape().sum("highwater_state_bytes");
    }

    private void newStateIsRefused() {
        assertThatThrownBy(() -> create("new"))
                .hasCauseInstanceOf(PolicyViolationException.class)
                .hasMessageContainingAll("new partitions", LIMIT, "delete topics");
        assertThatThrownBy(() -> create(TOPIC)).hasCauseInstanceOf(TopicExistsException.class);
        assertRefused(() -> admin.createPartitions(Map.of(TOPIC, NewPartitions.increaseTo(4)))
                .all()
                .get());
        try (var consumer = Clients.consumer(cluster.bootstrapServers(), Map.of("allow.auto.create.topics", "true"))) {
            assertRefused(() -> consumer.partitionsFor("automatic"));
        }
        assertRefused(() -> commit("new", 0));
        assertRefused(() -> read("new", "classic"));
        assertThatThrownBy(() -> read("new", "consumer")).hasMessageContaining(LIMIT);
        assertThatThrownBy(() -> writeOnce()).hasMessageContainingAll("new producers", LIMIT);
        assertRefused(() -> transact("new"));
        assertThat(scrape().value("highwater_state_refusals_total{kind=\"producers\"}"))
                .isOne();
    }

    private static void assertRefused(ThrowingCallable call) {
        assertThatThrownBy(call)
                .extracting(Utils::stackTrace)
                .asString()
                .containsAnyOf("PolicyViolationException", Errors.POLICY_VIOLATION.message());
    }

    private void limitTo(long bytes) throws Exception {
        var set = new AlterConfigOp(new ConfigEntry(LIMIT, Long.toString(bytes)), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(set)))
                .all()
                .get();
        await().until(() -> (long) scrape().value("highwater_state_max_bytes") == bytes);
    }

    private void create(String topic) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
    }

    private void commit(String group, int partition) throws Exception {
        admin.alterConsumerGroupOffsets(group, Map.of(new TopicPartition(TOPIC, partition), new OffsetAndMetadata(0)))
                .all()
                .get();
    }

    private void read(String group, String protocol) {
        try (var consumer = Clients.consumer(
                cluster.bootstrapServers(),
                Map.of(
                        "group.id",
                        group,
                        "group.protocol",
                        protocol,
                        "enable.auto.commit",
                        "false",
                        "fetch.max.wait.ms",
                        "10"))) {
            consumer.subscribe(List.of(TOPIC));
            assertThat(consumer.poll(Duration.ofSeconds(30))).isNotEmpty();
        }
    }

    private void transact(String id) throws Exception {
        try (var producer = producer(Map.of("transactional.id", id))) {
            producer.initTransactions();
            producer.beginTransaction();
            write(producer, 0);
            producer.commitTransaction();
        }
    }

    private void writeOnce() throws Exception {
        try (var producer = producer(Map.of("retry.backoff.ms", "1"))) {
            write(producer, 0);
        }
    }

    private static void write(KafkaProducer<String, String> producer, int partition) throws Exception {
        producer.send(new ProducerRecord<>(TOPIC, partition, null, "a")).get();
    }

    private KafkaProducer<String, String> producer(Map<String, String> settings) {
        return Clients.producer(cluster.bootstrapServers(), settings);
    }

    private double bytes(String kind) {
        return scrape().value("highwater_state_bytes{kind=\"" + kind + "\"}");
    }

    private Scrape scrape() {
        return Scrape.at(cluster.broker(1).httpPort());
    }
}
