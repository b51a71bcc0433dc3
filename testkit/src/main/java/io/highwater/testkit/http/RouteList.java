package io.highwater.testkit.http;

import io.highwater.testkit.http.KitRoute.Nothing;
import io.highwater.testkit.http.KitRoute.PathValues;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Collects routes. */
final class RouteList {
    static final String TIMEOUT = "How long to wait: by default 30000, at most 600000.";

    private static final int DEFAULT_TIMEOUT_MS = 30_000;
    private static final int MAX_TIMEOUT_MS = 600_000;

    private final List<KitRoute<?, ?>> routes = new ArrayList<>();

    static Duration timeout(@Nullable Integer ms) {
        if (ms != null && ms > MAX_TIMEOUT_MS) {
            throw new IllegalArgumentException("timeoutMs is at most " + MAX_TIMEOUT_MS + ", not " + ms);
        }
        return Duration.ofMillis(ms == null ? DEFAULT_TIMEOUT_MS : ms);
    }

    <R extends Record> void get(String path, String summary, Class<R> result, Function<PathValues, R> handler) {
        read("GET " + path, summary, Nothing.class, result, (values, none) -> handler.apply(values));
    }

    /** One that changes no broker, and may wait. */
    <B extends Record, R extends Record> void read(
            String name, String summary, Class<B> body, Class<R> result, BiFunction<PathValues, B, R> handler) {
        routes.add(new KitRoute<>(name, summary, true, body, result, handler));
    }

    <B extends Record, R extends Record> void change(
            String name, String summary, Class<B> body, Class<R> result, BiFunction<PathValues, B, R> handler) {
        routes.add(new KitRoute<>(name, summary, false, body, result, handler));
    }

    /** A change without a result. */
    <B extends Record> void change(String name, String summary, Class<B> body, BiConsumer<PathValues, B> handler) {
        change(name, summary, body, Nothing.class, (values, given) -> {
            handler.accept(values, given);
            return new Nothing();
        });
    }

    List<KitRoute<?, ?>> all() {
        return List.copyOf(routes);
    }
}
