package io.highwater.itests.streams;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HeldRequests;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kafka Streams with {@code exactly_once_v2}, through the death of brokers and the loss of its state. */
@HighwaterCluster(
        brokers = 3,
        config = {
            "transaction.state.log.num.partitions=1",
            "offsets.topic.num.partitions=3",
            "group.streams.num.standby.replicas=1",
            "group.streams.min.heartbeat.interval.ms=200",
            "group.streams.heartbeat.interval.ms=200"
        })
@Tag("long")
class StreamsIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final List<String> WORDS = List.of("offset", "epoch", "leader", "replica", "commit");
    private static final int PARTITIONS = 3;
    private static final int LINES_PER_PART = 200;
    private static final int EVENTS_PER_PART = 150;
    private static final int KEYS = 7;
    private static final int WINDOW_SECONDS = 10;

    private final HighwaterTestCluster cluster;
    private final Map<String, Integer> expected = new HashMap<>();
    private final long firstEventMs = System.currentTimeMillis();
    private String protocol = "classic";

    StreamsIT(HighwaterTestCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    @Tag("portable")
    void everyWordIsCountedOnce(@TempDir Path state, @TempDir Path newState) {
        createTopics(protocol + "-lines", protocol + "-counts");
        KafkaStreams first = start("word-count", wordCount(), state);
        writeLines();
        awaitCounts();
        writeLines();
        cluster.broker(2).kill();
        awaitCounts();
        cluster.broker(2).start();
        writeLines();
        leave(first);
        KafkaStreams second = start("word-count", wordCount(), newState);
        writeLines();
        awaitCounts();
        second.close();

        assertEachCountedOnce();
    }

    @Test
    void aStreamsGroupWithStandbysOutlivesItsCoordinator(@TempDir Path state, @TempDir Path otherState)
            throws Exception {
        protocol = "streams";
        createTopics(protocol + "-lines", protocol + "-counts");
        Callable<StreamsGroupDescription> group = () -> Clients.admin(cluster)
                .describeStreamsGroups(List.of("standby"))
                .all()
                .get()
                .get("standby");
        try (KafkaStreams first = start("standby", wordCount(), state);
                KafkaStreams second = start("standby", wordCount(), otherState)) {
            writeLines();
            awaitCounts();
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .until(
                            group,
                            now -> now.members().size() == 2
                                    && now.members().stream()
                                            .anyMatch(member -> !member.assignment()
                                                    .standbyTasks()
                                                    .isEmpty()));
            TestBroker coordinator = cluster.broker(group.call().coordinator().id());

            writeLines();
            coordinator.kill();
            awaitCounts();
            coordinator.start();
            leave(first);
            writeLines();
            awaitCounts();

            assertThat(second.state().isRunningOrRebalancing()).isTrue();
        }
        assertEachCountedOnce();
    }

    private static void leave(KafkaStreams streams) {
        streams.close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP));
    }

    private void assertEachCountedOnce() {
        Map<String, List<String>> found = committed(protocol + "-counts")
                .collect(groupingBy(ConsumerRecord::key, mapping(ConsumerRecord::value, toList())));
        expected.forEach((word, count) -> assertThat(found.get(word))
                .as(word)
                .isEqualTo(IntStream.rangeClosed(1, count)
                        .mapToObj(Integer::toString)
                        .toList()));
    }

    /** The coordinator of the transactions dies when it has decided to commit one, before all its partitions know. */
    @Test
    void everyPairInTheWindowIsJoinedOnce(@TempDir Path state) {
        createTopics("orders", "payments", "pairs");
        KafkaStreams streams = start("join", join(), state);
        writeEvents(0);
        awaitCommitted("pairs", pairs(EVENTS_PER_PART).size());
        TestBroker coordinator = cluster.leaderOf("__transaction_state", 0);
        TestBroker other = cluster.broker(coordinator.id() % 3 + 1);
        try (HeldRequests markers = other.requests("WRITE_TXN_MARKERS").hold()) {
            writeEvents(EVENTS_PER_PART);
            markers.await(1);
            coordinator.kill();
        }
        awaitCommitted("pairs", pairs(2 * EVENTS_PER_PART).size());
        coordinator.start();
        writeEvents(2 * EVENTS_PER_PART);
        awaitCommitted("pairs", pairs(3 * EVENTS_PER_PART).size());
        streams.close();

        assertThat(committed("pairs").map(ConsumerRecord::value))
                .containsExactlyInAnyOrderElementsOf(pairs(3 * EVENTS_PER_PART));
    }

    private void createTopics(String... names) {
        for (String name : names) {
            cluster.createTopic(name, PARTITIONS, 3);
        }
    }

    private KafkaStreams start(String application, Topology topology, Path state) {
        Properties settings = new Properties();
        settings.putAll(Map.of(
                "application.id",
                application,
                "bootstrap.servers",
                cluster.bootstrapServers(),
                "processing.guarantee",
                "exactly_once_v2",
                "replication.factor",
                "3",
                "commit.interval.ms",
                "100",
                "statestore.cache.max.bytes",
                "0", // every count is written
                "default.key.serde",
                Serdes.StringSerde.class,
                "default.value.serde",
                Serdes.StringSerde.class,
                "state.dir",
                state.toString()));
        settings.put("group.protocol", protocol);
        KafkaStreams streams = new KafkaStreams(topology, settings);
        streams.start();
        return streams;
    }

    private Topology wordCount() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(protocol + "-lines")
                .flatMapValues(line -> Arrays.asList(line.split(" ")))
                .groupBy((key, word) -> word)
                .count()
                .toStream()
                .mapValues(count -> Long.toString(count))
                .to(protocol + "-counts");
        return builder.build();
    }

    private void writeLines() {
        Clients.write(
                cluster.bootstrapServers(),
                IntStream.range(0, LINES_PER_PART)
                        .mapToObj(i -> new ProducerRecord<>(protocol + "-lines", Integer.toString(i), line(i)))
                        .toList(),
                Map.of());
    }

    private String line(int number) {
        String first = WORDS.get(number % WORDS.size());
        String second = WORDS.get(number * 7 % 3);
        expected.merge(first, 1, Integer::sum);
        expected.merge(second, 1, Integer::sum);
        return first + " " + second;
    }

    private void awaitCounts() {
        awaitCommitted(
                protocol + "-counts",
                expected.values().stream().mapToInt(Integer::intValue).sum());
    }

    private static Topology join() {
        StreamsBuilder builder = new StreamsBuilder();
        KStream<String, String> payments = builder.stream("payments");
        builder.<String, String>stream("orders")
                .join(
                        payments,
                        StreamsIT::pair,
                        JoinWindows.ofTimeDifferenceAndGrace(Duration.ofSeconds(WINDOW_SECONDS), Duration.ofHours(1)))
                .to("pairs");
        return builder.build();
    }

    /** An order and a payment for each second. */
    private void writeEvents(int from) {
        Clients.write(
                cluster.bootstrapServers(),
                IntStream.range(from, from + EVENTS_PER_PART)
                        .boxed()
                        .flatMap(second -> Stream.of(
                                event("orders", orderKey(second), second),
                                event("payments", paymentKey(second), second)))
                        .toList(),
                Map.of());
    }

    private ProducerRecord<String, String> event(String topic, int key, int second) {
        return new ProducerRecord<>(
                topic, null, firstEventMs + 1_000L * second, Integer.toString(key), Integer.toString(second));
    }

    private static int orderKey(int second) {
        return second % KEYS;
    }

    private static int paymentKey(int second) {
        return 3 * second % KEYS;
    }

    private static String pair(String order, String payment) {
        return "order " + order + ", payment " + payment;
    }

    /** What the join must write for that many seconds. */
    private static List<String> pairs(int seconds) {
        return IntStream.range(0, seconds)
                .boxed()
                .flatMap(order -> IntStream.range(0, seconds)
                        .filter(payment -> orderKey(order) == paymentKey(payment))
                        .filter(payment -> Math.abs(order - payment) <= WINDOW_SECONDS)
                        .mapToObj(payment -> pair(Integer.toString(order), Integer.toString(payment))))
                .toList();
    }

    private void awaitCommitted(String topic, int count) {
        Map<String, String> settings = Map.of("isolation.level", "read_committed", "fetch.max.wait.ms", "100");
        try (KafkaConsumer<String, String> consumer = Clients.consumer(cluster.bootstrapServers(), settings)) {
            consumer.assign(IntStream.range(0, PARTITIONS)
                    .mapToObj(index -> new TopicPartition(topic, index))
                    .toList());
            AtomicInteger read = new AtomicInteger();
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .pollInSameThread()
                    .until(() ->
                            read.addAndGet(consumer.poll(Duration.ofMillis(100)).count()) >= count);
        }
    }

    private Stream<ConsumerRecord<String, String>> committed(String topic) {
        return Clients.readCommitted(cluster.bootstrapServers(), topic).stream();
    }
}
