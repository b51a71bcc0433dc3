package io.highwater.itests.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.console.Http;
import io.highwater.itests.metrics.Dashboards;
import io.highwater.itests.metrics.PromQuery;
import io.highwater.itests.metrics.ScrapedSeries;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.Scrape;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What metrics and the HTTP API say about tiered storage. */
@Tag("long")
@Tag("portable")
class TieringVisibleIT {
    private static final String TOPIC = "orders";
    private static final String COPIES_FAIL = "highwater_tiering_failing_partitions{activity=\"copy\"}";

    /** Small batches, so that there are several segments. */
    private static final Map<String, String> PRODUCER = Map.of("batch.size", "1000");

    @Test
    void metricsAndJsonFollowAStoreThatFailsAndReturns(@TempDir Path directory) throws Exception {
        try (TieredCluster tiered = TieredCluster.start(directory, 1, Map.of("highwater.http.port", "0"))) {
            HighwaterTestCluster cluster = tiered.cluster();
            TestBroker broker = cluster.broker(1);
            cluster.createTopic(TOPIC, 1, 1, TieredCluster.TIERED);
            Clients.writeNumbered(cluster.bootstrapServers(), TOPIC, 0, 500, PRODUCER);
            eventually(() -> assertAllCopied(broker));
            assertThat(Clients.readValues(cluster.bootstrapServers(), TOPIC)).hasSize(500);
            assertThat(ofTopic(Scrape.of(broker), "remotefetchbytes_total")).isPositive();
            assertDocumentedAndEnoughForDashboards(Scrape.of(broker));
            for (String from : List.of("start", "end", "time&at=1")) {
                JsonObject step = Http.json(broker, "/api/records/" + TOPIC + "?in=value&text=123&from=" + from);
                assertThat(step.getJsonArray("records")).as(step.encode()).hasSize(1);
                assertThat(step.getLong("passed")).isEqualTo(500);
            }

            tiered.takeStoreAway();
            Clients.writeNumbered(cluster.bootstrapServers(), TOPIC, 500, 1000, PRODUCER);
            eventually(() -> assertCopiesFail(broker));

            tiered.bringStoreBack();
            eventually(() -> assertAllCopied(broker));
            assertThat(Http.json(broker, "/api/events?kind=TIERING_RESUMED").getJsonArray("events"))
                    .isNotEmpty();
        }
    }

    private static void assertAllCopied(TestBroker broker) {
        JsonObject remote = remote(broker);
        Scrape scrape = Scrape.of(broker);
        assertThat(remote.getString("problem")).isNull();
        assertThat(remote.getLong("localStart")).isPositive().isEqualTo(remote.getLong("copiedEnd"));
        assertThat(remote.getDouble("bytes"))
                .isPositive()
                .isEqualTo(ofTopic(scrape, "remotelogsizebytes"))
                .isEqualTo(ofTopic(scrape, "remotecopybytes_total"))
                .isEqualTo(scrape.value("kafka_server_brokertopicmetrics_remotelogsizebytes"));
        assertThat(remote.getDouble("segments")).isEqualTo(ofTopic(scrape, "remotelogmetadatacount"));
        assertThat(ofTopic(scrape, "remotecopylagbytes")).isZero();
        assertThat(scrape.value(COPIES_FAIL)).isZero();
    }

    private static void assertCopiesFail(TestBroker broker) {
        Scrape scrape = Scrape.of(broker);
        assertThat(scrape.value(COPIES_FAIL)).isEqualTo(1);
        assertThat(ofTopic(scrape, "remotecopyerrors_total")).isPositive();
        assertThat(ofTopic(scrape, "remotecopylagsegments")).isPositive();
        assertThat(remote(broker).getString("problem")).startsWith("Cannot copy a segment");
        assertThat(Http.json(broker, "/api/why?topic=" + TOPIC).encode())
                .contains("TIERING_FAILED", "Tiered storage fails for orders-0. Cannot copy a segment");
    }

    private static void assertDocumentedAndEnoughForDashboards(Scrape scrape) throws IOException {
        ScrapedSeries scraped = new ScrapedSeries(List.of(scrape));
        assertThat(Dashboards.everyQuery().stream().filter(Dashboards::needsTiering))
                .isNotEmpty()
                .allSatisfy(query ->
                        assertThat(PromQuery.parse(query).missingFrom(scraped)).isEmpty());
        String document = Files.readString(Path.of("../docs/reference/metrics.md"));
        assertThat(scrape.series().keySet().stream()
                        .map(series -> series.split("\\{", 2)[0])
                        .filter(name ->
                                name.matches("highwater_tiering_.*|kafka_log_remote_.*|.*topicmetrics_.*remote.*")))
                .isNotEmpty()
                .allMatch(name -> document.contains("| `" + name + "` |") || document.contains("\n" + name + "\n"));
    }

    private static JsonObject remote(TestBroker broker) {
        JsonObject remote = Http.json(broker, "/api/partitions/" + TOPIC + "/0")
                .getJsonArray("replicas")
                .getJsonObject(0)
                .getJsonObject("remote");
        assertThat(remote).isNotNull();
        return remote;
    }

    private static double ofTopic(Scrape scrape, String name) {
        return scrape.value("kafka_server_brokertopicmetrics_" + name + "{topic=\"" + TOPIC + "\"}");
    }

    private static void eventually(ThrowingRunnable assertion) {
        Awaitility.await().atMost(Duration.ofMinutes(1)).untilAsserted(assertion);
    }
}
