package io.highwater.itests.limits;

import static io.highwater.itests.rig.Program.HIGHWATER;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.limits.HostileClients.Kind;
import io.highwater.itests.rig.BrokerProcess;
import io.highwater.itests.rig.Clients;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Hostile clients slow down a normal client by a small factor only. The attack also takes CPU from the whole machine,
 * which is not the broker's fault. So the attacks alternate between the measured broker and another one, and the two
 * results are compared.
 */
@Tag("measure")
class SlowdownIT {
    private static final int ROUNDS = 11;
    private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(600);
    private static final int MAX_FACTOR = 3;

    /** Shorter times are noise of the machine. */
    private static final double NOISE_MS = 15;

    private static final int TOPICS = 300;
    private static final String PROBED = "probed";
    private static final String SMALL = "x".repeat(1_000);
    private static final String LARGER = "x".repeat(200_000);

    @TempDir
    static Path directory;

    private static BrokerProcess measured;
    private static BrokerProcess other;
    private static final List<String> topics =
            IntStream.range(0, TOPICS).mapToObj(i -> "topic-" + i).toList();

    @BeforeAll
    static void start() throws Exception {
        measured = broker("measured");
        other = broker("other");
    }

    private static BrokerProcess broker(String name) throws Exception {
        // As in bin/highwater. Without these, the JDK fills each upload's 100 MB with zeros on an event loop.
        BrokerProcess broker = new BrokerProcess(
                Files.createDirectory(directory.resolve(name)),
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "-Dio.netty.tryReflectionSetAccessible=true");
        broker.start(HIGHWATER);
        broker.createTopic(PROBED, Map.of());
        broker.createTopic(HostileClients.TOPIC, Map.of("retention.bytes", "10000000", "segment.bytes", "10000000"));
        broker.createTopic(HostileClients.LARGE_TOPIC, Map.of());
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.address()))) {
            admin.createTopics(topics.stream()
                            .map(topic -> new NewTopic(topic, 1, (short) 1))
                            .toList())
                    .all()
                    .get();
        }
        Clients.write(
                broker.address(),
                Collections.nCopies(50, new ProducerRecord<>(HostileClients.LARGE_TOPIC, LARGER)),
                Map.of());
        return broker;
    }

    @AfterAll
    static void stop() {
        Stream.of(measured, other).filter(broker -> broker != null).forEach(BrokerProcess::close);
    }

    static Stream<Set<Kind>> attacks() {
        return Stream.concat(Stream.of(Kind.values()).map(EnumSet::of), Stream.of(EnumSet.allOf(Kind.class)));
    }

    @ParameterizedTest
    @MethodSource("attacks")
    void hostileClientsSlowDownOthersByASmallFactorOnly(Set<Kind> attack) throws Exception {
        List<Double> attackedMs = new ArrayList<>();
        List<Double> besideMs = new ArrayList<>();
        try (Probe probe = new Probe(measured.address())) {
            probe.p99Ms();
            for (int round = 0; round < ROUNDS; round++) {
                besideMs.add(underAttack(other, attack, probe));
                attackedMs.add(underAttack(measured, attack, probe));
            }
        }

        System.out.printf(
                "%s: write and read back, p99 %.1f ms; %.1f ms when another broker is attacked%n",
                attack, median(attackedMs), median(besideMs));
        assertThat(median(attackedMs)).as("p99 in ms").isLessThan(MAX_FACTOR * Math.max(NOISE_MS, median(besideMs)));
    }

    private static double underAttack(BrokerProcess target, Set<Kind> attack, Probe probe) throws Exception {
        HostileClients attackers = new HostileClients(target.address(), attack, topics);
        try {
            return probe.p99Ms();
        } finally {
            attackers.stop();
        }
    }

    private static double median(List<Double> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }

    /** Writes a record and reads it back, repeatedly; every tenth record is large. */
    private static final class Probe implements AutoCloseable {
        private final KafkaProducer<String, String> producer;
        private final KafkaConsumer<String, String> consumer;

        Probe(String servers) {
            producer = Clients.producer(servers, Map.of("acks", "all", "linger.ms", "0"));
            consumer = Clients.consumer(servers, Map.of());
            List<TopicPartition> partition = List.of(new TopicPartition(PROBED, 0));
            consumer.assign(partition);
            consumer.seekToEnd(partition);
            consumer.position(partition.get(0));
        }

        double p99Ms() throws Exception {
            List<Long> nanos = new ArrayList<>();
            long startNanos = System.nanoTime();
            while (System.nanoTime() - startNanos < ROUND_NANOS) {
                long sentNanos = System.nanoTime();
                producer.send(new ProducerRecord<>(PROBED, nanos.size() % 10 == 0 ? LARGER : SMALL))
                        .get();
                while (consumer.poll(Duration.ofSeconds(1)).isEmpty()) {
                    // not readable yet
                }
                nanos.add(System.nanoTime() - sentNanos);
            }
            Collections.sort(nanos);
            return nanos.get(nanos.size() * 99 / 100) / 1e6;
        }

        @Override
        public void close() {
            producer.close();
            consumer.close();
        }
    }
}
