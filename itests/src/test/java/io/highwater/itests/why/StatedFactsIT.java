package io.highwater.itests.why;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.console.Http;
import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code why} states about members, commits, lag and topics. Each broker gives the same answer. */
@HighwaterCluster(
        brokers = 2,
        config = {"highwater.http.port=0", "offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1"})
@Tag("long")
@Tag("portable")
@Tag("gate")
class StatedFactsIT {
    private final HighwaterTestCluster cluster;
    private final Admin admin;

    StatedFactsIT(HighwaterTestCluster cluster) {
        this.cluster = cluster;
        this.admin = Clients.admin(cluster);
    }

    @Test
    void aTopicSaysWhoDeletedItAndWhoBroughtItBack() throws Exception {
        admin.createTopics(List.of(new NewTopic("orders", 2, (short) 1))).all().get();
        admin.createPartitions(Map.of("orders", NewPartitions.increaseTo(6)))
                .all()
                .get();
        assertSays("topic=orders", "on 127.0.0.1 created it, with 2 partitions.", "added to its 2 partitions");

        admin.deleteTopics(List.of("orders")).all().get();
        try (var producer = Clients.producer(cluster.bootstrapServers(), Map.of("client.id", "forgotten"))) {
            producer.send(new ProducerRecord<>("orders", "value")).get();
        }

        assertSays(
                "topic=orders",
                "client \"forgotten\" on 127.0.0.1 created it by its first use",
                "and 1 partition.",
                "deleted an earlier topic of this name, which had 6 partitions.");
        assertThat(answer(cluster.broker(1), "topic=orders")).doesNotContain("added to", "created it, with");
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void aGroupSaysWhatEachMemberWantsAndHas(String protocol) {
        String mails = protocol + "-mails";
        String bills = protocol + "-bills";
        cluster.createTopic(mails, 2);
        cluster.createTopic(bills, 1);
        try (var mailer = consumer(protocol, "mailer", protocol);
                var biller = consumer(protocol, "biller", protocol)) {
            mailer.subscribe(List.of(mails));
            biller.subscribe(List.of(bills));
            Stage.eventually().pollInSameThread().until(() -> {
                List.of(mailer, biller).forEach(each -> each.poll(Duration.ofMillis(20)));
                return mailer.assignment().size() == 2 && biller.assignment().size() == 1;
            });

            assertSays(
                    "group=" + protocol,
                    "subscribe to different topics: 1 to \"" + bills + "\" and 1 to \"" + mails + "\"",
                    "Member \"mailer\" on 127.0.0.1 subscribes to \"" + mails + "\", and has partitions 0, 1 of");
        }
    }

    @Test
    void aGroupSaysWhoHasCommittedAndWhatItsLagConsistsOf() throws Exception {
        cluster.createTopic("payments", 1);
        try (var producer = Clients.producer(cluster.bootstrapServers(), Map.of("transactional.id", "teller"));
                var consumer = consumer("billing", "reader", "classic")) {
            producer.initTransactions();
            write(producer, producer::commitTransaction);
            commit(consumer, 1);
            assertSays(
                    "group=billing",
                    "1 record behind (only transaction markers)",
                    "the logs have only 1 transaction marker",
                    "client \"reader\" on 127.0.0.1 made its last commit, without being a member: offset 1 of payments-0.");
            assertThat(answer(cluster.broker(1), "group=billing")).doesNotContain("back from");

            commit(consumer, 0);
            assertSays(
                    "group=billing",
                    "moved the commit in payments-0 back from offset 1 to 0",
                    "payments-0 (2 records). Only the last record is left.",
                    "includes 1 transaction marker");

            write(producer, producer::abortTransaction);
            commit(consumer, 2);
            assertSays("group=billing", "payments-0 (2 records). All of it is aborted");

            try (var rival = consumer("billing", "rival", "classic")) {
                commit(rival, 2);
            }
            assertSays("group=billing", "client \"reader\" on 127.0.0.1 committed in payments-0 too.");
        }
    }

    @Test
    void aGroupWithAnUnusedPartitionIsBehindOnlyByItsMarkers() throws Exception {
        cluster.createTopic("refunds", 2);
        try (var producer = Clients.producer(cluster.bootstrapServers(), Map.of("transactional.id", "clerk"));
                var consumer = consumer("refunding", "reader", "consumer")) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("refunds", 0, "key", "value")).get();
            producer.commitTransaction();
            consumer.subscribe(List.of("refunds"));
            Stage.eventually().pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(20));
                return consumer.assignment().size() == 2;
            });

            consumer.commitSync(Map.of(new TopicPartition("refunds", 0), new OffsetAndMetadata(1)));

            assertSays("group=refunding", "and 1 record behind (only transaction markers) where it has committed.");
        }
    }

    private static void write(KafkaProducer<String, String> producer, Runnable end) throws Exception {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("payments", "value")).get();
        end.run();
    }

    private static void commit(KafkaConsumer<String, String> consumer, long offset) {
        consumer.commitSync(Map.of(new TopicPartition("payments", 0), new OffsetAndMetadata(offset)));
    }

    private KafkaConsumer<String, String> consumer(String group, String client, String protocol) {
        return Clients.consumer(
                cluster.bootstrapServers(),
                Map.of(
                        "group.id",
                        group,
                        "client.id",
                        client,
                        "group.protocol",
                        protocol,
                        "enable.auto.commit",
                        "false"));
    }

    private void assertSays(String query, String... words) {
        for (TestBroker broker : cluster.brokers()) {
            Stage.eventually()
                    .untilAsserted(() -> assertThat(answer(broker, query)).contains(words));
        }
    }

    private static String answer(TestBroker broker, String query) {
        JsonObject report = Http.json(broker, "/api/why?" + query);
        return Stage.objects(report, "findings").stream()
                .map(each -> each.getString("text"))
                .collect(Collectors.joining("\n", report.getString("summary") + "\n", ""));
    }
}
