package io.highwater.itests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Download;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.LongSerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Finding, opening, saving and following records. */
@ExtendWith(Chromium.class)
@HighwaterCluster(config = "highwater.http.port=0")
class RecordsPageIT {
    private static final String JSON =
            "{\"id\":12345678901234567890,\"id\":1.0e400,\"to\":[\"Zoë, \\\"{ <b>&;+\",[ ]]}";

    @Test
    void aRecordIsFoundOpenedSavedAndFollowed(HighwaterTestCluster cluster, Browser browser) throws Exception {
        cluster.createTopic("orders", 2);
        try (LiveViewPage live = LiveViewPage.open(browser, cluster.broker(1));
                Writer writer = new Writer(cluster);
                var producer = new KafkaProducer<>(
                        Map.<String, Object>of(
                                "bootstrap.servers", cluster.bootstrapServers(), "transactional.id", "shop"),
                        new StringSerializer(),
                        new StringSerializer())) {
            Page page = live.page();
            Locator rows = page.locator(".record");
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("orders", 1, "order-1", JSON)).get();
            producer.commitTransaction();
            Writer.await(writer.send("orders", 0, 70));

            live.showTopic("orders");
            page.locator("#topic-records").click();
            assertThat(rows).hasCount(50);
            page.locator("#records-more").click();
            assertThat(rows).hasCount(71);

            page.locator("#search-text").fill("<b>&;+");
            page.keyboard().press("Enter");
            assertThat(rows).hasCount(1);
            page.reload();
            assertThat(page.locator("#records-note")).containsText("1 matching record. Finished");
            rows.locator("summary").click();
            assertThat(rows.locator("pre")).containsText("\"to\": [");
            assertThat(rows.locator("pre").textContent()).isEqualTo("""
                    {
                      "id": 12345678901234567890,
                      "id": 1.0e400,
                      "to": [
                        "Zoë, \\"{ <b>&;+",
                        []
                      ]
                    }""");
            assertThat(Files.readString(
                            page.waitForDownload(rows.locator("button")::click).path()))
                    .isEqualTo(JSON);
            live.assertFitsBothScreens("record");

            page.goBack();
            assertThat(rows).hasCount(50);
            page.locator("#search-from").selectOption("now");
            assertThat(page.locator("#records-note")).containsText("Following new records. 50 records");
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("orders", 1, "order-2", null)).get();
            assertThat(rows.first().locator(".badge")).hasText("open");
            producer.abortTransaction();
            assertThat(rows.first().locator(".badge")).hasText("aborted");

            page.locator("#search-stop").click();
            assertThat(page.locator("#records-note")).containsText("Stopped");
            Writer.await(writer.send("orders", 0, 3));
            page.locator("#search-stop").click();
            assertThat(rows).hasCount(54);
            live.assertFitsBothScreens("tail");
            assertThat(live.errors()).isEmpty();
        }
    }

    @Test
    void aDeadLetterIsFoundAsItIsReadAndSavedWhole(HighwaterTestCluster cluster, Browser browser) throws Exception {
        cluster.createTopic("dead", 1, 1, Map.of("retention.ms", "-1")); // its records have an old time
        String value = "{\"name\":\"M\\u00fcller\",\"to\":[1,{\"city\":\"Oslo\"}]}";
        String trace = "at Billing.pay\n".repeat(100) + "Caused by: <b>duplicate</b> key";
        long noonMs = Instant.parse("2026-03-01T12:00:00Z").toEpochMilli();
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.bootstrapServers()),
                new LongSerializer(),
                new StringSerializer())) {
            var letter = new ProducerRecord<>("dead", 0, noonMs, 4711L, value);
            IntStream.range(0, 20).forEach(i -> letter.headers().add("attempt", new byte[] {0, 0, 0, (byte) i}));
            letter.headers().add("trace", trace.getBytes(StandardCharsets.UTF_8));
            producer.send(letter).get();
            producer.send(new ProducerRecord<>("dead", 0, noonMs + 60_000, 1L, "MÜLLER"))
                    .get();
        }
        try (LiveViewPage live = LiveViewPage.openIn("Asia/Tokyo", browser, cluster.broker(1))) {
            Page page = live.page();
            Locator rows = page.locator(".record");
            live.go("#/topics/dead/records");
            rows.last().locator("summary").click();
            assertThat(rows.last().locator("dd [data-of=header]")).hasCount(21);
            String shown = rows.last().locator("pre").last().textContent();
            for (String text : List.of(shown.replace("\n", " "), "4711", "<B>DUPLICATE</B>")) {
                find(page, "text", text, "1 matching record");
            }
            assertThat(rows.locator("[data-of=match] mark")).hasText("<b>duplicate</b>");
            assertThat(rows.locator("[data-of=time]")).hasText("2026-03-01 21:00:00.000");
            rows.locator("summary").click();
            assertThat(rows.locator("dd [data-of=header]")).hasCount(21);
            assertThat(rows.locator("dd [data-of=header] pre").textContent()).isEqualTo(trace);
            live.assertFitsBothScreens("dead-letter");

            find(page, "text", "Oslo\"}]}", "1 matching record");
            assertThat(rows.locator("[data-of=match]")).hasCount(0); // the line of a wide window shows it
            page.setViewportSize(1000, 900);
            find(page, "text", "Oslo\"}]", "1 matching record");
            assertThat(rows.locator("[data-of=match]")).containsText("In the value");

            find(page, "text", "müller", "2 matching records");
            Download file = page.waitForDownload(page.locator("#search-save")::click);
            List<JsonObject> lines = Files.readAllLines(file.path()).stream()
                    .map(JsonObject::new)
                    .toList();
            assertThat(file.suggestedFilename()).isEqualTo("dead.jsonl");
            assertThat(lines).map(each -> each.getString("value")).containsExactly(value, "MÜLLER");
            assertThat(lines.get(0).getJsonArray("headers").getJsonObject(20).getString("value"))
                    .isEqualTo(trace);
            assertThat(page.locator("#search-saved")).hasText("Saved 2 records.");

            find(page, "until", "2026-03-01 21:00", "1 matching record");
            page.locator("#search-zone").selectOption("UTC");
            assertThat(rows.locator("[data-of=time]"))
                    .hasText(new String[] {"2026-03-01 12:01:00.000", "2026-03-01 12:00:00.000"});
            page.locator("#search-case").check();
            find(page, "text", "Müller", "1 matching record");
            find(page, "until", "1/3/2026 12:00", "which number is the month");
            assertThat(live.errors()).isEmpty();
        }
    }

    /** Returns when the page has begun that search, and says this of it. */
    private static void find(Page page, String field, String text, String outcome) {
        page.evaluate(
                "void (window.begun = new Promise((done) => addEventListener('hashchange', () => done(), {once: true})))");
        page.locator("#search-" + field).fill(text);
        page.keyboard().press("Enter");
        // waitForFunction would poll with eval, which the page's policy forbids.
        page.evaluate("window.begun");
        assertThat(page.locator("#records-note")).containsText(outcome);
    }
}
