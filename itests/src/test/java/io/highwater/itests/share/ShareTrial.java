package io.highwater.itests.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.Background;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.MixedCluster;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Checks that each record is accepted or in the dead-letter topic in the end, and that none comes again after its
 * confirmation. {@code -Dhighwater.share.records=1000000 -Dhighwater.share.faults=12} runs longer.
 */
public final class ShareTrial {
    /** The test creates it. */
    public static final String TOPIC = "jobs";

    private static final int RECORDS = Integer.getInteger("highwater.share.records", 20_000);
    private static final int FAULTS = Integer.getInteger("highwater.share.faults", 3);
    private static final String DEAD_LETTERS = "dlq.jobs";

    /** What happens to the cluster. */
    public interface Disturbance {
        void run(int round) throws Exception;
    }

    private ShareTrial() {}

    /** Each fault comes while a part of the records is written and consumed. */
    public static void run(String servers, Admin admin, Disturbance fault) throws Exception {
        admin.createTopics(List.of(new NewTopic(DEAD_LETTERS, 1, (short) 3)
                        .configs(Map.of("errors.deadletterqueue.group.enable", "true"))))
                .all()
                .get();
        ShareGroups.configure(
                admin,
                ShareLoad.GROUP,
                Map.of(
                        "share.auto.offset.reset", "earliest",
                        "errors.deadletterqueue.topic.name", DEAD_LETTERS,
                        "errors.deadletterqueue.copy.record.enable", "true"));
        ShareLoad load = new ShareLoad(servers, TOPIC, RECORDS);
        try (load) {
            int part = RECORDS / (FAULTS + 1);
            for (int round = 0; round <= FAULTS; round++) {
                int from = round * part;
                int to = round == FAULTS ? RECORDS : from + part;
                Background<Void> writer = new Background<>(() -> write(servers, from, to));
                MixedCluster.eventually().until(() -> load.delivered() > from + part / 10);
                if (round < FAULTS) {
                    fault.run(round);
                }
                writer.result();
            }
            // Kafka stores the start offset only with a later change, so the lag says when all is finished.
            await().ignoreExceptions()
                    .untilAsserted(() -> assertThat(
                                    ShareGroups.offsets(admin, ShareLoad.GROUP).values())
                            .as("%s", load)
                            .hasSameSizeAs(Clients.described(admin, TOPIC))
                            .allMatch(offset -> offset.lag().equals(Optional.of(0L))));
        }

        // By their headers: a leader that has just lost the partition cannot copy the value.
        List<ConsumerRecord<String, String>> letters = Clients.readAll(servers, DEAD_LETTERS);
        Set<Long> deadLetters = letters.stream()
                .map(letter -> ShareLoad.position((int) header(letter, "partition"), header(letter, "offset")))
                .collect(Collectors.toSet());
        int[] unfinished = load.neverAccepted()
                .filter(value -> !deadLetters.contains(load.positionOf(value)))
                .toArray();
        System.out.printf(
                "%d records, %d faults: %s, %d dead letters, %d without a value, %d unfinished%n",
                RECORDS,
                FAULTS,
                load,
                deadLetters.size(),
                letters.stream().filter(letter -> letter.value() == null).count(),
                unfinished.length);
        assertThat(load.violations()).isEmpty();
        assertThat(unfinished).isEmpty();
    }

    private static long header(ConsumerRecord<String, String> letter, String name) {
        byte[] text = letter.headers().lastHeader("__dlq.errors." + name).value();
        return Long.parseLong(new String(text, StandardCharsets.UTF_8));
    }

    private static Void write(String servers, int from, int to) {
        Clients.write(
                servers,
                IntStream.range(from, to)
                        .mapToObj(value -> new ProducerRecord<>(TOPIC, "" + value, "" + value))
                        .toList(),
                // If a new producer's first batch dies with its leader, the next leader takes the second one instead.
                Map.of("batch.size", "2000", "max.in.flight.requests.per.connection", "1"));
        return null;
    }

    public static void awaitAllInSync(Admin admin) {
        MixedCluster.eventually()
                .ignoreExceptions()
                .until(() -> Stream.of(TOPIC, DEAD_LETTERS, "__share_group_state", "__consumer_offsets")
                        .flatMap(topic -> Clients.described(admin, topic).stream())
                        .allMatch(partition -> partition.isr().size() == 3));
    }
}
