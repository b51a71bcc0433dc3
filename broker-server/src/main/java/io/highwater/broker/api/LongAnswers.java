package io.highwater.broker.api;

import io.highwater.wire.frame.PreEncodedMessage;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Creates and encodes large responses, such as the settings of all topics, on its own threads. On an event loop, all
 * other connections would have to wait. Clients take turns. Any thread.
 */
public final class LongAnswers implements AutoCloseable {
    /** The maximum number of waiting requests of one client. A connection that sends another one is closed. */
    static final int MAX_WAITING = 1_000;

    /** More than one, so that short responses rarely wait for long ones. */
    private static final int THREADS = 2;

    private final ExecutorService workers;

    /** The client whose turn is next comes first. No queue is empty. */
    private final Map<Client.Owner, Queue<Runnable>> waiting = new LinkedHashMap<>();

    /** Starts threads when they are needed. */
    public LongAnswers() {
        AtomicInteger number = new AtomicInteger();
        workers = Executors.newFixedThreadPool(THREADS, task -> {
            Thread thread = new Thread(task, "highwater-long-answers-" + number.incrementAndGet());
            thread.setDaemon(true);
            return thread;
        });
    }

    /**
     * Creates a response when a thread is free.
     *
     * @param answer reads the request's body; not called if the connection has ended before
     * @return completes on a worker; fails with an {@link UnanswerableException} if {@link #MAX_WAITING} has been
     *     reached
     */
    public Future<@Nullable ApiMessage> make(ApiRequest request, Supplier<ApiMessage> answer) {
        Promise<@Nullable ApiMessage> promise = Promise.promise();
        if (request.authorizer().mayWait()) {
            // It must not occupy the few threads here, which all listeners share.
            request.authorizerThreads().execute(() -> complete(promise, request, answer));
            return promise.future();
        }
        if (!add(request.client().owner(), () -> complete(promise, request, answer))) {
            return Future.failedFuture(new UnanswerableException(
                    Errors.THROTTLING_QUOTA_EXCEEDED,
                    MAX_WAITING + " large answers for this user and address are waiting to be made"));
        }
        try {
            workers.execute(() -> next().run());
        } catch (RejectedExecutionException closed) {
            promise.tryFail(closed);
        }
        return promise.future();
    }

    private synchronized boolean add(Client.Owner owner, Runnable work) {
        Queue<Runnable> its = waiting.computeIfAbsent(owner, none -> new ArrayDeque<>());
        return its.size() < MAX_WAITING && its.add(work);
    }

    /** Called once for each {@link #add}. */
    private synchronized Runnable next() {
        Client.Owner owner = waiting.keySet().iterator().next();
        Queue<Runnable> its = Objects.requireNonNull(waiting.remove(owner));
        Runnable work = its.remove();
        if (!its.isEmpty()) {
            waiting.put(owner, its);
        }
        return work;
    }

    private static void complete(
            Promise<@Nullable ApiMessage> promise, ApiRequest request, Supplier<ApiMessage> answer) {
        try {
            promise.complete(
                    request.client().closed().isComplete()
                            ? null
                            : PreEncodedMessage.of(answer.get(), request.version()));
        } catch (Exception | Error failed) {
            promise.tryFail(failed);
        }
    }

    /** Stops. Does not wait for responses that are being created. */
    @Override
    public void close() {
        workers.shutdownNow();
    }
}
