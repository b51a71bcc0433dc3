package io.highwater.itests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import io.highwater.testkit.TestBroker;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.assertj.core.api.Assertions;

/** The live view of one broker in a browser. For Playwright's thread. */
final class LiveViewPage implements AutoCloseable {
    private final BrowserContext context;
    private final Page page;
    private final List<String> errors = new CopyOnWriteArrayList<>();

    private LiveViewPage(BrowserContext context) {
        this.context = context;
        this.page = context.newPage();
        page.onPageError(errors::add);
        page.addInitScript("""
            window.shifted = 0;
            new PerformanceObserver((list) => list.getEntries().forEach((entry) => { window.shifted += entry.value; }))
                .observe({ type: 'layout-shift', buffered: true });
            """);
    }

    static LiveViewPage open(Browser browser, TestBroker broker) {
        return open(browser, broker, 1440, 900);
    }

    static LiveViewPage open(Browser browser, TestBroker broker, int width, int height) {
        return open(browser, broker, new Browser.NewContextOptions().setViewportSize(width, height));
    }

    static LiveViewPage openIn(String timeZone, Browser browser, TestBroker broker) {
        return open(browser, broker, new Browser.NewContextOptions().setTimezoneId(timeZone));
    }

    /** The browser logs in when it is asked to. */
    static LiveViewPage openAs(Browser browser, TestBroker broker, String user, String password) {
        return open(browser, broker, new Browser.NewContextOptions().setHttpCredentials(user, password));
    }

    private static LiveViewPage open(Browser browser, TestBroker broker, Browser.NewContextOptions options) {
        LiveViewPage live = new LiveViewPage(browser.newContext(options));
        live.page.navigate("http://127.0.0.1:" + broker.httpPort() + "/");
        assertThat(live.page.locator("#connection")).hasText("Live");
        return live;
    }

    Page page() {
        return page;
    }

    BrowserContext context() {
        return context;
    }

    /** Errors of the page's JavaScript. */
    List<String> errors() {
        return errors;
    }

    void go(String address) {
        page.evaluate("address => { location.hash = address; }", address);
    }

    /** Returns when the page has opened the address, which must be another one. */
    void goAndWait(String address) {
        goAndWait(page, address);
    }

    static void goAndWait(Page page, String address) {
        page.evaluate("""
                address => new Promise((done) => {
                    addEventListener('hashchange', () => done(), { once: true });
                    location.hash = address;
                })""", address);
    }

    void showTopic(String topic) {
        go("#/topics/" + topic);
    }

    /** Nothing scrolls sideways on a phone or a desktop. */
    void assertFitsBothScreens(String name) {
        for (int width : List.of(390, 1440)) {
            page.setViewportSize(width, 900);
            picture(page, name + "-" + width);
            Assertions.assertThat(page.locator("html, .sorted")
                            .evaluateAll("all => all.some((each) => each.scrollWidth > each.clientWidth)"))
                    .as("%s at %d px", name, width)
                    .isEqualTo(false);
        }
    }

    /** Only with {@code -Dhighwater.screenshots=DIRECTORY}. */
    static void picture(Page page, String name) {
        String directory = System.getProperty("highwater.screenshots");
        if (directory != null) {
            page.screenshot(new Page.ScreenshotOptions().setPath(Path.of(directory, name + ".png")));
        }
    }

    Locator card(String topic, int partition) {
        return page.locator("[data-partition='" + topic + "-" + partition + "']");
    }

    void awaitMarks(Locator card, long highWatermark, long logEndOffset) {
        assertThat(card.locator("[data-of=hw]")).hasText(String.valueOf(highWatermark));
        assertThat(card.locator("[data-of=leo]")).hasText(String.valueOf(logEndOffset));
    }

    /** Log end offsets of the replicas on these brokers. */
    void awaitEnds(Locator card, List<Integer> brokers, List<Long> ends) {
        for (int i = 0; i < brokers.size(); i++) {
            assertThat(card.locator("[data-broker='" + brokers.get(i) + "'] .end"))
                    .hasText(String.valueOf(ends.get(i)));
        }
    }

    /** The cumulative layout shift: 0 is none, 1 the whole page. */
    double shifted() {
        return ((Number) page.evaluate("window.shifted")).doubleValue();
    }

    @Override
    public void close() {
        context.close();
    }
}
