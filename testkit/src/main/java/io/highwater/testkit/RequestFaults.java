package io.highwater.testkit;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.RequestInterceptor;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * All request faults of one broker. A request without a fault goes directly to its handler, unless an earlier one of
 * the same connection is waiting, because requests of one connection are handled in order. The queues belong to the
 * event loops of their connections; everything else is for any thread.
 */
final class RequestFaults implements RequestInterceptor {
    private final int brokerId;
    private final Function<ApiRequest, OptionalInt> source;
    private final RequestTopics topics;
    private final ScheduledExecutorService clock;
    private final Events events;
    private final List<RequestFault> faults = new CopyOnWriteArrayList<>();
    private final Map<String, Deque<WaitingRequest>> queues = new ConcurrentHashMap<>();
    private final Set<WaitingRequest> waiting = ConcurrentHashMap.newKeySet();

    /** The waiting requests that have a fault; the others wait behind them. */
    private final Set<WaitingRequest> faulty = ConcurrentHashMap.newKeySet();

    /** Each ends the delay of a response. */
    private final Set<Runnable> delays = ConcurrentHashMap.newKeySet();

    /** Done unless clients are cut off. */
    private volatile CompletableFuture<@Nullable Void> clientsHealed = CompletableFuture.completedFuture(null);

    /**
     * No faults yet.
     *
     * @param source the broker that has sent a request, empty for a client
     * @param clock for delays
     * @param events records every affected request
     */
    RequestFaults(
            int brokerId,
            Function<ApiRequest, OptionalInt> source,
            RequestTopics topics,
            ScheduledExecutorService clock,
            Events events) {
        this.brokerId = brokerId;
        this.source = source;
        this.topics = topics;
        this.clock = clock;
        this.events = events;
    }

    @Override
    public Future<@Nullable ApiMessage> intercept(
            ApiRequest request, Executor loop, Supplier<Future<@Nullable ApiMessage>> next) {
        Set<String> named = topics.of(request);
        String connection = request.client().connectionId();
        Deque<WaitingRequest> queue = queues.get(connection);
        WaitingRequest one = new WaitingRequest(request, source.apply(request), named, loop, next);
        Future<@Nullable ApiMessage> response = one.answer();
        if (queue != null) {
            enqueue(queue, connection, one);
        } else {
            Runnable fault = faultFor(one);
            if (fault == null) {
                response = next.get();
            } else {
                Deque<WaitingRequest> newQueue = new ArrayDeque<>();
                queues.put(connection, newQueue);
                enqueue(newQueue, connection, one);
                fault.run();
            }
        }
        return canBeCut(one) ? withheld(response, () -> clientsHealed) : response;
    }

    /** See {@link TestBroker#cutClients}. */
    synchronized void cutClients() {
        if (clientsHealed.isDone()) {
            clientsHealed = new CompletableFuture<>();
        }
    }

    synchronized void healClients() {
        clientsHealed.complete(null);
    }

    /** The response, so long after it is ready, or when all faults end. */
    Future<@Nullable ApiMessage> delayed(Future<@Nullable ApiMessage> response, Duration by, RequestFault fault) {
        CompletableFuture<@Nullable Void> over = new CompletableFuture<>();
        Runnable end = () -> over.complete(null);
        delays.add(end);
        if (fault.hasEnded()) {
            end.run(); // since it has selected the request
        }
        return withheld(response, () -> {
            after(by, () -> {
                delays.remove(end);
                end.run();
            });
            return over;
        });
    }

    /** @param until asked when the response is ready */
    private static Future<@Nullable ApiMessage> withheld(
            Future<@Nullable ApiMessage> response, Supplier<CompletableFuture<@Nullable Void>> until) {
        return response.transform(
                ready -> Future.fromCompletionStage(until.get()).transform(over -> response));
    }

    private static boolean canBeCut(WaitingRequest one) {
        return one.sourceBroker().isEmpty() && !OwnClients.include(one.clientId());
    }

    RequestTopics topics() {
        return topics;
    }

    /** The last events. */
    String history() {
        return events.toString();
    }

    void add(RequestFault fault) {
        faults.removeIf(RequestFault::hasEnded);
        faults.add(fault);
    }

    void after(Duration delay, Runnable task) {
        var unused = clock.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Ends all faults and releases the waiting requests. */
    void endAll() {
        faults.forEach(RequestFault::close);
        faults.clear();
        healClients();
        faulty.forEach(WaitingRequest::pass);
        delays.forEach(Runnable::run);
    }

    /** Called when the broker has ended: waiting requests are lost. The faults stay for its next start. */
    void onBrokerEnded() {
        waiting.forEach(WaitingRequest::drop);
        waiting.clear();
        faulty.clear();
        queues.clear();
        topics.clear();
    }

    private void enqueue(Deque<WaitingRequest> queue, String connection, WaitingRequest one) {
        one.onDecided(() -> onDecided(queue, connection, one));
        queue.add(one);
        waiting.add(one);
    }

    private void onDecided(Deque<WaitingRequest> queue, String connection, WaitingRequest done) {
        waiting.remove(done);
        faulty.remove(done);
        queue.poll();
        WaitingRequest next = queue.peek();
        if (next == null) {
            queues.remove(connection, queue);
            return;
        }
        decide(next);
    }

    private void decide(WaitingRequest one) {
        Runnable fault = faultFor(one);
        if (fault == null) {
            one.pass();
        } else {
            fault.run();
        }
    }

    /** What to do with a request that is first in its queue; null if it has no fault. */
    private @Nullable Runnable faultFor(WaitingRequest one) {
        if (one.isDecided() || OwnClients.isReader(one.clientId())) {
            return null;
        }
        CompletableFuture<@Nullable Void> healed = clientsHealed;
        if (!healed.isDone() && canBeCut(one)) {
            return () -> {
                var unused = healed.thenRun(() -> decide(one));
            };
        }
        for (RequestFault fault : faults) {
            if (fault.affects(one)) {
                return () -> apply(fault, one);
            }
        }
        return null;
    }

    private void apply(RequestFault fault, WaitingRequest one) {
        faulty.add(one);
        events.record(brokerId, one + ": " + fault.what());
        fault.apply(one, this);
    }
}
