package io.highwater.testkit;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Requests that are held before their handler until the test releases them, one by one. {@link #close} releases all,
 * and so does closing the cluster. Any thread.
 *
 * <pre>{@code
 * try (HeldRequests fetches = cluster.broker(1).requests("FETCH").fromBroker(2).hold()) {
 *     fetches.await(1);               // broker 2 fetches the next record
 *     producer.send(record);          // the leader appends it; it is not committed
 *     fetches.release();              // broker 2 gets the record and fetches again ...
 *     fetches.release();              // ... so the leader knows that it has the record
 * }
 * }</pre>
 */
public final class HeldRequests implements Fault {
    private final RequestFaults faults;
    private final RequestFault fault;
    private final Deque<WaitingRequest> held = new ArrayDeque<>();

    HeldRequests(RequestSelection which, RequestFaults faults) {
        this.faults = faults;
        this.fault = new RequestFault(which, "held") {
            @Override
            void apply(WaitingRequest request, RequestFaults ofBroker) {
                hold(request);
            }

            @Override
            public void close() {
                super.close();
                releaseAll();
            }
        };
    }

    RequestFault fault() {
        return fault;
    }

    /** Number of requests that are held now. */
    public synchronized int count() {
        return held.size();
    }

    /** The held requests, the oldest first. Not public: the one-jar test kit has Kafka's types under other names. */
    synchronized List<ApiMessage> bodies() {
        return held.stream().map(WaitingRequest::body).toList();
    }

    /**
     * Waits until at least {@code count} requests are held.
     *
     * @throws AssertionError if that takes longer than half a minute
     */
    public void await(int count) {
        Await.until(
                () -> count() >= count,
                Await.TIMEOUT,
                () -> count() + " instead of " + count + " held: " + this + "; " + faults.history());
    }

    /**
     * Releases the oldest request to its handler; if none is held, waits for one.
     *
     * @throws AssertionError if none comes within half a minute
     */
    public void release() {
        await(1);
        oldest().pass();
    }

    /** Releases the next {@code count} requests, and waits for each of them. */
    public void release(int count) {
        for (int i = 0; i < count; i++) {
            release();
        }
    }

    /** As {@link #release}, but closes the connection of the request instead, so that it is lost. */
    public void disconnect() {
        await(1);
        oldest().disconnect();
    }

    /** Releases all requests that are held now. Later ones are still held. */
    public void releaseAll() {
        for (WaitingRequest one = poll(); one != null; one = poll()) {
            one.pass();
        }
    }

    private synchronized @Nullable WaitingRequest poll() {
        return held.poll();
    }

    private WaitingRequest oldest() {
        WaitingRequest oldest = poll();
        if (oldest == null) {
            throw new IllegalStateException("another thread has released the last request");
        }
        return oldest;
    }

    @Override
    public int hits() {
        return fault.hits();
    }

    /** Ends the fault and releases all requests. */
    @Override
    public void close() {
        fault.close();
    }

    private void hold(WaitingRequest request) {
        synchronized (this) {
            if (!fault.hasEnded()) {
                held.add(request);
                return;
            }
        }
        request.pass();
    }

    @Override
    public String toString() {
        return fault.toString();
    }
}
