package io.highwater.itests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.highwater.itests.browser.LiveViewPage.picture;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.assertions.LocatorAssertions;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** One broker serves the page, and the browser replaces what that broker says about the cluster's brokers. */
@ExtendWith(Chromium.class)
@HighwaterCluster(config = "highwater.http.port=0")
class ManyBrokersPageIT {
    private static final int BROKERS = 100;
    private static final String PROBLEM = "its log directory /var/lib/highwater/data-1 has failed, and ".repeat(6);
    private static final IntPredicate A_THIRD = id -> id % 3 == 0;

    /** A stream that stays open, and that the test writes to. */
    private static final String STREAM = """
        const realFetch = window.fetch;
        window.fetch = async (path, options) => !path.startsWith('/api/live') ? realFetch(path, options)
            : new Response(new ReadableStream({ start(stream) {
                window.tell = (json) => stream.enqueue(new TextEncoder().encode(`event:cluster\\ndata:${json}\\n\\n`));
            } }));
        """;

    /** The racks of the brokers, as JSON. */
    private record Layout(String name, IntFunction<String> rack) {}

    private static final Layout THREE_RACKS = new Layout("three-racks", id -> "\"eu-" + id % 3 + "\"");
    private static final List<Layout> LAYOUTS = List.of(
            THREE_RACKS,
            new Layout("no-racks", id -> "null"),
            new Layout("some-racks", id -> id % 6 == 0 ? "null" : "\"<img src=x>" + "-long".repeat(20) + id % 6 + "\""),
            new Layout("a-rack-each", id -> "\"host-" + id + "\""));

    @Test
    void theFirstScreenHasTheTabsAndTheTroubleAndEachBrokerIsOneClickAway(
            HighwaterTestCluster cluster, Browser browser) {
        try (LiveViewPage live = open(cluster, browser, id -> id == BROKERS)) {
            Page page = live.page();
            for (Layout layout : LAYOUTS) {
                for (IntPredicate fenced : List.of(id -> false, A_THIRD, id -> id < BROKERS)) {
                    String name = layout.name() + "-" + tell(page, BROKERS, layout, fenced) + "-running";
                    page.setViewportSize(1366, 768);
                    assertThat(page.locator("#brokers [data-broker='100']")).containsText("has failed");
                    picture(page, name);
                    for (String part : List.of("#verdict", ".brokers", "nav")) {
                        assertThat(page.locator(part))
                                .isInViewport(new LocatorAssertions.IsInViewportOptions().setRatio(1));
                    }
                    assertThat(brokersBehindTheLines(page))
                            .as(name)
                            .containsExactlyInAnyOrderElementsOf(IntStream.rangeClosed(1, BROKERS)
                                    .mapToObj(id -> "Broker " + id)
                                    .toList());
                    live.assertFitsBothScreens(name);
                }
            }
            assertThat(page.locator(".brokers img, dialog img")).hasCount(0);
            assertThat(live.errors()).isEmpty();
        }
    }

    @Test
    void aLargeClusterHasCardsOnlyForTroubleAndASmallOneForEachBroker(HighwaterTestCluster cluster, Browser browser) {
        try (LiveViewPage live = open(cluster, browser, id -> false)) {
            Page page = live.page();
            Locator cards = page.locator("#brokers li b");
            Locator states = page.locator("#racks .rack-state");
            tell(page, BROKERS, THREE_RACKS, id -> false);
            assertThat(page.locator("#racks b")).hasText(new String[] {"Rack eu-0", "Rack eu-1", "Rack eu-2"});
            assertThat(states).hasText(new String[] {"33 running", "34 running", "33 running"});
            assertThat(cards).hasCount(0);
            picture(page, "hundred-well");

            tell(page, BROKERS, THREE_RACKS, A_THIRD.or(id -> id == 98));
            assertThat(states).hasText(new String[] {"33 fenced", "34 running", "32 running · 1 fenced"});
            assertThat(cards).hasText(new String[] {"Broker 98", "Broker 3", "Broker 6", "Broker 9"});
            assertThat(page.locator("#brokers-more")).hasText("Show all 34 brokers in trouble");
            page.locator("#brokers-more").click();
            assertThat(page.locator("#rack li[data-state=FENCED]")).hasCount(34);
            assertThat(page.locator("#rack [data-space='98']")).containsText(" free");
            picture(page, "hundred-dialog");

            tell(page, BROKERS, THREE_RACKS, id -> false);
            assertThat(page.locator("#rack li[data-state=RUNNING]")).hasCount(34);
            page.keyboard().press("Escape");
            assertThat(cards).hasCount(0);
            assertThat(page.locator("#brokers-more")).isHidden();

            tell(page, 8, THREE_RACKS, A_THIRD);
            assertThat(cards).hasCount(8);
            assertThat(page.locator("#racks")).isHidden();
            assertThat(page.locator("nav")).isInViewport();
            picture(page, "eight");
            assertThat(live.errors()).isEmpty();
        }
    }

    private static List<String> brokersBehindTheLines(Page page) {
        List<String> names = new ArrayList<>();
        for (Locator line : page.locator("#racks button").all()) {
            line.dispatchEvent("click"); // far quicker than the mouse
            names.addAll(page.locator("#rack[open] li b").allTextContents());
            page.locator("#rack-close").dispatchEvent("click");
        }
        return names;
    }

    private static LiveViewPage open(HighwaterTestCluster cluster, Browser browser, IntPredicate hasProblem) {
        LiveViewPage live = LiveViewPage.open(browser, cluster.broker(1), 1366, 768);
        String usage = "{\"coverage\":{\"gaps\":[]},\"topics\":[],\"brokers\":"
                + array(BROKERS, id -> """
                    {"id":%d,"trouble":%s,"directories":[{"online":true,"freeBytes":4e11,"totalBytes":1e12}]}""".formatted(id, hasProblem.test(id) ? '"' + PROBLEM + '"' : "null"))
                + "}";
        live.page().route("**/api/usage", route -> route.fulfill(new Route.FulfillOptions().setBody(usage)));
        live.page().addInitScript(STREAM);
        live.page().reload();
        live.page().waitForFunction("() => window.tell !== undefined");
        return live;
    }

    /** Waits until the page shows this cluster, and returns the number of its running brokers. */
    private static long tell(Page page, int brokers, Layout layout, IntPredicate fenced) {
        String states = array(brokers, id -> """
            {"id":%1$d,"state":"%2$s","late":false,"host":"broker-%1$d.example.com","port":9092,"rack":%3$s,\
            "http":null,"leaders":%4$d,"replicas":300,"drained":false}""".formatted(
                id, fenced.test(id) ? "FENCED" : "RUNNING", layout.rack().apply(id), fenced.test(id) ? 0 : 100));
        page.evaluate("json => window.tell(json)", """
            {"clusterId":"%s","brokerId":1,"controller":1001,"coverage":{"gaps":[]},"topics":[],\
            "totals":{"topics":0,"partitions":0,"underReplicated":0,"atMinIsr":0,"underMinIsr":0,"offline":0,\
            "internalTopics":[]},"brokers":%s}""".formatted(layout.name(), states));
        long running = IntStream.rangeClosed(1, brokers).filter(fenced.negate()).count();
        assertThat(page.locator("#sum-brokers")).hasText(running + " of " + brokers);
        return running;
    }

    private static String array(int brokers, IntFunction<String> json) {
        return IntStream.rangeClosed(1, brokers).mapToObj(json).collect(Collectors.joining(",", "[", "]"));
    }
}
