package io.highwater.itests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.LocatorAssertions;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The charts of the last hour. */
@ExtendWith(Chromium.class)
class HistoryPageIT {
    private static final String GROUP = "<img src=x> &+%/?#";

    /** A value can need two samples, and the page's next request. */
    private static final LocatorAssertions.HasTextOptions SAMPLED =
            new LocatorAssertions.HasTextOptions().setTimeout(90_000);

    @Test
    @HighwaterCluster(brokers = 3, config = "highwater.http.port=0")
    void theBrokerThatWasKilledShowsItsDeathAndItsReturn(HighwaterTestCluster cluster, Browser browser)
            throws Exception {
        cluster.createTopic("orders", 3, 3, Map.of());
        try (Writer writer = new Writer(cluster);
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
            for (int partition = 0; partition < 3; partition++) { // so the brokers that survive have had traffic
                Writer.await(writer.send("orders", partition, 30));
            }
            admin.alterConsumerGroupOffsets(GROUP, Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(5)))
                    .all()
                    .get();
        }
        String partitions;
        try (LiveViewPage live = LiveViewPage.open(browser, cluster.broker(1))) {
            Locator under = live.page().locator("[data-series=underReplicated]");
            assertThat(under).hasText("0", SAMPLED);
            cluster.broker(2).kill();
            assertThat(under).hasText(Pattern.compile("[1-9]"), SAMPLED);
            partitions = live.page().locator("#sum-under").textContent();
            assertThat(under).hasText(partitions, SAMPLED);
            assertThat(live.page().locator("#cluster-history .gap")).containsText("No answer came from broker 2,");
        }
        cluster.broker(2).start();

        try (LiveViewPage live = LiveViewPage.open(browser, cluster.broker(2))) {
            Page page = live.page();
            List<String> refused = new CopyOnWriteArrayList<>();
            page.onConsoleMessage(message -> refused.add(message.text()));
            page.reload();
            assertThat(page.locator("#cluster-history .marks"))
                    .hasText(Pattern.compile("broker 2 running.*broker 2 fenced"));
            assertThat(page.locator("#cluster-history .marks")).hasText(Pattern.compile("leaders? elected"));
            assertThat(page.locator("[data-chart=partitions] .plot"))
                    .hasAttribute("aria-label", Pattern.compile("^Under-replicated: highest " + partitions + ","));
            assertThat(page.locator("[data-series=underReplicated]")).hasText("0", SAMPLED);
            assertThat(page.locator("#cluster-history .gap"))
                    .hasText(Pattern.compile("Dashed lines may be too low: they lack .*2"));
            assertThat(page.locator("#cluster-history canvas")).hasCount(4);
            live.assertFitsBothScreens("history");

            live.showTopic("orders");
            assertThat(page.locator("#topic-history [data-series=recordsIn]")).hasText("0", SAMPLED);
            page.locator("#topic-groups tbody a").click();
            assertThat(page.locator("[data-series=lag]")).hasText("25", SAMPLED);
            assertThat(page.locator("#facts")).containsText(GROUP);
            assertThat(page.locator("#facts [data-cause=CONTENTS], .columns img"))
                    .hasCount(0);
            assertThat(page.locator(".chart canvas")).hasCount(1);
            live.assertFitsBothScreens("history-group");
            assertThat(refused).noneMatch(text -> text.contains("Content Security Policy"));
            assertThat(live.errors()).isEmpty();
        }
    }

    /** The answers are made up, because a real hour takes long. */
    @Test
    @HighwaterCluster(config = "highwater.http.port=0")
    void anOpenPageKeepsWhatADeadBrokerHasForgottenButOnlyForAnHour(HighwaterTestCluster cluster, Browser browser) {
        try (LiveViewPage live = LiveViewPage.open(browser, cluster.broker(1))) {
            Page page = live.page();
            page.addInitScript("""
                    window.points = [{ wallMs: 0, values: { recordsIn: 9 }, missing: [] }];
                    const real = window.fetch;
                    window.fetch = async (url, options) => (url.includes('/api/history')
                      ? Response.json({ topicId: null, points: window.points, marks: [], coverage: { gaps: [] } }) : real(url, options));
                    """);
            page.reload();
            Locator newest = page.locator("#cluster-history [data-series=recordsIn]");
            Locator plot = page.locator("#cluster-history [data-chart=records] .plot");
            assertThat(newest).hasText("9");
            assertThat(page.locator("[data-series=offline]")).hasText("–");

            page.evaluate("points = [0, 10000].map((wallMs) => ({ wallMs, values: { recordsIn: 6 }, missing: [2] }))");
            assertThat(newest).hasText("≥ 6");
            assertThat(plot).hasAttribute("aria-label", Pattern.compile("highest 9,"));

            page.evaluate("points.shift()");
            assertThat(plot).hasAttribute("aria-label", Pattern.compile("highest ≥ 6,"));
            assertThat(live.errors()).isEmpty();
        }
    }

    @Test
    @HighwaterCluster(config = "highwater.http.port=0")
    void theNoteSpeaksOfDashedLinesOnlyIfOneIsDrawn(HighwaterTestCluster cluster, Browser browser) {
        String whole = "{ values: { recordsIn: 9 }, missing: [] }";
        String empty = "{ values: {}, missing: [1, 2] }, ";
        String onlyCounts = "{ values: { offline: 0 }, missing: [2] }, ";
        Map<String, String> notes = Map.of(
                empty,
                "",
                onlyCounts,
                "",
                empty + "{ values: { bytesOut: 5 }, missing: [2] }, ",
                "Dashed lines may be too low: they lack broker 2.",
                onlyCounts.repeat(4),
                "Where a line has a gap, the values of broker 2 are missing.");
        try (LiveViewPage live = LiveViewPage.open(browser, cluster.broker(1))) {
            Page page = live.page();
            page.addInitScript("""
                    const real = window.fetch;
                    window.fetch = async (url, options) => (url.includes('/api/history')
                      ? Response.json({ topicId: null, points: JSON.parse(sessionStorage.points), marks: [], coverage: { gaps: [] } })
                      : real(url, options));
                    """);
            Map<String, String> shown = new HashMap<>();
            for (String first : notes.keySet()) {
                page.evaluate("sessionStorage.points = JSON.stringify([" + first + whole
                        + "].map((point, i) => ({ ...point, wallMs: 10000 * i })))");
                page.reload();
                assertThat(page.locator("#cluster-history [data-series=recordsIn]"))
                        .hasText("9");
                shown.put(first, page.locator("#cluster-history .gap").textContent());
            }
            assertThat(shown).isEqualTo(notes);
            assertThat(live.errors()).isEmpty();
        }
    }

    @Test
    @HighwaterCluster(config = "highwater.http.port=0")
    void theTrafficOfTheClusterSaysThatItIncludesTheTopicsThatTheTableHides(
            HighwaterTestCluster cluster, Browser browser) {
        try (LiveViewPage live = LiveViewPage.open(browser, cluster.broker(1))) {
            Locator titles = live.page()
                    .locator("figcaption")
                    .filter(new Locator.FilterOptions().setHasText("including Kafka's own topics"));

            assertThat(titles.allTextContents())
                    .map(title -> title.replaceAll(",.*", ""))
                    .containsExactly("Records per second", "Bytes per second");
            live.assertFitsBothScreens("history-titles");
        }
    }
}
