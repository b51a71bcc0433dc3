package io.highwater.itests.why;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.cli.CommandRun;
import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the first sentence of {@code highwater why} with what real clients can do. With
 * {@code -Dhighwater.sweep.why=true}, each one and each two of three nodes are killed, and frozen.
 */
@Tag("long")
class FirstSentenceIT {
    /** Broker 1 leads none of them at first. */
    private static final List<List<Integer>> ORDERS = List.of(List.of(2, 3, 1), List.of(3, 1, 2));

    /** These need only one replica in sync. */
    private static final List<List<Integer>> PAIRS = List.of(List.of(2, 1), List.of(3, 2));

    private static final List<List<Integer>> SINGLES = List.of(List.of(2), List.of(3));

    private static final List<TopicPartition> PARTITIONS = Stream.of("orders", "pairs", "singles")
            .flatMap(topic -> IntStream.range(0, 2).mapToObj(index -> new TopicPartition(topic, index)))
            .toList();

    /** With the one that stores the groups. */
    private static final int ALL = PARTITIONS.size() + 1;

    private static final Pattern WRITES = Pattern.compile("write (?:with acks=all )?to (at least )?(any|\\d+) of");
    private static final Pattern READS = Pattern.compile("read from (at least )?(any|\\d+) of");

    static Stream<Arguments> faults() {
        if (!Boolean.getBoolean("highwater.sweep.why")) {
            return Stream.of(Arguments.of(false, List.of(2, 3)));
        }
        return Stream.of(List.of(1), List.of(2), List.of(3), List.of(2, 3), List.of(1, 3), List.of(1, 2))
                .flatMap(ids -> Stream.of(Arguments.of(false, ids), Arguments.of(true, ids)));
    }

    @ParameterizedTest(name = "frozen {0}, nodes {1}")
    @MethodSource("faults")
    void itSaysWhatClientsCannotDo(boolean isFrozen, List<Integer> victims) throws Exception {
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder()
                .brokers(3)
                .config("highwater.http.port", "0")
                .config("offsets.topic.num.partitions", "1")
                .start()) {
            cluster.createTopic("orders", ORDERS, Map.of("min.insync.replicas", "2"));
            cluster.createTopic("pairs", PAIRS, Map.of("min.insync.replicas", "1"));
            cluster.createTopic("singles", SINGLES, Map.of("min.insync.replicas", "1"));
            TestBroker asked = cluster.brokers().stream()
                    .filter(each -> !victims.contains(each.id()))
                    .findFirst()
                    .orElseThrow();
            Duration patient = Duration.ofMinutes(1);
            assertThat(unwritable(asked, patient)).isZero();
            assertThat(commits(asked, patient)).isTrue();
            cluster.awaitSameMetadata();

            victims.stream().map(cluster::broker).forEach(isFrozen ? TestBroker::pause : TestBroker::kill);

            // On a busy machine a client may give up too early, so each round is more patient.
            List<String> rounds = new ArrayList<>();
            Stage.eventually().pollInSameThread().untilAsserted(() -> {
                Duration limit = Duration.ofSeconds(1L + rounds.size());
                boolean commits = commits(asked, limit);
                int unwritable = unwritable(asked, limit) + (commits ? 0 : 1);
                int unreadable = unreadable(asked, limit);
                String first = CommandRun.of("why", "--url", "http://127.0.0.1:" + asked.httpPort())
                        .out()
                        .lines()
                        .findFirst()
                        .orElse("");
                rounds.add(first);
                System.out.printf(
                        "frozen %s, nodes %s: %d unwritable, %d unreadable, commits %s: %s%n",
                        isFrozen, victims, unwritable, unreadable, commits, first);

                assertThat(count(WRITES, first)).as(first).isEqualTo(unwritable);
                assertThat(first.contains("commit offsets")).as(first).isEqualTo(!commits);
                // No client reads the partition of the groups.
                int claimed = count(READS, first);
                assertThat(claimed)
                        .as(first)
                        .isBetween(first.contains("from at least") ? 1 : unreadable, unreadable + (commits ? 0 : 1));
            });
            if (isFrozen) {
                victims.stream().map(cluster::broker).forEach(TestBroker::kill);
            }
        }
    }

    private static int count(Pattern action, String sentence) {
        Matcher found = action.matcher(sentence);
        if (!found.find()) {
            return 0;
        }
        return found.group(2).equals("any") ? ALL : Integer.parseInt(found.group(2));
    }

    private static int unwritable(TestBroker broker, Duration limit) throws InterruptedException {
        String ms = Long.toString(limit.toMillis());
        List<KafkaProducer<String, String>> producers = new ArrayList<>();
        List<Future<?>> sent = new ArrayList<>();
        int failed = 0;
        try {
            // One producer would put several partitions into a request, which then waits for the worst.
            for (TopicPartition each : PARTITIONS) {
                KafkaProducer<String, String> producer = Clients.producer(
                        broker.address(),
                        Map.of(
                                "acks",
                                "all",
                                "enable.idempotence",
                                "false",
                                "linger.ms",
                                "0",
                                "max.block.ms",
                                ms,
                                "request.timeout.ms",
                                ms,
                                "delivery.timeout.ms",
                                ms));
                producers.add(producer);
                sent.add(producer.send(new ProducerRecord<>(each.topic(), each.partition(), "key", "value")));
            }
            for (Future<?> each : sent) {
                try {
                    each.get();
                } catch (ExecutionException refused) {
                    failed++;
                }
            }
        } finally {
            producers.forEach(each -> each.close(Duration.ZERO));
        }
        return failed;
    }

    private static int unreadable(TestBroker broker, Duration limit) {
        KafkaConsumer<String, String> consumer =
                Clients.consumer(broker.address(), Map.of("enable.auto.commit", "false"));
        try {
            Set<TopicPartition> unread = new HashSet<>(PARTITIONS);
            consumer.assign(PARTITIONS);
            PARTITIONS.forEach(each -> consumer.seek(each, 0));
            long endNanos = System.nanoTime() + limit.toNanos();
            while (!unread.isEmpty() && System.nanoTime() < endNanos) {
                unread.removeAll(consumer.poll(Duration.ofMillis(100)).partitions());
            }
            return unread.size();
        } finally {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    private static boolean commits(TestBroker broker, Duration limit) {
        KafkaConsumer<String, String> consumer =
                Clients.consumer(broker.address(), Map.of("group.id", "billing", "enable.auto.commit", "false"));
        try {
            consumer.commitSync(Map.of(PARTITIONS.get(0), new OffsetAndMetadata(0)), limit);
            return true;
        } catch (TimeoutException late) {
            return false;
        } finally {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }
}
