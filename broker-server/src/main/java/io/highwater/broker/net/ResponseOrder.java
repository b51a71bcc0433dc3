package io.highwater.broker.net;

import io.highwater.broker.api.NotLeaderErrors;
import io.highwater.scheduling.Clock;
import io.highwater.wire.frame.LeasedRecords;
import java.util.ArrayDeque;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one connection in their order, because responses must be sent in the same order. A request sees the
 * effects of all earlier ones, so it begins when they are answered. Only Produce behind Produce begins earlier, see
 * {@link RecordsInUse}; a response that is ready early waits here. Used on the event loop of the connection. Hot.
 */
final class ResponseOrder {
    private final ArrayDeque<InFlightRequest> requests = new ArrayDeque<>();

    private final int maxInFlight;

    /** Null until a request has waited behind a consumer's fetch. */
    private @Nullable RepeatedRequests repeated;

    /** @param maxInFlight how many Produce requests may be without a response */
    ResponseOrder(int maxInFlight) {
        this.maxInFlight = maxInFlight;
    }

    /** Whether a request with this API key may begin now. If not, the one before it may learn that. */
    boolean mayBegin(int apiKey, Clock clock) {
        InFlightRequest last = requests.peekLast();
        boolean mayBegin = last == null
                || (apiKey == ApiKeys.PRODUCE.id && last.api() == ApiKeys.PRODUCE && requests.size() < maxInFlight);
        if (last != null && !mayBegin && (!last.isFetchOfConsumer() || endsWait(apiKey, clock.nanos()))) {
            last.onFollowed();
        }
        return mayBegin;
    }

    private boolean endsWait(int apiKey, long nowNanos) {
        if (repeated == null) {
            repeated = new RepeatedRequests(nowNanos);
        }
        return repeated.endsWait(apiKey, nowNanos);
    }

    /** A request has arrived. */
    void add(InFlightRequest inFlight) {
        requests.add(inFlight);
    }

    /** Removes and returns the oldest request if its response is ready, otherwise returns null. */
    @Nullable
    InFlightRequest pollReady() {
        InFlightRequest oldest = requests.peek();
        return oldest != null && oldest.isDone() ? requests.poll() : null;
    }

    /** Returns whether the request was the last one, and waited behind others. */
    boolean removeIfLastOfSeveral(InFlightRequest inFlight) {
        return requests.size() > 1 && requests.peekLast() == inFlight && requests.pollLast() != null;
    }

    /**
     * Prepares the end of the connection, once all responses are ready: drops the refusals behind the last write that has
     * stored something. The producer then retries those writes together with the unread ones, and so in their order.
     *
     * @return false if a response is not ready yet
     */
    boolean endWithLastSuccess() {
        if (!requests.stream().allMatch(InFlightRequest::isDone)) {
            return false;
        }
        while (!requests.isEmpty()
                && NotLeaderErrors.isInAllPartitions(requests.getLast().answer())) {
            requests.removeLast().end();
        }
        return true;
    }

    /** Releases all responses that are still waiting, and tells the other requests that nobody waits for them. */
    void cleanUp() {
        for (InFlightRequest inFlight : requests) {
            if (inFlight.isDone()) {
                inFlight.end();
                LeasedRecords.releaseAll(inFlight.answer());
            } else {
                inFlight.onAbandoned();
            }
        }
        requests.clear();
    }

    /** Whether a Produce request has no response yet. */
    boolean hasWrite() {
        InFlightRequest last = requests.peekLast();
        return last != null && last.api() == ApiKeys.PRODUCE;
    }

    /** The number of requests without a sent response. */
    int size() {
        return requests.size();
    }
}
