package io.highwater.itests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The list, the saved file and a consumer agree on random logs. {@code -Dhighwater.search.seeds=N} tries more. */
@ExtendWith(Chromium.class)
@HighwaterCluster(brokers = 2, config = "highwater.http.port=0")
class SavedRecordsIT {
    private static final int SEEDS = Integer.getInteger("highwater.search.seeds", 1);
    private static final String ROWS = """
            rows => rows.map((row) => ['partition', 'offset'].map((each) => row.querySelector(`[data-of=${each}]`).textContent)
                .join(':') + ' ' + (row.dataset.transaction ?? null))""";

    private record Search(String query, Predicate<ConsumerRecord<byte[], byte[]>> wants) {}

    @Test
    void theListTheFileAndAConsumerAgree(HighwaterTestCluster cluster, Browser browser) throws Exception {
        try (LiveViewPage live = LiveViewPage.open(browser, cluster.broker(1))) {
            for (int seed = 0; seed < SEEDS; seed++) {
                Random random = new Random(31L * seed + 7);
                try (RandomLog log = new RandomLog(cluster, "seed-" + seed, random)) {
                    log.write();
                    check(live, log, searches(random));
                }
            }
            assertThat(live.errors()).isEmpty();
        }
    }

    @Test
    void aFailedRequestLeavesNoHoleInACommittedTransaction(HighwaterTestCluster cluster, Browser browser)
            throws Exception {
        cluster.createTopic("holes", 1);
        Map<String, Object> settings =
                Map.of("bootstrap.servers", cluster.bootstrapServers(), "transactional.id", "holes");
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            for (String value : List.of("first", "x".repeat(2_000), "last")) {
                producer.send(new ProducerRecord<>("holes", value)).get();
            }
            producer.commitTransaction();
        }
        try (var consumer = new KafkaConsumer<>(
                Map.<String, Object>of(
                        "bootstrap.servers",
                        cluster.bootstrapServers(),
                        "isolation.level",
                        "read_committed",
                        "auto.offset.reset",
                        "earliest"),
                new StringDeserializer(),
                new StringDeserializer())) {
            var partition = new TopicPartition("holes", 0);
            consumer.assign(List.of(partition));
            while (consumer.position(partition) == 0) { // the marker is written after the commit has returned
                var unused = consumer.poll(Duration.ofMillis(100));
            }
        }
        try (LiveViewPage live = LiveViewPage.open(browser, cluster.broker(1))) {
            Page page = live.page();
            Queue<Consumer<Route>> answers =
                    new ArrayDeque<>(List.of(status(503), Route::abort, Route::resume, status(404)));
            page.route(
                    url -> url.contains("part=record"),
                    route -> requireNonNullElse(answers.poll(), status(503)).accept(route));
            live.goAndWait("#/topics/holes/records?from=start");
            assertThat(page.locator(".record[data-transaction=COMMITTED]")).hasCount(3);

            assertThat(save(page)).map(SavedRecordsIT::placeOf).containsExactly("0:0", "0:1", "0:2");
            assertThat(page.locator("#search-saved")).hasText("Saved 3 records.");

            assertThat(save(page)).map(SavedRecordsIT::placeOf).containsExactly("0:0");
            assertThat(page.locator("#search-saved")).containsText("only a part of a transaction");

            page.locator("#search-save").click();
            assertThat(page.locator("#search-saved")).containsText("Waiting, because");
            assertThat(save(page)).map(SavedRecordsIT::placeOf).containsExactly("0:0");
        }
    }

    private static Consumer<Route> status(int status) {
        return route -> route.fulfill(new Route.FulfillOptions().setStatus(status));
    }

    private static List<Search> searches(Random random) {
        long sinceMs = RandomLog.FIRST_MS + random.nextInt(RandomLog.SPAN_MS / 2);
        long untilMs = sinceMs + RandomLog.SPAN_MS / 3;
        return List.of(
                new Search(
                        "from=time&since=" + Instant.ofEpochMilli(sinceMs) + "&until=" + Instant.ofEpochMilli(untilMs),
                        each -> each.timestamp() >= sinceMs && each.timestamp() <= untilMs),
                new Search("from=start&in=key&text=red", each -> new String(each.key(), UTF_8).contains("red")),
                new Search("", each -> true));
    }

    private static void check(LiveViewPage live, RandomLog log, List<Search> searches) throws Exception {
        Page page = live.page();
        List<ConsumerRecord<byte[], byte[]>> all = log.consume("read_uncommitted");
        Map<String, String> outcomes = new HashMap<>(log.outcomes());
        List<JsonObject> lines = List.of();
        List<Path> files = new ArrayList<>();
        for (Search search : searches) {
            String name = log.topic() + "?" + search.query;
            var wanted = all.stream().filter(search.wants).toList();
            List<String> marked = wanted.stream()
                    .map(each -> placeOf(each) + " " + outcomes.get(placeOf(each)))
                    .toList();
            live.goAndWait("#/topics/" + log.topic() + "/records?" + search.query);
            assertThat(page.locator("#view-records:not([data-search=running])")).isVisible();
            if (search.query.isEmpty()) {
                log.commitWithMore(); // in the middle of the last search, which neither gains records nor a part
                // of these
            }

            files.add(download(page));
            lines = linesOf(files.get(files.size() - 1));
            assertThat(page.locator("#search-saved")).containsText("Saved ");
            assertThat(page.locator("#search-saved").textContent().contains("only a part of a transaction"))
                    .isEqualTo(marked.stream().anyMatch(each -> each.endsWith("OPEN")));
            while (page.locator("#records-more").isVisible()) {
                page.locator("#records-more").click();
                assertThat(page.locator("#view-records:not([data-search=running])"))
                        .isVisible();
            }

            assertThat(((List<?>) page.locator(".record").evaluateAll(ROWS))
                            .stream().map(String::valueOf))
                    .as("the list of %s", name)
                    .containsExactlyInAnyOrderElementsOf(marked);
            assertThat(lines.stream().map(each -> placeOf(each) + " " + each.getString("transaction")))
                    .as("the file of %s", name)
                    .containsExactlyElementsOf(marked);
            for (int i = 0; i < wanted.size(); i++) {
                assertThat(contentOf(lines.get(i)).equals(contentOf(wanted.get(i))))
                        .as("%s in the file of %s is whole", marked.get(i), name)
                        .isTrue();
            }
        }
        List<JsonObject> committed = lines.stream()
                .filter(each -> each.getString("transaction") == null
                        || each.getString("transaction").equals("COMMITTED"))
                .toList();
        assertThat(log.replay(files.get(files.size() - 1)).stream()
                        .map(SavedRecordsIT::contentOf)
                        .toList()
                        .equals(committed.stream()
                                .map(SavedRecordsIT::contentOf)
                                .toList()))
                .as("produce --json writes the committed records of %s", log.topic())
                .isTrue();
        assertThat(committed.stream().map(SavedRecordsIT::placeOf))
                .as("the committed records of %s", log.topic())
                .containsExactlyElementsOf(log.consume("read_committed").stream()
                        .map(SavedRecordsIT::placeOf)
                        .filter(place -> outcomes.containsKey(place) && !"OPEN".equals(outcomes.get(place)))
                        .toList());
    }

    static List<JsonObject> save(Page page) throws IOException {
        return linesOf(download(page));
    }

    private static Path download(Page page) {
        return page.waitForDownload(page.locator("#search-save")::click).path();
    }

    private static List<JsonObject> linesOf(Path file) throws IOException {
        return Files.readAllLines(file).stream().map(JsonObject::new).toList();
    }

    private static String placeOf(ConsumerRecord<?, ?> record) {
        return record.partition() + ":" + record.offset();
    }

    private static String placeOf(JsonObject line) {
        return line.getInteger("partition") + ":" + line.getLong("offset");
    }

    private static List<String> contentOf(ConsumerRecord<byte[], byte[]> record) {
        List<String> parts =
                new ArrayList<>(List.of("" + record.timestamp(), base64(record.key()), base64(record.value())));
        record.headers().forEach(each -> parts.addAll(List.of(base64(each.key()), base64(each.value()))));
        return parts;
    }

    private static List<String> contentOf(JsonObject line) {
        List<String> parts = new ArrayList<>(List.of("" + line.getLong("timestamp")));
        Stream.concat(Stream.of(line), line.getJsonArray("headers").stream().map(JsonObject.class::cast))
                .forEach(each -> parts.addAll(List.of(base64(each.getValue("key")), base64(each.getValue("value")))));
        return parts;
    }

    private static String base64(Object part) {
        if (part instanceof JsonObject binary) {
            return binary.getString("base64");
        }
        return part == null
                ? "(null)"
                : Base64.getEncoder()
                        .encodeToString(part instanceof String text ? text.getBytes(UTF_8) : (byte[]) part);
    }
}
