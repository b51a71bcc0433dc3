package io.highwater.broker.api;

import io.highwater.broker.disk.DirectoryDisk;
import io.highwater.broker.limits.memory.HeapBound;
import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.limits.queue.TurnQueue;
import io.highwater.broker.limits.queue.TurnQueue.Turn;
import io.highwater.scheduling.Scheduler;
import io.highwater.scheduling.ThreadPool;
import io.highwater.wire.frame.PreEncodedMessage;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The one queue for work that would hold up an event loop, or whose response may be huge: large requests, descriptions
 * of state, searches in logs, and the work on large responses. Clients take turns, and so do the APIs of one client. A connection has at most one
 * request here, so the connections limit its length. Any thread.
 */
public final class LongWork implements AutoCloseable {
    private static final ThreadLocal<Boolean> IS_WORKER = ThreadLocal.withInitial(() -> false);

    /** As many as Kafka has request handlers by default. */
    public static final int WORKERS = 8;

    /** Work that waits for a disk, a coordinator or another node gives up its place after this time. */
    private static final long MAX_AWAITED_MS = 250;

    /** Of one log directory. They run on its readers, and must leave some of them for fetches. */
    public static final int SEARCHES = 4;

    /** Work that takes longer waits for something that hangs, such as a disk, and gives up its place. */
    private static final long MAX_HUNG_MS = 10_000;

    /** In place of an API. Responses that have lost their places wait behind no request. */
    private static final int LATE_RESPONSES = -1;

    private static final Set<ApiKeys> DESCRIBING = describingApis();

    private final MemoryPool responses;
    private final long maxResponseBytes;
    private final Scheduler timers;
    private final Executor nextTick;
    private final TurnQueue queue;

    /** Apart, because a request may still hold a place in {@link #queue} when its response is ready. */
    private final TurnQueue computations;

    private final Map<Optional<DirectoryDisk>, TurnQueue> searches = new ConcurrentHashMap<>();

    /** The queues limit their number. */
    private final ThreadPool workers = new ThreadPool("highwater-long-work", ThreadPool.LIMITED_BY_CALLER, 0);

    private record Line(Object client, int apiKey) {}

    /** Starts threads when they are needed. */
    public LongWork(MemoryBudget memory) {
        this(memory, memory.clock());
    }

    /** @param timers end the turns that take too long */
    public LongWork(MemoryBudget memory, Scheduler timers) {
        this.responses = memory.pool(Pool.RESPONSES);
        this.maxResponseBytes = memory.bytes(HeapBound.ONE_RESPONSE);
        this.timers = timers;
        this.nextTick = memory.clock().delayed(MemoryBudget.TICK_MS);
        this.queue = new TurnQueue(WORKERS, nextTick);
        this.computations = new TurnQueue(WORKERS, nextTick);
    }

    /** Whether the requests of an API are small, and nobody knows the size of a response before it is made. */
    public static boolean describes(ApiKeys api) {
        return DESCRIBING.contains(api);
    }

    /** By their names, so that new APIs join. Metadata knows the size of its response. */
    private static Set<ApiKeys> describingApis() {
        Set<ApiKeys> apis = EnumSet.allOf(ApiKeys.class);
        apis.removeIf(api -> !api.name.contains("Describe") && !api.name.startsWith("List"));
        apis.removeAll(Set.of(ApiKeys.LIST_OFFSETS, ApiKeys.DESCRIBE_QUORUM, ApiKeys.DESCRIBE_CLUSTER));
        apis.add(ApiKeys.OFFSET_FETCH);
        return apis;
    }

    /**
     * Whether a request goes to the controller and may name thousands of things. The thread that handles it may also
     * get the controller's response, and convert it. Brokers wait for the two exceptions, which are small.
     */
    public static boolean isForwarded(ApiKeys api) {
        return api == ApiKeys.ENVELOPE
                || (api.forwardable && api != ApiKeys.DESCRIBE_QUORUM && api != ApiKeys.ALLOCATE_PRODUCER_IDS);
    }

    /** What takes turns. */
    public static Object lineOf(Object client, int apiKey) {
        return new Line(client, apiKey);
    }

    /** Runs work on a worker, in the turn of a {@link #lineOf line}. */
    public void run(Object line, Runnable work) {
        ask(queue, line, () -> true, turn -> {
            try {
                work.run();
            } finally {
                turn.end();
            }
        });
    }

    /** Has a worker do work that never waits, for a request that has been handled. */
    public <T extends @Nullable Object> Future<T> compute(ApiRequest request, Supplier<T> work) {
        Promise<T> result = Promise.promise();
        ask(computations, lineOf(request.client().owner(), request.api().id), () -> true, turn -> {
            Future<T> computed = call(() -> Future.succeededFuture(work.get()));
            turn.end();
            computed.onComplete(result);
        });
        return result.future();
    }

    /** Has a worker encode a response that has no records. */
    public Future<@Nullable ApiMessage> encode(ApiRequest request, ApiMessage response) {
        return compute(request, () -> PreEncodedMessage.of(response, request.version(), maxResponseBytes));
    }

    /**
     * Calls a handler on a worker, when there is room for a large response. A response counts only once it is written, so
     * it has a place until then. If its handler has waited for long and has lost that place, it waits for another.
     *
     * @return completes with null, and without the call, if the connection has ended before
     */
    public Future<@Nullable ApiMessage> respond(ApiRequest request, Supplier<Future<@Nullable ApiMessage>> handler) {
        Promise<@Nullable ApiMessage> response = Promise.promise();
        whenRoom(request, request.api().id, turn -> {
            Future<@Nullable ApiMessage> handled =
                    call(() -> request.client().closed().isComplete() ? Future.succeededFuture() : handler.get());
            if (handled.isComplete()) {
                response.handle(handled);
                return;
            }
            AtomicBoolean isDecided = new AtomicBoolean();
            Runnable cancel = timers.after(MAX_AWAITED_MS, () -> {
                if (!isDecided.getAndSet(true)) {
                    turn.end();
                }
            });
            handled.onComplete(result -> {
                cancel.run();
                if (isDecided.getAndSet(true) && result.result() != null) {
                    whenRoom(request, LATE_RESPONSES, another -> response.handle(result));
                } else {
                    response.handle(result);
                }
            });
        });
        return response.future();
    }

    /** The turn ends when the response is written, at the latest. */
    private void whenRoom(ApiRequest request, int apiKey, Consumer<Turn> work) {
        Client.Owner owner = request.client().owner();
        ask(queue, lineOf(owner, apiKey), () -> responses.hasRoomFor(owner), turn -> {
            work.accept(turn);
            request.memory().whenReleased(endUnlessHung(turn));
        });
    }

    /** The same for a response that is made without waiting, and encoded by the worker too. */
    public Future<@Nullable ApiMessage> make(ApiRequest request, Supplier<ApiMessage> answer) {
        Supplier<Future<@Nullable ApiMessage>> encoded =
                () -> Future.succeededFuture(PreEncodedMessage.of(answer.get(), request.version(), maxResponseBytes));
        if (request.authorizer().mayWait()) {
            // It must not occupy the threads here, which all listeners share. It has a place for a limited time.
            Supplier<Future<@Nullable ApiMessage>> elsewhere = () -> callOn(request.authorizerThreads(), encoded);
            return describes(request.api()) ? elsewhere.get() : respond(request, elsewhere);
        }
        if (!describes(request.api())) {
            return respond(request, encoded);
        }
        // It is inside a call of respond already.
        return IS_WORKER.get()
                ? call(encoded)
                : this.<Future<@Nullable ApiMessage>>compute(request, encoded).compose(made -> made);
    }

    private static <T extends @Nullable Object> Future<T> callOn(Executor threads, Supplier<Future<T>> work) {
        Promise<T> result = Promise.promise();
        threads.execute(() -> call(work).onComplete(result));
        return result.future();
    }

    /**
     * Begins a search that other threads do, and keeps its place meanwhile. Fails without it if the client has gone.
     *
     * @param disk that it may wait for, if any; each has places of its own
     */
    public <T> Future<T> search(ApiRequest request, @Nullable DirectoryDisk disk, Supplier<Future<T>> search) {
        TurnQueue places =
                searches.computeIfAbsent(Optional.ofNullable(disk), absent -> new TurnQueue(SEARCHES, nextTick));
        Promise<T> result = Promise.promise();
        ask(places, lineOf(request.client().owner(), request.api().id), () -> true, turn -> {
            Future<T> searching = request.client().closed().isComplete()
                    ? Future.failedFuture(new UnanswerableException(Errors.NETWORK_EXCEPTION, "its client has gone"))
                    : call(search);
            Runnable end = endUnlessHung(turn);
            searching.onComplete(done -> end.run()).onComplete(result);
        });
        return result.future();
    }

    /** Returns what ends the turn. If nobody runs that, a timer does. */
    private Runnable endUnlessHung(Turn turn) {
        Runnable cancel = timers.after(MAX_HUNG_MS, turn::end);
        return () -> {
            cancel.run();
            turn.end();
        };
    }

    private void ask(TurnQueue in, Object line, BooleanSupplier mayBegin, Consumer<Turn> work) {
        var unused = in.ask(line, mayBegin, turn -> {
            try {
                workers.execute(() -> {
                    IS_WORKER.set(true);
                    work.accept(turn);
                });
            } catch (RejectedExecutionException stopping) {
                // The connections have ended, so nobody waits for it.
            }
        });
    }

    /** After an error too, such as a stack overflow in a library, the client gets a response. */
    private static <T extends @Nullable Object> Future<T> call(Supplier<Future<T>> work) {
        try {
            return work.get();
        } catch (Exception | Error e) {
            return Future.failedFuture(e);
        }
    }

    /** The requests that wait for their turn. */
    public int waiting() {
        return queue.waiting()
                + computations.waiting()
                + searches.values().stream().mapToInt(TurnQueue::waiting).sum();
    }

    /** Stops. Does not wait for work that has begun. */
    @Override
    public void close() {
        workers.shutdown();
    }
}
