package io.highwater.testkit;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;

/** The clients with which the kit itself uses its cluster. Any thread. */
final class OwnClients implements AutoCloseable {
    private static final String ID_PREFIX = "test-kit-of-";
    private static final String READER_PREFIX = ID_PREFIX + "reader-";
    private static final AtomicInteger NEXT_ID = new AtomicInteger();

    private final Supplier<String> servers;
    private @Nullable Admin admin;

    OwnClients(Supplier<String> servers) {
        this.servers = servers;
    }

    static boolean include(String clientId) {
        return clientId.startsWith(ID_PREFIX);
    }

    /** Settings for one more client. Without an id of its own, its metrics in JMX could have the names of another's. */
    Map<String, Object> connection() {
        return Map.of(
                "bootstrap.servers",
                servers.get(),
                "client.id",
                ID_PREFIX + "cluster-" + NEXT_ID.incrementAndGet(),
                "retry.backoff.ms",
                10);
    }

    /** The same for a client that only looks, and that no fault of requests affects. */
    Map<String, Object> connectionOfReader() {
        Map<String, Object> settings = new HashMap<>(connection());
        settings.put("client.id", newReaderId());
        return settings;
    }

    /** A client id that no fault of requests affects. */
    static String newReaderId() {
        return READER_PREFIX + NEXT_ID.incrementAndGet();
    }

    static boolean isReader(String clientId) {
        return clientId.startsWith(READER_PREFIX);
    }

    /** Created at the first use. */
    synchronized Admin admin() {
        if (admin == null) {
            admin = Admin.create(connection());
        }
        return admin;
    }

    /**
     * Waits for a response.
     *
     * @param what such as "create the topic orders"
     * @throws IllegalStateException whose cause is the future's exception
     */
    static <T extends @Nullable Object> T await(Future<T> response, String what) {
        try {
            return response.get(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new IllegalStateException("could not " + what + ": " + cause.getMessage(), e);
        } catch (TimeoutException e) {
            throw new IllegalStateException("could not " + what + " within " + Await.TIMEOUT.toSeconds() + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while trying to " + what, e);
        }
    }

    /** As {@link #await}, but returns false after one of the harmless errors. */
    static boolean awaitUnless(Future<?> response, String what, Class<?>... harmless) {
        try {
            await(response, what);
            return true;
        } catch (IllegalStateException e) {
            for (Class<?> each : harmless) {
                if (e.getCause() instanceof ExecutionException failed && each.isInstance(failed.getCause())) {
                    return false;
                }
            }
            throw e;
        }
    }

    /** The next use connects anew. */
    @Override
    public synchronized void close() {
        if (admin != null) {
            admin.close(Duration.ZERO);
            admin = null;
        }
    }
}
