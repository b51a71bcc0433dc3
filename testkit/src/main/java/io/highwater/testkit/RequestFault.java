package io.highwater.testkit;

import java.util.concurrent.atomic.AtomicInteger;

/** A fault that affects selected requests. */
abstract class RequestFault implements Fault {
    private final RequestSelection which;
    private final String what;
    private final AtomicInteger matching = new AtomicInteger();
    private final AtomicInteger hits = new AtomicInteger();
    private volatile boolean ended;

    RequestFault(RequestSelection which, String what) {
        this.which = which;
        this.what = what;
    }

    /** Applies the fault to a request that has reached a broker. Any thread. */
    abstract void apply(WaitingRequest request, RequestFaults ofBroker);

    /** Whether the fault affects the request. */
    final boolean affects(WaitingRequest request) {
        if (ended || !which.matches(request) || !which.includes(matching.incrementAndGet())) {
            return false;
        }
        hits.incrementAndGet();
        return true;
    }

    final boolean hasEnded() {
        return ended;
    }

    final String what() {
        return what;
    }

    @Override
    public final int hits() {
        return hits.get();
    }

    @Override
    public void close() {
        ended = true;
    }

    @Override
    public final String toString() {
        return which + " " + what;
    }
}
