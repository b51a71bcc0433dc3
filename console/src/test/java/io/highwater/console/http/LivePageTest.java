package io.highwater.console.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.metrics.Dialects;
import io.highwater.broker.metrics.Metrics;
import io.highwater.broker.observe.http.AnswerThread;
import io.highwater.broker.observe.http.HttpEndpoint;
import io.highwater.broker.observe.http.HttpSecurity;
import io.highwater.scheduling.Clock;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LivePageTest {
    private final Vertx vertx = Vertx.vertx();
    private final AnswerThread thread = new AnswerThread(Clock.SYSTEM);
    private final HttpEndpoint endpoint = new HttpEndpoint(
            vertx,
            new Metrics(1, Dialects.of(List.of())),
            () -> null,
            HttpSecurity.NONE,
            null,
            List.of(new LivePage(thread)),
            MemoryBudget.ofProcess(Clock.SYSTEM));
    private final int port = wait(endpoint.start(vertx.getOrCreateContext(), "127.0.0.1", 0));

    @AfterEach
    void close() {
        wait(endpoint.close());
        thread.close();
        wait(vertx.close());
    }

    @Test
    void thePageIsAtTheRoot() throws Exception {
        HttpResponse<String> page = get("/");

        assertThat(page.statusCode()).isEqualTo(200);
        assertThat(page.body()).contains("live.js");
        assertThat(get("/live/live.js").headers().firstValue("Content-Type"))
                .hasValue("text/javascript; charset=utf-8");
    }

    @Test
    void aNameOfThousandsOfPartsIsNotThere() throws Exception {
        assertThat(get("/live/" + "a/".repeat(30_000) + "a.js").statusCode()).isEqualTo(404);
    }

    @Test
    void theChartLibraryComesFromItsJar() throws Exception {
        assertThat(get("/live/uPlot.esm.js").body()).contains("uPlot as default");
        assertThat(get("/live/uPlot.min.css").statusCode()).isEqualTo(200);
    }

    private HttpResponse<String> get(String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(Duration.ofSeconds(10))
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }

    private static <T> T wait(Future<T> future) {
        return future.toCompletionStage()
                .toCompletableFuture()
                .orTimeout(10, TimeUnit.SECONDS)
                .join();
    }
}
