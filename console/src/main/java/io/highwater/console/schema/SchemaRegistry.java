package io.highwater.console.schema;

import io.highwater.scheduling.Clock;
import io.highwater.scheduling.ThreadPool;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Looks schemas up on threads of its own, and remembers the results. Only time removes a schema, so a reader that comes
 * back for one finds it, or the reason why there is none. While the registry does not answer, it keeps what it knows. Any thread; nothing here waits.
 */
public final class SchemaRegistry implements AutoCloseable {
    /** A registry that was reset gives its ids to other schemas. */
    static final long SCHEMA_MS = 60_000;

    static final long FAILURE_MS = 5_000;

    /** A failure is also remembered for so many times as long as it took, so that readers mostly read, and rarely wait. */
    private static final int FAILURE_FACTOR = 4;

    private static final int THREADS = 4;
    private static final int MAX_QUEUED = 256;
    private static final int MAX_FAILURES = 1_000;
    private static final int MIN_SCHEMA_BYTES = 1_024;

    /** What the schemas are for. */
    public enum Use {
        DECODING,
        /** Decoding for others, who may not have the login: only with schemas that are listed for their topic. */
        SHOWING,
        ENCODING
    }

    /** What a lookup has found. A subject that exists may have neither a schema nor a failure. */
    record Found(
            SchemaLoader.@Nullable Loaded schema, @Nullable UndecodableException failure, long expiryMs) {
        int bytes() {
            return failure != null ? 0 : Math.max(MIN_SCHEMA_BYTES, schema == null ? 0 : schema.bytes());
        }
    }

    /** Of all remembered schemas as text, of one part, and of its JSON. */
    final int maxBytes;

    private final RegistryHttp http;
    private final Use use;
    private final Clock clock;
    private final ThreadPool threads = new ThreadPool("highwater-schemas", THREADS, MAX_QUEUED);

    /** The oldest first. */
    private final Map<Lookup, CompletableFuture<Found>> lookups = new LinkedHashMap<>();

    /**
     * Calls nothing yet.
     *
     * @throws KafkaException if the files for TLS cannot be used
     */
    public SchemaRegistry(RegistrySettings settings, Use use, int maxBytes, Clock clock) {
        this.use = use;
        this.http = new RegistryHttp(settings, clock);
        this.maxBytes = maxBytes;
        this.clock = clock;
    }

    /**
     * The time by which a search of this age judges what has expired. It moves on once a minute: if each result expired by
     * itself, a slow search could miss another one in each step, and never advance.
     */
    long timeOfSearch(long ageMs) {
        return clock.monotonicMs() - Math.max(0, ageMs) % SCHEMA_MS;
    }

    boolean isApicurio() {
        return http.isApicurio();
    }

    /** The lookup that is running, or had not expired at that time; otherwise null. */
    synchronized @Nullable CompletableFuture<Found> known(Lookup key, long atMs) {
        CompletableFuture<Found> lookup = lookups.get(key);
        return lookup == null || hasExpired(lookup, atMs) ? null : lookup;
    }

    /** The same, or a new one. It does not fail. */
    synchronized CompletableFuture<Found> lookUp(Lookup key) {
        CompletableFuture<Found> known = known(key, clock.monotonicMs());
        if (known != null) {
            return known;
        }
        CompletableFuture<Found> lookup = new CompletableFuture<>();
        SchemaLoader loader = new SchemaLoader(http, use, clock);
        Found earlier = lookups.containsKey(key) ? lookups.get(key).join() : null;
        try {
            threads.execute(() -> remember(lookup, load(key, loader, earlier)));
            lookups.remove(key);
            lookups.put(key, lookup);
        } catch (RejectedExecutionException e) {
            lookup.complete(
                    failed(new UndecodableException.NoAnswer("too many lookups wait for the schema registry"), 0));
        }
        return lookup;
    }

    private Found load(Lookup key, SchemaLoader loader, @Nullable Found earlier) {
        long startMs = clock.monotonicMs();
        try {
            return new Found(
                    loader.load(key, earlier == null ? null : earlier.schema), null, clock.monotonicMs() + SCHEMA_MS);
        } catch (UndecodableException e) {
            Found failure = failed(e, clock.monotonicMs() - startMs);
            return e instanceof UndecodableException.NoAnswer && earlier != null && earlier.failure == null
                    ? new Found(earlier.schema, null, failure.expiryMs)
                    : failure;
        } catch (IOException | RuntimeException | StackOverflowError e) {
            String reason =
                    e instanceof StackOverflowError ? "it is nested too deeply" : UndecodableException.causeOf(e);
            return failed(new UndecodableException(key + " cannot be used: " + reason), clock.monotonicMs() - startMs);
        }
    }

    private synchronized void remember(CompletableFuture<Found> lookup, Found found) {
        long nowMs = clock.monotonicMs();
        boolean isFull = usedBytes() + found.bytes() > maxBytes;
        lookups.values()
                .removeIf(each -> isFull
                        ? hasExpired(each, nowMs)
                        : hasExpired(each, nowMs - SCHEMA_MS) && each.join().failure != null);
        List<Lookup> failures = lookups.entrySet().stream()
                .filter(each ->
                        each.getValue().isDone() && each.getValue().join().failure() != null)
                .map(Map.Entry::getKey)
                .toList();
        if (failures.size() >= MAX_FAILURES) {
            lookups.remove(failures.get(0));
        }
        lookup.complete(
                usedBytes() + found.bytes() <= maxBytes
                        ? found
                        : failed(
                                new UndecodableException.NoAnswer(
                                        "the schemas of the last minute have over " + Phrases.size(maxBytes)),
                                0));
    }

    private long usedBytes() {
        return lookups.values().stream()
                .mapToLong(each -> each.isDone() ? each.join().bytes() : 0)
                .sum();
    }

    private Found failed(UndecodableException failure, long tookMs) {
        return new Found(null, failure, clock.monotonicMs() + FAILURE_MS + FAILURE_FACTOR * tookMs);
    }

    private static boolean hasExpired(CompletableFuture<Found> lookup, long atMs) {
        return lookup.isDone() && atMs >= lookup.join().expiryMs();
    }

    @Override
    public void close() {
        threads.shutdownNow();
        http.close();
    }
}
