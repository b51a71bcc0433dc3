package io.highwater.itests.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.highwater.itests.rig.Clients;
import io.highwater.testkit.Fault;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.RequestSelection;
import io.highwater.testkit.TestBroker;
import io.highwater.testkit.TestRecord;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applications stay connected while the test kit is cleared. {@code -Dhighwater.clears=200} walks all faults many times.
 * KafkaJS is that of {@code samples/node}, after {@code npm ci} there.
 */
@Tag("long")
class ClearIT {
    private static final String TOPIC = "orders";
    private static final String SCRIPT = "src/test/resources/clear/client";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration DELAY = Duration.ofMillis(200);

    private final List<StayingClient> clients = new ArrayList<>();

    @Test
    @HighwaterCluster(brokers = 3, topics = "unused")
    void eachTestGetsAllItsOwnRecords(HighwaterTestCluster cluster) throws Exception {
        cluster.createTopic(TOPIC, 2, 3);
        List<Runnable> faults = faults(cluster);
        try {
            connect(cluster.bootstrapServers());
            for (int test = 0; test < Integer.getInteger("highwater.clears", 3); test++) {
                cluster.clear();
                cluster.createTopic(TOPIC, 2, 3, Map.of("cleanup.policy", test % 2 == 0 ? "compact" : "delete"));

                List<String> own = write("test-" + test);

                for (StayingClient client : clients) {
                    await(client.name())
                            .pollInterval(Duration.ofMillis(10))
                            .atMost(TIMEOUT)
                            .untilAsserted(() -> assertThat(own).allMatch(client.received()::contains));
                }
                assertThat(cluster.records(TOPIC))
                        .extracting(TestRecord::value)
                        .filteredOn(value -> !String.valueOf(value).startsWith("late"))
                        .hasSameElementsAs(own);
                System.out.println("test " + test + " has passed at " + Instant.now());
                faults.get(test % faults.size()).run();
                write("late"); // these meet the fault, or the next clear
            }
        } finally {
            cluster.endFaults();
            cluster.startAll();
            clients.forEach(client -> client.closer().run());
        }
        assumeTrue(clients.size() == 4, "it has passed, but confluent-kafka or KafkaJS is not installed");
    }

    @Test
    @HighwaterCluster(topics = {"in", "out"})
    void streamsAndAShareConsumerGoOn(HighwaterTestCluster cluster, @TempDir Path state) throws Exception {
        String servers = cluster.bootstrapServers();
        var builder = new StreamsBuilder();
        builder.stream("in", Consumed.with(Serdes.String(), Serdes.String()))
                .toTable(Materialized.<String, String>as(Stores.inMemoryKeyValueStore("last"))
                        .withKeySerde(Serdes.String())
                        .withValueSerde(Serdes.String()))
                .toStream()
                .to("out");
        var settings = new StreamsConfig(Map.of(
                "bootstrap.servers",
                servers,
                "application.id",
                "copy",
                "state.dir",
                state.toString(),
                "processing.guarantee",
                "exactly_once_v2"));
        var earliest =
                new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
        Clients.admin(cluster)
                .incrementalAlterConfigs(
                        Map.of(new ConfigResource(ConfigResource.Type.GROUP, "queue"), List.of(earliest)))
                .all()
                .get();
        cluster.awaitSameMetadata();
        try (var streams = new KafkaStreams(builder.build(), settings);
                var queue = new KafkaShareConsumer<>(
                        Map.of("bootstrap.servers", servers, "group.id", "queue"),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            streams.start();
            queue.subscribe(List.of("in"));
            for (String value : List.of("a", "b", "c")) {
                Clients.write(servers, List.of(new ProducerRecord<>("in", value, value)), Map.of());

                assertThat(queue.poll(TIMEOUT))
                        .extracting(ConsumerRecord::value)
                        .containsExactly(value);
                for (String topic : List.of("out", "copy-last-changelog")) {
                    assertThat(cluster.awaitRecords(topic, 1, TIMEOUT))
                            .extracting(TestRecord::value)
                            .containsExactly(value);
                }
                cluster.clear();
            }
        }
    }

    private void connect(String servers) throws Exception {
        clients.add(StayingClient.java(servers, TOPIC, "classic"));
        clients.add(StayingClient.java(servers, TOPIC, "consumer"));
        if (StayingClient.succeeds("python3", "-c", "import confluent_kafka")) {
            clients.add(StayingClient.script("librdkafka", "python3", SCRIPT + ".py", servers, TOPIC));
        }
        if (StayingClient.succeeds("node", "-e", "require.resolve('kafkajs')")) {
            clients.add(StayingClient.script("kafkajs", "node", SCRIPT + ".cjs", servers, TOPIC));
        }
    }

    private List<String> write(String prefix) {
        clients.forEach(client -> client.writer().accept(prefix + " of " + client.name()));
        return clients.stream().map(client -> prefix + " of " + client.name()).toList();
    }

    /** Their number is odd, so each meets both cleanup policies. */
    private List<Runnable> faults(HighwaterTestCluster cluster) {
        Supplier<TestBroker> leader = () -> cluster.leaderOf(TOPIC, 0);
        RequestSelection writes = cluster.requests("PRODUCE");
        RequestSelection reads = cluster.requests("FETCH").fromClients();
        return List.of(
                () -> cluster.moveLeader(TOPIC, 0),
                () -> awaitHit(writes.loseResponse()),
                () -> awaitHit(reads.fail("NOT_LEADER_OR_FOLLOWER")),
                () -> leader.get().kill(),
                () -> awaitHit(writes.fail("NOT_ENOUGH_REPLICAS")),
                () -> clients.forEach(
                        client -> cluster.moveCoordinator(client.name().replace("java-", ""))),
                () -> awaitHit(writes.delay(DELAY)),
                () -> {
                    TestBroker paused = leader.get();
                    paused.pause();
                    cluster.awaitFenced(paused.id(), true);
                },
                () -> awaitHit(reads.delayResponse(DELAY)),
                () -> leader.get().stop(),
                () -> awaitHit(reads.disconnect()),
                () -> cluster.cut(leader.get().id() % 3 + 1, leader.get().id()),
                () -> awaitHit(writes.hold()),
                () -> leader.get().hangDisk(),
                () -> leader.get().cutClients(),
                () -> leader.get().slowDisk(DELAY),
                () -> {
                    TestRecord first = cluster.records(TOPIC).get(0);
                    cluster.leaderOf(TOPIC, first.partition()).damage(TOPIC, first.partition(), first.offset());
                },
                () -> awaitHit(reads.fail("OFFSET_OUT_OF_RANGE")),
                () -> {
                    TestBroker wiped = leader.get();
                    wiped.stop();
                    wiped.wipe();
                });
    }

    private void awaitHit(Fault fault) {
        write("late");
        await().pollInterval(Duration.ofMillis(10)).atMost(TIMEOUT).until(() -> fault.hits() > 0);
    }
}
