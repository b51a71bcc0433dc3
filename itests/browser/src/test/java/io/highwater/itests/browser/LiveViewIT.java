package io.highwater.itests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.LocatorAssertions;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.ExtendWith;

/** The live view in a browser. */
@ExtendWith(Chromium.class)
@HighwaterCluster(
        brokers = 3,
        config = {
            "highwater.http.port=0",
            "highwater.step.enabled=true",
            "min.insync.replicas=2",
            "transaction.state.log.num.partitions=3",
            "replica.lag.time.max.ms=60000",
            "broker.session.timeout.ms=60000"
        })
class LiveViewIT {
    private final HighwaterTestCluster cluster;
    private final String topic;
    private final Browser browser;

    LiveViewIT(HighwaterTestCluster cluster, TestInfo test, Browser browser) {
        this.cluster = cluster;
        this.topic = test.getTestMethod().orElseThrow().getName();
        this.browser = browser;
    }

    @BeforeEach
    void createTopicLedByBroker1() {
        cluster.createTopic(topic, List.of(List.of(1, 2, 3)), Map.of());
    }

    @AfterEach
    void endFaults() {
        cluster.endFaults();
        cluster.startAll();
    }

    @Test
    @HighwaterCluster(
            brokers = 3,
            config = {
                "highwater.http.port=0",
                "min.insync.replicas=2",
                // The paused follower stays in sync however long the browser takes.
                "replica.lag.time.max.ms=3600000",
                "broker.session.timeout.ms=3600000",
                "highwater.controller.disconnect.grace.ms=-1"
            })
    @Tag("gate")
    void aPausedFollowerStopsTheHighWatermarkUntilItResumes() {
        try (LiveViewPage live = LiveViewPage.open(browser, cluster.broker(1));
                Writer writer = new Writer(cluster)) {
            live.showTopic(topic);
            Locator card = live.card(topic, 0);
            Writer.await(writer.send(topic, 0, 10));
            live.awaitMarks(card, 10, 10);

            cluster.broker(3).pause();
            Future<RecordMetadata> first = writer.send(topic, 0, 5);
            live.awaitMarks(card, 10, 15);
            live.awaitEnds(card, List.of(1, 2, 3), List.of(15L, 15L, 10L));
            assertThat(card.locator("[data-of=uncommitted]")).hasText("5 uncommitted");
            assertThat(card.locator("[data-of=note]")).containsText("waits for broker 3");
            Future<RecordMetadata> second = writer.send(topic, 0, 7);
            live.awaitMarks(card, 10, 22);
            assertThat(card.locator("[data-broker='3'] .lag")).hasText("−12");
            assertThat(first).isNotDone();

            cluster.broker(3).resume();
            live.awaitMarks(card, 22, 22);
            assertThat(card.locator("[data-of=uncommitted]")).hasText("all committed");
            assertThat(card.locator("[data-broker='3'] .lag")).hasText("no lag");
            Writer.await(first);
            Writer.await(second);
            assertThat(live.errors()).isEmpty();
        }
    }

    @Test
    void aKilledBrokerLeavesTheIsrWithItsReason() {
        try (LiveViewPage live = LiveViewPage.open(browser, cluster.broker(1));
                Writer writer = new Writer(cluster)) {
            live.showTopic(topic);
            Locator card = live.card(topic, 0);
            Writer.await(writer.send(topic, 0, 3));
            assertThat(card.locator("[data-of=isr]")).containsText("all 3 in the ISR");

            cluster.broker(3).kill();

            assertThat(card.locator("[data-of=isr]")).containsText("only 2 of 3 in the ISR");
            assertThat(card.locator("[data-of=note]")).containsText("3 is out: ");
            assertThat(card).hasAttribute("data-state", "under");
            assertThat(live.page().locator("#events li[data-loss]").filter(hasText("(follower|broker) 3")))
                    .not()
                    .hasCount(0);
            assertThat(live.page().locator("#brokers [data-broker='3']")).not().containsText("running");
            assertThat(live.page().locator("#sum-brokers")).hasText("2 of 3");

            cluster.broker(3).start();
            assertThat(card.locator("[data-of=isr]")).containsText("all 3 in the ISR");
            assertThat(live.errors()).isEmpty();
        }
    }

    @Test
    void anOpenTransactionIsShownUntilItEnds() {
        try (LiveViewPage live = LiveViewPage.open(browser, cluster.broker(1));
                KafkaProducer<String, String> producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", cluster.bootstrapServers(), "transactional.id", "transfers"),
                        new StringSerializer(),
                        new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            var unused = producer.send(new ProducerRecord<>(topic, "a record"));
            producer.flush();

            live.page().locator("nav a[data-view=transactions]").click();
            assertThat(live.page().locator("#transactions tbody tr"))
                    .hasText(Pattern.compile("transfers.*Ongoing.*" + topic + "-0"));
            live.page().locator("#transactions a").click();
            live.card(topic, 0).locator("button.open").click();
            Locator open = live.page().locator("dialog dl div").filter(hasText("Open transaction"));
            assertThat(open).containsText(Pattern.compile("producer \\d+ \\(transfers\\)"));

            producer.commitTransaction();
            assertThat(open).containsText("none");
            live.page().keyboard().press("Escape");
            live.page().locator("nav a[data-view=transactions]").click();
            assertThat(live.page().locator("#transactions")).hasText("No transaction is open.");
            assertThat(live.errors()).isEmpty();
        }
    }

    /** Log ends and high watermark after each single fetch, controlled from the page. */
    @Test
    void stepModeShowsTheReplicationOfTwoRecords() {
        try (LiveViewPage live = LiveViewPage.open(browser, cluster.broker(1));
                Writer writer = new Writer(cluster)) {
            live.showTopic(topic);
            Locator card = live.card(topic, 0);
            Writer.await(writer.send(topic, 0, 10));
            live.awaitMarks(card, 10, 10);
            live.awaitEnds(card, List.of(1, 2, 3), List.of(10L, 10L, 10L));

            hold(live, 2);
            hold(live, 3);
            awaitStep(live, card, 10, 10L, 10L, 10L);
            Future<RecordMetadata> acknowledged = writer.send(topic, 0, 2);
            awaitStep(live, card, 10, 12L, 10L, 10L);
            assertThat(live.page().locator("#verdict-lines")).containsText("Step mode holds");
            for (int width : List.of(390, 1440)) {
                live.page().setViewportSize(width, 740);
                LiveViewPage.picture(live.page(), "step-" + width);
                live.page().evaluate("scrollTo(0, 0)");
                assertThat(card.locator(".replicas"))
                        .isInViewport(new LocatorAssertions.IsInViewportOptions().setRatio(1));
            }
            releaseOne(live, 2);
            awaitStep(live, card, 10, 12L, 12L, 10L);
            assertThat(release(live, 2)).isFocused();
            releaseOne(live, 3);
            awaitStep(live, card, 10, 12L, 12L, 12L);
            releaseOne(live, 2);
            awaitHeld(live, 2);
            awaitStep(live, card, 10, 12L, 12L, 12L);
            assertThat(acknowledged).isNotDone();
            releaseOne(live, 3);
            awaitStep(live, card, 12, 12L, 12L, 12L);
            Writer.await(acknowledged);

            live.page().getByText("Let everything run").click();
            assertThat(live.page().locator("#step li[data-follower='2']")).containsText("fetches freely");
            assertThat(live.errors()).isEmpty();
        }
    }

    @Test
    void aPageWhoseBrokerDiesSaysThatItIsOldAndLeadsToTheOthers() {
        try (LiveViewPage live = LiveViewPage.open(browser, cluster.broker(1))) {
            Page page = live.page();
            live.showTopic(topic);
            assertThat(page.locator("#sum-brokers")).hasText("3 of 3");
            cluster.broker(1).kill();

            assertThat(page.locator("#lost")).containsText("What you see is old: it is from");
            assertThat(page.locator("#sum-brokers")).hasText("not known");
            assertThat(page.locator("#lost a")).hasText(new String[] {"broker 2", "broker 3"});
            live.assertFitsBothScreens("lost");
            page.locator("#lost a").last().click();

            assertThat(page).hasURL("http://127.0.0.1:" + cluster.broker(3).httpPort() + "/#/topics/" + topic);
            assertThat(page.locator("#connection")).hasText("Live");
        }
    }

    @Test
    void aLostConnectionIsShownAndReconnects() {
        try (LiveViewPage live = LiveViewPage.open(browser, cluster.broker(1))) {
            List<String> asked = new CopyOnWriteArrayList<>();
            assertThat(live.page().locator("#events li:not(.nothing)")).not().hasCount(0);
            live.page().onRequest(request -> asked.add(request.url()));
            // Chromium keeps an open stream while it is offline: the page has to open a new one.
            live.context().setOffline(true);
            show(live, false);
            show(live, true);
            assertThat(live.page().locator("#lost")).isVisible();
            assertThat(live.page().locator("#connection")).hasText("Not connected");

            live.context().setOffline(false);
            assertThat(live.page().locator("#connection")).hasText("Live");
            assertThat(live.page().locator("#lost")).isHidden();
            assertThat(asked).anyMatch(url -> url.contains("/api/live?") && url.contains("&since=1%3A"));
        }
    }

    @Test
    void aHiddenPageHasNoStream() {
        try (LiveViewPage live = LiveViewPage.open(browser, cluster.broker(1))) {
            List<String> ended = new CopyOnWriteArrayList<>();
            live.page().onRequestFailed(request -> ended.add(request.url()));

            show(live, false);
            assertThat(live.page().locator("#connection")).hasText("Paused while hidden");
            live.page().waitForCondition(() -> ended.stream().anyMatch(url -> url.contains("/api/live")));

            show(live, true);
            assertThat(live.page().locator("#connection")).hasText("Live");
        }
    }

    @Test
    void allFunctionsWorkWithTheKeyboard() {
        cluster.createTopic(topic + "-wide", List.of(List.of(1, 2, 3), List.of(2, 3, 1)), Map.of());
        try (LiveViewPage live = LiveViewPage.open(browser, cluster.broker(1))) {
            Page page = live.page();
            assertThat(page.locator("main")).isVisible(); // it is hidden until the first answers have come
            page.keyboard().press("Tab");
            assertThat(page.locator(":focus")).hasText("Skip to the content");
            page.keyboard().press("Enter");
            assertThat(page.locator("main")).isFocused();

            live.showTopic(topic + "-wide");
            live.card(topic + "-wide", 0).locator("button.open").focus();
            page.keyboard().press("ArrowRight");
            Locator second = live.card(topic + "-wide", 1).locator("button.open");
            assertThat(second).isFocused();
            page.keyboard().press("Enter");
            assertThat(page.locator("#partition h2")).hasText(topic + "-wide-1");
            assertThat(page.locator("#partition td").first()).not().isEmpty();
            page.keyboard().press("Escape");
            assertThat(page.locator("#partition")).isHidden();
            assertThat(second).isFocused();
            assertThat(page.evaluate(NAMELESS)).isEqualTo(List.of());
            assertThat(live.errors()).isEmpty();
        }
    }

    /** Controls without a name, sections without a heading or label, pictures without a text. */
    private static final String NAMELESS = """
        [...document.querySelectorAll('button, select, input, a, section, nav, aside, dialog, [role=table], img')].filter((element) =>
            !(element.getAttribute('aria-label') || element.getAttribute('aria-labelledby') || element.labels?.length
                || element.textContent.trim() || element.hasAttribute('alt')))
            .map((element) => element.outerHTML.slice(0, 100))
        """;

    private static Locator.FilterOptions hasText(String pattern) {
        return new Locator.FilterOptions().setHasText(Pattern.compile(pattern));
    }

    /** Sets the visibility that the page sees, because a tab of headless Chromium cannot be hidden. */
    private static void show(LiveViewPage live, boolean visible) {
        live.page()
                .evaluate(
                        "hidden => { Object.defineProperty(document, 'hidden', { configurable: true, get: () => hidden"
                                + " }); document.dispatchEvent(new Event('visibilitychange')); }",
                        !visible);
    }

    private static void hold(LiveViewPage live, int follower) {
        live.page()
                .locator("#step li[data-follower='" + follower + "'] button")
                .first()
                .click();
        awaitHeld(live, follower);
    }

    private static void releaseOne(LiveViewPage live, int follower) {
        awaitHeld(live, follower);
        release(live, follower).press("Enter");
    }

    private static Locator release(LiveViewPage live, int follower) {
        return live.page()
                .locator("#step li[data-follower='" + follower + "'] button")
                .last();
    }

    private static void awaitHeld(LiveViewPage live, int follower) {
        assertThat(live.page().locator("#step li[data-follower='" + follower + "']"))
                .hasAttribute("data-held", "yes");
    }

    private static void awaitStep(LiveViewPage live, Locator card, long highWatermark, Long... ends) {
        live.awaitEnds(card, List.of(1, 2, 3), List.of(ends));
        live.awaitMarks(card, highWatermark, ends[0]);
    }
}
