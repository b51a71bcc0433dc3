package io.highwater.testkit.http;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * One operation of the HTTP interface. The server and the OpenAPI description both come from these.
 *
 * @param name such as {@code POST /brokers/{broker}/kill}
 * @param onlyReads whether it changes no broker, so that it can run beside others, and wait
 */
record KitRoute<B extends Record, R extends Record>(
        String name,
        String summary,
        boolean onlyReads,
        Class<B> body,
        Class<R> result,
        BiFunction<PathValues, B, R> handler) {

    /** The parameters in paths that are numbers. */
    static final Set<String> NUMBERS = Set.of("broker", "partition", "fault");

    /** An empty JSON object. A request may leave it out. */
    record Nothing() {}

    /** The values of a path's parameters. */
    record PathValues(Map<String, String> values) {
        String text(String name) {
            return Objects.requireNonNull(values.get(name));
        }

        int number(String name) {
            if (!text(name).matches("\\d{1,9}")) {
                throw new IllegalArgumentException("the " + name + " must be a number, not '" + text(name) + "'");
            }
            return Integer.parseInt(text(name));
        }
    }

    String method() {
        return name.substring(0, name.indexOf(' '));
    }

    String path() {
        return name.substring(name.indexOf(' ') + 1);
    }

    List<String> parameters() {
        return segments(path()).stream()
                .filter(KitRoute::isParameter)
                .map(KitRoute::parameterName)
                .toList();
    }

    /** Null if the path is another. */
    @Nullable
    PathValues match(String encodedPath) {
        List<String> wanted = segments(path());
        List<String> given = segments(encodedPath);
        if (wanted.size() != given.size()) {
            return null;
        }
        Map<String, String> values = new HashMap<>();
        for (int i = 0; i < wanted.size(); i++) {
            if (isParameter(wanted.get(i))) {
                values.put(
                        parameterName(wanted.get(i)),
                        URLDecoder.decode(given.get(i).replace("+", "%2B"), StandardCharsets.UTF_8));
            } else if (!wanted.get(i).equals(given.get(i))) {
                return null;
            }
        }
        return new PathValues(values);
    }

    R answer(PathValues path, String json) {
        return handler.apply(path, RequestBodies.read(json, body));
    }

    private static List<String> segments(String path) {
        return List.of(path.split("/", -1));
    }

    private static boolean isParameter(String segment) {
        return segment.startsWith("{");
    }

    private static String parameterName(String segment) {
        return segment.substring(1, segment.length() - 1);
    }
}
