package io.highwater.itests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Download;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.sun.net.httpserver.HttpServer;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import io.vertx.core.json.JsonObject;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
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
            assertThat(page).hasURL(Pattern.compile("open=1%3A0"));
            page.reload();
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
            assertThat(SavedRecordsIT.save(page)).hasSize(54);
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
            assertThat(rows.locator("[data-of=time]")).hasText("2026-03-01 12:00:00.000");
            assertThat(page.locator("#search-until")).hasValue("2026-03-01 12:00:00");
            page.locator("#search-case").check();
            find(page, "text", "Müller", "1 matching record");
            find(page, "until", "1/3/2026 12:00", "which number is the month");
            assertThat(live.errors()).isEmpty();
        }
    }

    @Test
    void aTimeKeepsItsMomentInTheAddressTheFileAndAnotherZone(HighwaterTestCluster cluster, Browser browser)
            throws Exception {
        cluster.createTopic("times", 1, 1, Map.of("retention.ms", "-1"));
        long repeatedMs = Instant.parse("2025-10-26T01:30:00Z").toEpochMilli(); // 02:30 in Berlin, for the second time
        write(cluster, "times", repeatedMs - 3_600_000, "first");
        write(cluster, "times", repeatedMs, "second" + " ".repeat(2_000));
        try (LiveViewPage live = LiveViewPage.openIn("Europe/Berlin", browser, cluster.broker(1))) {
            Page page = live.page();
            Locator note = page.locator("#records-note");
            live.goAndWait("#/topics/times/records?from=time&since=2025-10-26+01:30&until=1+s+ago&zone=utc");
            assertThat(note).containsText("1 record. Finished");
            assertThat(page.url()).doesNotContain("ago").contains("until=20", "zone=UTC");

            AtomicReference<Route> held = new AtomicReference<>();
            page.route(url -> url.contains("part=record"), held::set);
            page.locator("#search-save").click();
            page.waitForCondition(() -> held.get() != null);
            page.locator("#search-zone").selectOption("Europe/Berlin");
            assertThat(page.locator(".record [data-of=time]")).hasText("2025-10-26 02:30:00.000");
            assertThat(page.locator("#search-time")).hasValue("2025-10-26 02:30:00 GMT+01:00");
            assertThat(Files.readAllLines(
                            page.waitForDownload(held.get()::resume).path()))
                    .singleElement()
                    .asString()
                    .contains("second");

            live.goAndWait("#/topics/times/records");
            page.locator("#search-from").selectOption("time");
            String inBerlin = page.locator("#search-time").inputValue();
            page.locator("#search-zone").selectOption("UTC");
            assertThat(page.locator("#records-zone")).hasText("Time (UTC)");
            assertThat(page.locator("#search-time").inputValue()).isLessThan(inBerlin);

            page.locator("#search-from").selectOption("offset");
            find(page, "offset", "1,234", "Offset 1,234 is not in partition 0 yet: the next offset there is 2.");
            assertThat(live.errors()).isEmpty();
        }
    }

    @Test
    void aTopicThatIsCreatedAgainIsNotTakenForTheOldOne(HighwaterTestCluster cluster, Browser browser)
            throws Exception {
        cluster.createTopic("again", 1);
        write(cluster, "again", null, "old");
        try (LiveViewPage live = LiveViewPage.open(browser, cluster.broker(1));
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
            Page page = live.page();
            live.go("#/topics/again/records?from=offset&at=0");
            page.locator(".record summary").click();
            admin.deleteTopics(List.of("again")).all().get();
            cluster.awaitSameMetadata();
            cluster.createTopic("again", 1);
            write(cluster, "again", null, "new");

            page.locator(".record button").click();
            assertThat(page.locator(".record [role=status]")).containsText("deleted and created again");
            assertThat(SavedRecordsIT.save(page))
                    .map(each -> each.getString("value"))
                    .containsExactly("old");
            page.reload();
            assertThat(page.locator("#records-note")).containsText("deleted and created again");
            find(page, "text", "new", "1 matching record");
        }
    }

    @Test
    void aValueWithASchemaNamesTheSettingThatDecodesIt(HighwaterTestCluster cluster, Browser browser) throws Exception {
        cluster.createTopic("avro", 1);
        write(cluster, "avro", null, "\0\0\0\0\1a");
        try (LiveViewPage live = LiveViewPage.open(browser, cluster.broker(1))) {
            live.go("#/topics/avro/records");
            live.page().locator(".record summary").click();
            assertThat(live.page().locator(".record dl")).containsText("highwater.schema.registry.url");
        }
    }

    @Test
    void theTailWaitsForASchemaAndTheFileHasTheDecodedRecord(Browser browser) throws Exception {
        CompletableFuture<Void> mayAnswer = new CompletableFuture<>();
        HttpServer registry = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 9_506), 0);
        registry.createContext("/schemas/ids/1", exchange -> {
            mayAnswer.join();
            String body = exchange.getRequestURI().getPath().endsWith("/versions")
                    ? "[{\"subject\":\"avro-value\",\"version\":1}]"
                    : JsonObject.of("schema", "\"string\"").encode();
            try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
            }
        });
        registry.start();
        try (var cluster = HighwaterTestCluster.builder()
                        .config("highwater.http.port", "0")
                        .config("highwater.schema.registry.url", "http://127.0.0.1:9506")
                        .topic("avro", 1)
                        .start();
                LiveViewPage live = LiveViewPage.open(browser, cluster.broker(1))) {
            write(cluster, "avro", null, "\0\0\0\0\1\6pay");
            live.go("#/topics/avro/records?from=now");
            assertThat(live.page().locator("#search-gaps")).containsText("schema");

            mayAnswer.complete(null);

            assertThat(live.page().locator(".record [data-of=value]")).hasText("\"pay\"");
            assertThat(SavedRecordsIT.save(live.page()))
                    .singleElement()
                    .asString()
                    .contains("\"decoded\":", "\"pay\"");
        } finally {
            mayAnswer.complete(null);
            registry.stop(0);
        }
    }

    @Test
    void textRunsInItsOwnDirectionAndTurnsNoOtherAround(HighwaterTestCluster cluster, Browser browser)
            throws Exception {
        cluster.createTopic("scripts", 1);
        String prose = "می\u200cخواهم کتاب\u200cها را با Kafka بخوانم! 👩\u200d💻";
        write(cluster, "scripts", null, prose);
        write(cluster, "scripts", null, "{\"שם\":\"דוד\",\"גיל\":42,\"المدينة\":\"القاهرة\"}");
        try (LiveViewPage live = LiveViewPage.open(browser, cluster.broker(1));
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
            Page page = live.page();
            Locator values = page.locator(".record [data-of=value]");
            live.go("#/topics/scripts/records?from=start");
            assertThat(values).hasCount(2);
            assertThat(values.first().textContent()).isEqualTo(prose);
            assertThat(values.last().locator("bdi").all())
                    .map(each -> each.boundingBox().x)
                    .hasSize(5)
                    .isSorted();
            page.locator(".record summary").all().forEach(Locator::click);
            live.assertFitsBothScreens("scripts");
            find(page, "text", "کتاب\u200cها", "1 matching record");
            find(page, "text", "\"שם\": \"דוד", "1 matching record");

            admin.alterConsumerGroupOffsets(
                            "\u202egroup-abc", Map.of(new TopicPartition("scripts", 0), new OffsetAndMetadata(0)))
                    .all()
                    .get();
            live.go("#/groups");
            page.locator("#groups a").getByText("\\u202egroup-abc").click();
            assertThat(page.locator("#group-title")).containsText("\\u202egroup-abc");
            assertThat(page.locator("html").textContent()).doesNotContain("\u202e");
            assertThat(live.errors()).isEmpty();
        }
    }

    private static void write(HighwaterTestCluster cluster, String topic, Long timestamp, String value)
            throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.bootstrapServers()),
                new StringSerializer(),
                new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, 0, timestamp, "key", value))
                    .get();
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
