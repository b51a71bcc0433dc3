package io.highwater.console.http;

import io.highwater.broker.observe.http.AnswerThread;
import io.highwater.broker.observe.http.Answers;
import io.highwater.broker.observe.http.BadRequestException;
import io.highwater.broker.observe.http.HttpRoutes;
import io.highwater.broker.observe.http.JsonAnswers;
import io.highwater.broker.observe.http.Route;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The files of the live view's page, from the class path. The answer thread reads each once; event loops answer. */
public final class LivePage implements HttpRoutes {
    private static final String ROOT = "live/";

    /** In the library's WebJar, whose version is that of the POM. */
    private static final String UPLOT = "META-INF/resources/webjars/uplot/1.6.30/dist/";

    /** Longer names are refused before they are matched: a repeated group takes stack for each repetition. */
    private static final int LONGEST_NAME = 200;

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]+(\\.[a-z0-9]+)+");
    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "svg", "image/svg+xml",
            "png", "image/png",
            "ico", "image/x-icon",
            "woff2", "font/woff2",
            "json", "application/json; charset=utf-8",
            "txt", "text/plain; charset=utf-8");
    private static final int OK = 200;
    private static final int NOT_FOUND = 404;

    private final JsonAnswers reads;
    private final Map<String, Buffer> files = new ConcurrentHashMap<>();

    /** Nothing read yet. */
    public LivePage(AnswerThread thread) {
        this.reads = new JsonAnswers(thread);
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get("/", request -> serve(request, "")),
                Route.get("/live/FILE", request -> serve(request, Route.part(request, 1))));
    }

    private void serve(HttpServerRequest request, String asked) throws BadRequestException {
        String name = asked.isEmpty() ? "index.html" : asked;
        String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
        if (type == null || name.length() > LONGEST_NAME || !NAME.matcher(name).matches()) {
            throw new BadRequestException(NOT_FOUND, "there is no " + request.path());
        }
        request.response()
                .putHeader("Content-Security-Policy", "default-src 'self'; frame-ancestors 'none'; base-uri 'none'")
                .putHeader("Referrer-Policy", "no-referrer");
        Buffer known = files.get(name);
        if (known != null) {
            Answers.end(request, OK, type, known);
            return;
        }
        reads.answer(request, () -> {
            load(request, name, type);
            return null;
        });
    }

    private void load(HttpServerRequest request, String name, String type) {
        try {
            Buffer file = read(name);
            if (file == null) {
                Answers.error(request, NOT_FOUND, "there is no " + request.path());
            } else {
                files.put(name, file);
                Answers.end(request, OK, type, file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static @Nullable Buffer read(String name) throws IOException {
        String folder = name.startsWith("uPlot.") ? UPLOT : ROOT;
        try (InputStream stream = LivePage.class.getResourceAsStream("/" + folder + name)) {
            return stream == null ? null : Buffer.buffer(stream.readAllBytes());
        }
    }
}
