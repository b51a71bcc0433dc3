package io.highwater.broker.observe.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Vertx;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class JsonAnswersTest {
    @Test
    void aValueThatCannotBeWrittenGetsAnErrorResponse() throws Exception {
        Vertx vertx = Vertx.vertx();
        try (AnswerThread thread = new AnswerThread()) {
            JsonAnswers answers = new JsonAnswers(thread);
            int port = vertx.createHttpServer()
                    .requestHandler(
                            request -> answers.answer(request, () -> CompletableFuture.completedFuture(new Object())))
                    .listen(0, "127.0.0.1")
                    .await()
                    .actualPort();

            var response = HttpClient.newHttpClient()
                    .send(
                            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port))
                                    .version(HttpClient.Version.HTTP_1_1)
                                    .timeout(Duration.ofSeconds(30))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString());

            assertThat(response.statusCode()).isEqualTo(500);
            assertThat(response.body()).contains("cannot be written as JSON");
        } finally {
            vertx.close().await();
        }
    }
}
