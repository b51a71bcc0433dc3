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
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The tables of topics and groups, and the pages that they lead to. */
@ExtendWith(Chromium.class)
@HighwaterCluster(config = "highwater.http.port=0")
@Tag("gate")
class OverviewPageIT {
    private static final String GROUP = "slow <b>%/?#";

    @Test
    void twelveTopicsFitAndEveryPageHasAnAddress(HighwaterTestCluster cluster, Browser browser) throws Exception {
        IntStream.rangeClosed(1, 12)
                .forEach(i -> cluster.createTopic("topic-" + i, 1, 1, Map.of("retention.ms", "7200000")));
        try (Writer writer = new Writer(cluster);
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
            Writer.await(writer.send("topic-7", 0, 30));
            Writer.await(writer.send("topic-3", 0, 4));
            for (var each : Map.of("fast", 30, GROUP, 5).entrySet()) {
                admin.alterConsumerGroupOffsets(
                                each.getKey(),
                                Map.of(new TopicPartition("topic-7", 0), new OffsetAndMetadata(each.getValue())))
                        .all()
                        .get();
            }
        }
        try (LiveViewPage live = LiveViewPage.open(browser, cluster.broker(1))) {
            Page page = live.page();
            Locator names = page.locator("#topics tbody th a");
            assertThat(names.nth(11)).hasText("topic-12");
            assertThat(names.nth(11)).isInViewport(new LocatorAssertions.IsInViewportOptions().setRatio(1));
            assertThat(page.locator("#sum-at-min:not([data-bad])")).not().hasText("0");
            page.locator("#topics [data-column=records] button").click();
            assertThat(page.locator("#topics td[data-column=records]").first()).hasText("30");
            live.assertFitsBothScreens("topics");

            names.first().click();
            live.awaitMarks(live.card("topic-7", 0), 30, 30);
            assertThat(page.locator("[data-setting='retention.ms'] dd")).hasText("7200000 (2 h)");
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
                var longer = new AlterConfigOp(new ConfigEntry("retention.ms", "216000000"), AlterConfigOp.OpType.SET);
                admin.incrementalAlterConfigs(
                                Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "topic-7"), List.of(longer)))
                        .all()
                        .get();
            }
            assertThat(page.locator("[data-setting='retention.ms'] dd")).hasText("216000000 (2 days 12 h)");
            assertThat(page.locator("[data-setting='retention.ms'] dt")).containsText("default 604800000 (7 days)");
            assertThat(page.locator("#facts")).containsText("Topic \"topic-7\"");
            live.assertFitsBothScreens("topic");
            page.locator("#topic-groups tbody a").first().click();
            page.reload();
            assertThat(page.locator("#group-title")).hasText(GROUP);
            assertThat(page.locator("#group-partitions td")).hasText(new String[] {"5", "30", "25"});
            live.assertFitsBothScreens("group");

            page.goBack();
            assertThat(page.locator("#topic-title")).hasText("topic-7");
            page.goBack();
            assertThat(names.nth(1)).hasText("topic-3");
            live.go("#/groups");
            assertThat(page.locator("#groups tbody th")).hasText(new String[] {GROUP, "fast"});
            live.assertFitsBothScreens("groups");
            live.go("#/topics/%");
            assertThat(page.locator("#topic-line")).hasText("There is no such topic.");
            assertThat(live.errors()).isEmpty();
        }
    }

    /** The answers are made up, because so many real partitions take long. */
    @Test
    void aThousandTopicsAreSortedAndFilteredAndASlowGroupIsNotRed(HighwaterTestCluster cluster, Browser browser) {
        String topics = IntStream.range(0, 1_000)
                .mapToObj(i -> "{'name':'t" + i
                        + "','partitions':10,'underReplicated':0,'atMinIsr':0,'offline':0,'underMinIsr':"
                        + (i == 777 ? 2 : 0) + "}")
                .collect(Collectors.joining(","));
        try (LiveViewPage live = LiveViewPage.open(browser, cluster.broker(1))) {
            Page page = live.page();
            answer(
                    page,
                    "/api/live",
                    "event: cluster\ndata: {'controller':1,'brokers':[],'coverage':{'gaps':[]},"
                            + "'totals':{'topics':1000,'partitions':10000,'underReplicated':0,'atMinIsr':0,"
                            + "'underMinIsr':2,'offline':0,'internalTopics':[]},'topics':[" + topics + "]}\n\n");
            answer(
                    page,
                    "/api/why",
                    "{'summary':'Slow.','severity':'warning','gaps':[],'findings':[{'trouble':true}]}");
            page.reload();

            Locator names = page.locator("#topics tbody th");
            assertThat(page.locator("#sum-partitions")).hasText("10,000");
            assertThat(page.locator("#sum-under-min")).hasText("2");
            assertThat(names).hasCount(100);
            page.locator("#topics [data-column=health] button").click();
            assertThat(names.first()).hasText("t777");
            page.locator("#filter").fill("t999");
            assertThat(names).hasText("t999");
            assertThat(page.locator("#verdict")).hasAttribute("data-level", "warning");
            assertThat(live.errors()).isEmpty();
        }
    }

    /** Inside the page, because Playwright's routes fail if a request arrives while the page is being closed. */
    private static void answer(Page page, String path, String body) {
        page.addInitScript("""
            {
              const real = window.fetch;
              const body = (url) => new ReadableStream({ start(stream) {
                stream.enqueue(new TextEncoder().encode(`%2$s`));
                if (!url.includes('/api/live')) {
                  stream.close();
                }
              } });
              window.fetch = async (url, options) => (url.includes('%1$s') ? new Response(body(url)) : real(url, options));
            }
            """.formatted(path, body.replace('\'', '"')));
    }
}
