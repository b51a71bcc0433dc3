package io.highwater.itests.why;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.console.Http;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.Scrape;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A coordinator meets a record that it cannot read. */
@Tag("long")
@HighwaterCluster(
        brokers = 1,
        config = {"highwater.http.port=0", "offsets.topic.num.partitions=2", "transaction.state.log.num.partitions=2"})
class FailedLoadIT {
    private static final String METRIC = "highwater_broker_failed_coordinators";

    @Test
    void itsStateIsNotKnownAndEachViewNamesThePartition(HighwaterTestCluster cluster) throws Exception {
        TestBroker broker = cluster.broker(1);
        Admin admin = Clients.admin(cluster);
        cluster.createTopic("orders", 1);
        for (String group : List.of("a", "b")) {
            admin.alterConsumerGroupOffsets(group, Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0)))
                    .all()
                    .get();
        }
        admin.fenceProducers(List.of("payer")).all().get();
        assertThat(Scrape.of(broker).value(METRIC)).isZero();
        try (var producer = Clients.producer(cluster.bootstrapServers(), Map.of("client.id", "__admin_client"))) {
            // Each key has a known type, and nothing behind it. Partition 1 has group a.
            producer.send(new ProducerRecord<>("__consumer_offsets", 1, "\0\1", "x"))
                    .get();
            producer.send(new ProducerRecord<>("__transaction_state", 0, "\0\0", "x"))
                    .get();
        }

        broker.restart();

        await().until(() -> Scrape.of(broker).value(METRIC) == 2);
        assertThat(Http.get(broker, "/readyz?verbose").body())
                .contains("COORDINATOR_FAILED", "__consumer_offsets-1", "__transaction_state-0");
        await().untilAsserted(
                        () -> assertThat(Http.json(broker, "/api/why?group=b").getString("summary"))
                                .doesNotContain("no group", "not known"));
        JsonObject why = Http.json(broker, "/api/why?group=a");
        assertThat(why.getString("summary")).contains("is not known");
        assertThat(why.encode()).contains("COORDINATOR_FAILED", "__consumer_offsets-1", "Could not read");
        assertThat(Http.json(broker, "/api/why").encode()).contains("could not load some of its groups");
        assertThat(Http.json(broker, "/api/groups").encode()).contains("\"complete\":false");
        assertThatThrownBy(() -> admin.listGroups().all().get()).hasCauseInstanceOf(NotCoordinatorException.class);
    }
}
