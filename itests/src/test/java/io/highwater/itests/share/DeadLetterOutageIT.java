package io.highwater.itests.share;

import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.console.Http;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.Scrape;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class DeadLetterOutageIT {
    private static final String LOST = "highwater_share_dead_letters_total{result=\"lost\"}";

    @Test
    @HighwaterCluster(brokers = 1, config = "highwater.http.port=0")
    void deadLettersWaitUntilTheirTopicIsCreatedAndKeepTheirHeaders(HighwaterTestCluster cluster) throws Exception {
        String servers = cluster.bootstrapServers();
        cluster.createTopic("jobs", 1);
        ShareGroups.configure(
                Clients.admin(cluster),
                "workers",
                Map.of(
                        "share.auto.offset.reset", "earliest",
                        "errors.deadletterqueue.topic.name", "dlq.jobs",
                        "errors.deadletterqueue.copy.record.enable", "true"));
        Header schema = new RecordHeader("schema", new byte[] {7});
        try (var producer = Clients.producer(servers, Map.of());
                KafkaShareConsumer<String, String> consumer =
                        ShareGroups.consumer(servers, "workers", "jobs", Map.of())) {
            producer.send(new ProducerRecord<>("jobs", 0, "key", "value", List.of(schema)))
                    .get();
            ShareGroups.consume(consumer, 1, record -> REJECT);
        }
        await().untilAsserted(
                        () -> assertThat(Http.get(cluster.broker(1), "/api/why").body())
                                .contains("DEAD_LETTERS_WAIT", "it does not exist"));

        cluster.createTopic("dlq.jobs", 1, 1, Map.of("errors.deadletterqueue.group.enable", "true"));

        cluster.awaitRecords("dlq.jobs", 1);
        assertThat(Clients.readAll(servers, "dlq.jobs").getFirst().headers()).startsWith(schema);
        assertThat(Scrape.of(cluster.broker(1)).value(LOST)).isZero();
    }

    /** The topic is offline for longer than one round of attempts, which takes a minute. */
    @Test
    void deadLettersWaitForTheirTopic() throws Exception {
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder()
                .brokers(1)
                .config("highwater.http.port", "0")
                .topic("jobs", 1)
                .start()) {
            String servers = cluster.broker(1).address();
            ShareGroups.configure(
                    Clients.admin(cluster),
                    "workers",
                    Map.of("share.auto.offset.reset", "earliest", "errors.deadletterqueue.topic.name", "dlq.jobs"));
            Clients.writeNumbered(servers, "jobs", 0, 2, Map.of());
            TestBroker other = cluster.addBroker();
            cluster.createTopic(
                    "dlq.jobs", List.of(List.of(other.id())), Map.of("errors.deadletterqueue.group.enable", "true"));
            other.stop();
            try (KafkaShareConsumer<String, String> consumer =
                    ShareGroups.consumer(servers, "workers", "jobs", Map.of())) {
                ShareGroups.consume(consumer, 2, record -> REJECT);
            }

            await().during(Duration.ofSeconds(65))
                    .atMost(Duration.ofSeconds(90))
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> Scrape.of(cluster.broker(1)).value(LOST) == 0);
            other.start();

            assertThat(cluster.awaitRecords("dlq.jobs", 2)).hasSize(2);
        }
    }
}
