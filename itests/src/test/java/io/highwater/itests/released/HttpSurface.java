package io.highwater.itests.released;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects the routes, JSON fields with their types, and metrics with their labels that responses have shown. */
final class HttpSurface {
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"(?:[^\"\\\\]|\\\\.)*+\"");
    private static final String WHOLE_VALUE = "/api/records/*/OFFSET";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Set<String> lines;

    HttpSurface(Set<String> lines) {
        this.lines = lines;
    }

    String get(URI uri) throws Exception {
        return send(HttpRequest.newBuilder(uri));
    }

    String post(URI uri, String body) throws Exception {
        return send(HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    /** For a request that every release refuses. */
    void refusal(URI uri) throws Exception {
        HttpResponse<String> response =
                client.send(HttpRequest.newBuilder(uri).timeout(TIMEOUT).build(), HttpResponse.BodyHandlers.ofString());
        lines.add(
                "refusal " + uri.getPath() + " " + Objects.toString(uri.getQuery(), "-") + " " + response.statusCode());
        addFields("refusal ", new JsonObject(response.body()));
    }

    /** Reads server-sent events until each of these names has come. */
    void stream(URI uri, String... names) throws Exception {
        Set<String> missing = new TreeSet<>(List.of(names));
        HttpResponse<Stream<String>> response =
                client.send(HttpRequest.newBuilder(uri).timeout(TIMEOUT).build(), HttpResponse.BodyHandlers.ofLines());
        addRoute(response);
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        try (Stream<String> body = response.body()) {
            String name = "";
            for (Iterator<String> each = body.iterator();
                    !missing.isEmpty() && System.nanoTime() < deadlineNanos && each.hasNext(); ) {
                String line = each.next();
                if (line.startsWith("event: ")) {
                    name = line.substring("event: ".length());
                } else if (line.startsWith("data: ") && missing.remove(name)) {
                    addFields(uri.getPath() + " " + name, new JsonObject(line.substring("data: ".length())));
                }
            }
        }
    }

    private String send(HttpRequest.Builder request) throws Exception {
        HttpResponse<String> response =
                client.send(request.timeout(TIMEOUT).build(), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() == 200) {
            String route = addRoute(response);
            if (route.equals("/metrics")) {
                response.body().lines().forEach(this::addMetric);
            } else if (route.startsWith("/api/") && !route.equals(WHOLE_VALUE)) {
                addFields(route + " ", new JsonObject(response.body()));
            }
        }
        return response.body();
    }

    private String addRoute(HttpResponse<?> response) {
        String route = routeOf(response.uri().getPath());
        String type = response.headers().firstValue("Content-Type").orElse("-").replaceFirst(";.*", "");
        lines.add("route " + response.request().method() + " " + route + " " + type);
        return route;
    }

    private static String routeOf(String path) {
        if (path.matches("/api/records/[^/]+")) {
            return "/api/records/TOPIC";
        }
        if (path.matches("/api/records/[^/]+/\\d+/\\d+")) {
            return WHOLE_VALUE;
        }
        return path.replaceFirst("(/topics|/partitions|/records|/settings)/.*", "$1/*");
    }

    void addFields(String path, @Nullable Object value) {
        if (value instanceof JsonObject object) {
            object.forEach(member -> {
                lines.add("field " + path + "." + member.getKey());
                addFields(path + "." + member.getKey(), member.getValue());
            });
        } else if (value instanceof JsonArray array) {
            array.forEach(element -> addFields(path + "[]", element));
        } else if (value != null) {
            lines.add("field " + path + " "
                    + (value instanceof Number ? "Number" : value.getClass().getSimpleName()));
        }
    }

    private void addMetric(String line) {
        if (line.startsWith("# TYPE ")) {
            lines.add("metric " + line.substring("# TYPE ".length()));
        } else if (!line.isEmpty() && !line.startsWith("#")) {
            lines.add("metric " + line.replaceFirst("[{ ].*", "")
                    + LABEL.matcher(line)
                            .results()
                            .map(label -> label.group(1))
                            .sorted()
                            .collect(Collectors.joining(",", "{", "}")));
        }
    }
}
