package io.highwater.itests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.highwater.itests.browser.LiveViewPage.picture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import io.highwater.harness.OwnThread;
import io.highwater.testkit.HeldRequests;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The verdict, members, sizes and records. {@code -Dhighwater.screenshots=DIRECTORY} saves pictures of them. */
@ExtendWith(Chromium.class)
class VerdictPageIT {
    private static final String LOGIN =
            "org.apache.kafka.common.security.plain.PlainLoginModule required username=broker password=hidden";
    private static final String IS_ANY_CUT_OFF = """
            all => all.some((each) => each.scrollWidth > each.clientWidth + 1 || each.scrollHeight > each.clientHeight + 1
                || each.offsetHeight > each.parentElement.offsetHeight)""";
    private static final String MARKUP = "<img src=x onerror=alert(1)>";

    @Test
    @HighwaterCluster(brokers = 3, config = "highwater.http.port=0")
    void thePageSaysWhatIsWrongAndWhatItNoLongerKnows(HighwaterTestCluster cluster, Browser browser) {
        cluster.createTopic("orders", List.of(List.of(1, 2, 3), List.of(2, 3, 1)), Map.of("min.insync.replicas", "2"));
        try (LiveViewPage live = LiveViewPage.open(browser, cluster.broker(1), 1440, 1000);
                Writer writer = new Writer(cluster)) {
            Page page = live.page();
            live.showTopic("orders");
            Writer.await(writer.send("orders", 0, 40));
            Writer.await(writer.send("orders", 1, 25));
            assertThat(page.locator("#verdict")).hasAttribute("data-level", "well");
            assertThat(page.locator("#topic-usage")).containsText("records/s");
            assertThat(page.locator("[data-space='3']")).containsText(Pattern.compile(" of .* free"));
            assertThat(page.evaluate("(nav => nav.scrollHeight - nav.clientHeight)(document.querySelector('nav'))"))
                    .isEqualTo(0);
            picture(page, "healthy");

            cluster.broker(3).kill();
            assertThat(page.locator("#verdict-lines li").first())
                    .containsText("Broker 3 does not answer, and the controller has fenced it");
            assertThat(page.locator("[data-space='3']")).containsText("when it last answered");
            assertThat(page.locator("#verdict")).hasAttribute("data-level", "trouble");
            assertThat(page.locator("#sum-at-min[data-bad=warning]")).hasText("2");
            assertThat(page.locator("#topic-usage")).containsText("at least");
            Writer.await(writer.send("orders", 0, 12));
            live.awaitMarks(live.card("orders", 0), 52, 52);
            // The leader's own proposal may come second, and its refusal is then the newest event.
            assertThat(page.locator("#events li[data-loss]:has-text('ISR shr')").first())
                    .isAttached();
            picture(page, "one-dead");
            live.goAndWait("#/topics");
            page.locator("#event-kinds").selectOption("trouble");
            assertThat(page.locator("#events [data-kind=ISR_UPDATED]").first()).isAttached();
            page.locator("#event-kinds").selectOption("all");
            live.showTopic("orders");

            cluster.broker(2).kill();
            assertThat(page.locator("#verdict-lines li").first()).containsText("No active controller: 1 of 3 voters");
            assertThat(page.locator("#verdict-summary"))
                    .containsText(Pattern.compile("^Clients cannot write with acks=all to any of the 2 partitions"));
            assertThat(page.locator("#verdict-summary")).isInViewport();
            assertThat(page.locator("#verdict-lines")).containsText("writes with acks=all wait");
            assertThat(page.locator("#sum-controller")).hasText("none");
            assertThat(page.locator("#sum-offline")).hasText("not known");
            assertThat(live.card("orders", 1)).hasAttribute("data-state", "unknown");
            assertThat(page.locator("#sum-brokers")).hasText("not known");
            assertThat(page.locator("#brokers [data-broker='2']")).containsText("stopped, cut off or overloaded");
            picture(page, "quorum-lost");

            page.setViewportSize(390, 844);
            picture(page, "quorum-lost-narrow");
            assertThat(page.locator("#verdict, #verdict-lines li:first-child, nav, #topic-usage, #brokers li")
                            .evaluateAll(IS_ANY_CUT_OFF))
                    .isEqualTo(false);
            live.go("#/topics"); // a phone shows the brokers only here
            assertThat(page.locator("#brokers")).isVisible();
            assertThat(page.locator("#brokers li").evaluateAll(IS_ANY_CUT_OFF)).isEqualTo(false);
            assertThat(live.errors()).isEmpty();
        }
    }

    @Test
    @HighwaterCluster(brokers = 3, config = "highwater.http.port=0")
    void theVerdictIsNotGreenOnceTheHeaderKnowsOfAFreeze(HighwaterTestCluster cluster, Browser browser)
            throws Exception {
        cluster.createTopic("orders", 3, 3);
        try (LiveViewPage live = LiveViewPage.open(browser, cluster.broker(1), 1280, 900);
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
            admin.alterConsumerGroupOffsets(
                            "billing", Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0)))
                    .all()
                    .get();
            admin.fenceProducers(List.of("shop")).all().get();
            Page page = live.page();
            assertThat(page.locator("#verdict")).hasAttribute("data-level", "well");

            cluster.broker(2).pause();
            cluster.broker(3).pause();

            assertThat(page.locator("#sum-controller")).hasText("none");
            inEachView(page, "just-frozen", () -> {
                assertThat(page.locator("#verdict").getAttribute("data-level")).isNotEqualTo("well");
                assertThat(page.locator("#main").innerText())
                        .doesNotContain("Nothing found", "No transaction is open", "There are no", "There is no such");
            });
            cluster.broker(2).resume();
            cluster.broker(3).resume();
            assertThat(page.locator("#verdict")).hasAttribute("data-level", "well");
        }
    }

    @Test
    void aNodeWithoutAQuorumShowsNoEmptyCluster(Browser browser) throws Exception {
        int port = 9_504; // below those that the kit and the other tests choose
        try (var cluster = HighwaterTestCluster.builder()
                        .brokers(3)
                        .config(1, "highwater.http.port", "" + port)
                        .topic("orders", 1)
                        .start();
                Page page = browser.newPage()) {
            cluster.brokers().forEach(TestBroker::kill);
            Thread alone = Thread.ofPlatform().start(cluster.broker(1)::start);
            await().ignoreExceptions()
                    .pollInSameThread()
                    .until(() -> page.navigate("http://127.0.0.1:" + port + "/").ok());

            inEachView(page, "alone", () -> {
                assertThat(page.locator("#verdict-summary")).containsText("waits for a quorum");
                assertThat(page.locator("#unread")).isVisible();
                assertThat(page.locator("#main")).isHidden();
                assertThat(page.locator("#sum-partitions")).hasText("not known");
            });

            cluster.broker(2).start();
            alone.join();
            assertThat(page.locator("#main")).containsText("orders");
            assertThat(page.locator("#unread")).isHidden();
        }
    }

    @Test
    @HighwaterCluster(
            brokers = 4,
            config = {"highwater.http.port=0", "broker.rack=europe-west-1a-hall-3-row-17"})
    void noStepOfADrainIsRedAndNoCardIsCutOff(HighwaterTestCluster cluster, Browser browser) throws Exception {
        cluster.createTopic("orders", List.of(List.of(2, 1), List.of(1, 2)), Map.of());
        try (LiveViewPage live = LiveViewPage.open(browser, cluster.broker(1), 1440, 1000);
                Writer writer = new Writer(cluster)) {
            Page page = live.page();
            live.showTopic("orders");
            Writer.await(writer.send("orders", 0, 40));
            Writer.await(writer.send("orders", 1, 25));
            // A new replica then has to begin its log at another offset than 0.
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
                admin.deleteRecords(Map.of(new TopicPartition("orders", 0), RecordsToDelete.beforeOffset(10)))
                        .all()
                        .get();
            }
            List<HeldRequests> copies = Stream.of(3, 4)
                    .map(id -> cluster.broker(2)
                            .requests("FETCH")
                            .fromBroker(id)
                            .onTopic("orders")
                            .hold())
                    .toList();

            CompletableFuture<Void> drained = OwnThread.run(() -> cluster.drain(2));

            assertThat(live.card("orders", 0).locator("[data-role=arriving]")).hasCount(1);
            assertThat(live.card("orders", 0)).hasAttribute("data-state", "well");
            assertThat(page.locator("#brokers [data-broker='2']")).containsText("being drained");
            assertThat(page.locator("main")).containsText("2 replicas each");
            picture(page, "draining");
            copies.forEach(HeldRequests::close);
            drained.join();

            assertThat(page.locator("#brokers [data-broker='2']")).containsText("running · drained");
            assertThat(page.locator("#events li[data-kind=MOVED]").first()).isAttached();
            assertThat(page.locator("#events li[data-kind=ALIGNED]").first()).isAttached();
            picture(page, "drained");
            assertThat(page.locator("#events li:is([data-family=trouble], [data-loss])"))
                    .hasCount(0);
            assertThat(page.locator("#events time")
                            .evaluateAll(
                                    "all => all.every((each, i) => i === 0 || each.dateTime <= all[i - 1].dateTime)"))
                    .isEqualTo(true);
            assertThat(page.locator("#brokers p")
                            .evaluateAll("all => all.some((each) => each.scrollWidth > each.clientWidth)"))
                    .isEqualTo(false);
            assertThat(live.errors()).isEmpty();
        }
    }

    @Test
    @HighwaterCluster(config = "highwater.http.port=0")
    void recordsAndMembersStayText(HighwaterTestCluster cluster, Browser browser) throws Exception {
        cluster.createTopic("orders", 2);
        try (LiveViewPage live = LiveViewPage.open(browser, cluster.broker(1), 1440, 1000);
                var producer = new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", cluster.bootstrapServers()),
                        new ByteArraySerializer(),
                        new ByteArraySerializer());
                var consumer = new KafkaConsumer<>(
                        Map.<String, Object>of(
                                "bootstrap.servers",
                                cluster.bootstrapServers(),
                                "group.id",
                                "billing",
                                "client.id",
                                MARKUP),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer())) {
            Page page = live.page();
            live.showTopic("orders");
            byte[] markup = MARKUP.getBytes(StandardCharsets.UTF_8);
            for (byte[] value : List.of(
                    markup,
                    new byte[] {0, (byte) 0xfe, 'a'},
                    "x".repeat(1_000_000).getBytes(StandardCharsets.UTF_8))) {
                var record = new ProducerRecord<>("orders", 0, markup, value);
                record.headers().add(MARKUP, markup);
                producer.send(record).get();
            }

            live.card("orders", 0).locator("button.open").click();
            page.locator("#records-read").click();

            Locator values = page.locator("#records [data-of=value]");
            assertThat(values).hasText(new String[] {"x".repeat(1_024) + "… (976.6 KiB in all)", "00 fe 61", MARKUP});
            values.nth(1).click();
            values.nth(2).click();
            assertThat(page.locator("#records pre")).hasText(new String[] {"00 fe 61", MARKUP});
            assertThat(page.locator("#records [data-of=header]").first()).hasText(MARKUP + ": " + MARKUP);
            picture(page, "records");

            consumer.subscribe(List.of("orders"));
            Instant deadline = Instant.now().plusSeconds(60);
            while (consumer.assignment().isEmpty() && Instant.now().isBefore(deadline)) {
                consumer.poll(Duration.ofMillis(100));
            }
            live.go("#/groups/billing");
            assertThat(page.locator("#group-members tbody :is(th, td)"))
                    .hasText(new String[] {MARKUP, "127.0.0.1", "orders 0, 1"});
            picture(page, "members");
            assertThat(page.locator("main img, dialog img")).hasCount(0);
            assertThat(live.errors()).isEmpty();
        }
    }

    @Test
    @HighwaterCluster(
            config = {
                "highwater.http.port=0",
                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users=User:ANONYMOUS;User:broker",
                "highwater.http.login.required=false",
                "listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                "sasl.enabled.mechanisms=PLAIN",
                "sasl.mechanism.inter.broker.protocol=PLAIN",
                "listener.name.plaintext.plain.sasl.jaas.config=" + LOGIN + " user_broker=hidden user_guest=open;"
            })
    void aUserWithoutReadSeesNoRecords(HighwaterTestCluster cluster, Browser browser) throws Exception {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                cluster.bootstrapServers(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                LOGIN + ";");
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("orders", "secret")).get();
        }
        try (LiveViewPage live = LiveViewPage.openAs(browser, cluster.broker(1), "guest", "open")) {
            live.showTopic("orders");
            live.page().locator("#settings button").click();
            assertThat(live.page().locator("#settings")).containsText("User:guest lacks a right");
            live.card("orders", 0).locator("button.open").click();
            live.page().locator("#records-read").click();

            assertThat(live.page().locator("#records-note")).containsText("User:guest lacks a right");
            assertThat(live.page().locator("body")).not().containsText("secret");
            picture(live.page(), "no-read");
        }
    }

    /** Ends in the list of topics. */
    private static void inEachView(Page page, String state, Runnable assertions) {
        for (String view : List.of(
                "groups",
                "groups/billing",
                "transactions",
                "findings",
                "topics/orders",
                "topics/orders/records",
                "topics")) {
            LiveViewPage.goAndWait(page, "#/" + view);
            assertions.run();
            picture(page, state + "-" + view.replace('/', '-'));
        }
    }
}
