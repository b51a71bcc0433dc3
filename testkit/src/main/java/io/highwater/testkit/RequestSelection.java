package io.highwater.testkit;

import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Selects requests of one API to one broker or to all, and applies a fault to them. Without a filter it selects all requests, of
 * clients and of other brokers, on all listeners. The last call ({@link #delay}, {@link #fail}, {@link #disconnect},
 * {@link #hold}, {@link #loseResponse} or {@link #delayResponse}) starts the fault. If several faults match a request, the oldest one is applied.
 *
 * <pre>{@code
 * cluster.broker(1).requests("PRODUCE").first(2).fail("NOT_LEADER_OR_FOLLOWER");
 * cluster.broker(1).requests("FETCH").fromBroker(3).delay(Duration.ofMillis(200));
 * HeldRequests fetches = cluster.broker(1).requests("FETCH").fromBroker(2).hold();
 * }</pre>
 *
 * <p>A broker handles the requests of one connection in order, so all requests behind a delayed or held one wait too.
 * Immutable; any thread.
 */
public final class RequestSelection {
    private final List<RequestFaults> faults;
    private final ApiKeys api;
    private final @Nullable Integer brokerId;
    private final boolean clientsOnly;
    private final @Nullable String clientId;
    private final @Nullable String topic;
    private final int skipped;
    private final int times;

    RequestSelection(List<RequestFaults> faults, ApiKeys api) {
        this(faults, api, null, false, null, null, 0, Integer.MAX_VALUE);
    }

    private RequestSelection(
            List<RequestFaults> faults,
            ApiKeys api,
            @Nullable Integer brokerId,
            boolean clientsOnly,
            @Nullable String clientId,
            @Nullable String topic,
            int skipped,
            int times) {
        this.faults = faults;
        this.api = api;
        this.brokerId = brokerId;
        this.clientsOnly = clientsOnly;
        this.clientId = clientId;
        this.topic = topic;
        this.skipped = skipped;
        this.times = times;
    }

    /** Only requests that this broker sends. */
    public RequestSelection fromBroker(int id) {
        return new RequestSelection(faults, api, id, false, clientId, topic, skipped, times);
    }

    /** Only requests of clients, not of brokers. */
    public RequestSelection fromClients() {
        return new RequestSelection(faults, api, null, true, clientId, topic, skipped, times);
    }

    /** Only requests with this {@code client.id}. */
    public RequestSelection fromClient(String id) {
        return new RequestSelection(faults, api, brokerId, clientsOnly, id, topic, skipped, times);
    }

    /**
     * Only requests for this topic. A Fetch in a session is for all topics of the session.
     *
     * @throws IllegalArgumentException if requests of this API cannot be selected by topic
     */
    public RequestSelection onTopic(String name) {
        RequestTopics.requireKnown(api);
        return new RequestSelection(faults, api, brokerId, clientsOnly, clientId, name, skipped, times);
    }

    /** Only the next {@code count} matching requests. */
    public RequestSelection first(int count) {
        if (count < 0) {
            throw new IllegalArgumentException("a negative number of requests: " + count);
        }
        return new RequestSelection(faults, api, brokerId, clientsOnly, clientId, topic, skipped, count);
    }

    /** Only the {@code n}-th matching request from now on, counted from 1. */
    public RequestSelection nth(int n) {
        if (n < 1) {
            throw new IllegalArgumentException("requests are counted from 1, not from " + n);
        }
        return new RequestSelection(faults, api, brokerId, clientsOnly, clientId, topic, n - 1, 1);
    }

    /** Delays the requests before their handler. */
    public Fault delay(Duration by) {
        return start(new RequestFault(this, "delayed by " + by.toMillis() + " ms") {
            @Override
            void apply(WaitingRequest request, RequestFaults ofBroker) {
                ofBroker.after(hasEnded() ? Duration.ZERO : by, request::pass);
            }
        });
    }

    /**
     * Answers the requests with an error instead of passing them to their handler. The error is where a broker puts it:
     * one of a topic or partition is given for each of them. With {@link #onTopic}, Fetch and Metadata have it only for that
     * topic, but the Fetch brings no records at all. A Produce with acks=0 has no response and is lost.
     *
     * @param error Kafka's name of the error, for example {@code "NOT_LEADER_OR_FOLLOWER"}
     * @throws IllegalArgumentException if there is no such error
     */
    public Fault fail(String error) {
        Errors answer = KafkaNames.error(error);
        if (answer == Errors.NONE) {
            throw new IllegalArgumentException("a request cannot fail with NONE, which is no error");
        }
        return start(new RequestFault(this, "failed with " + error) {
            @Override
            void apply(WaitingRequest request, RequestFaults ofBroker) {
                request.fail(new InjectedError(answer, topic, ofBroker.topics()));
            }
        });
    }

    /** Closes the connections of the requests instead of passing them to their handler. */
    public Fault disconnect() {
        return start(new RequestFault(this, "disconnected") {
            @Override
            void apply(WaitingRequest request, RequestFaults ofBroker) {
                request.disconnect();
            }
        });
    }

    /** Holds the requests before their handler, until the test releases them one by one. */
    public HeldRequests hold() {
        HeldRequests held = new HeldRequests(this, faults.get(0));
        start(held.fault());
        return held;
    }

    /**
     * Carries the requests out, and then closes their connections instead of sending the responses. The client cannot
     * know that its write or commit has succeeded.
     */
    public Fault loseResponse() {
        return start(new RequestFault(this, "carried out, and its response lost") {
            @Override
            void apply(WaitingRequest request, RequestFaults ofBroker) {
                request.loseResponse();
            }
        });
    }

    /**
     * Carries the requests out, and then delays their responses. Later requests of the connection are carried out too,
     * but their responses wait.
     */
    public Fault delayResponse(Duration by) {
        return start(new RequestFault(this, "carried out, and its response delayed by " + by.toMillis() + " ms") {
            @Override
            void apply(WaitingRequest request, RequestFaults ofBroker) {
                request.pass(response -> ofBroker.delayed(response, by, this));
            }
        });
    }

    private Fault start(RequestFault fault) {
        faults.forEach(ofBroker -> ofBroker.add(fault));
        return fault;
    }

    boolean matches(WaitingRequest request) {
        OptionalInt source = request.sourceBroker();
        return request.api() == api
                && (brokerId == null || (source.isPresent() && source.getAsInt() == brokerId))
                && !(clientsOnly && source.isPresent())
                && (clientId == null || clientId.equals(request.clientId()))
                && (topic == null || request.topics().contains(topic));
    }

    /** Whether the {@code count}-th matching request is selected, counted from 1. */
    boolean includes(int count) {
        return count > skipped && count - skipped <= times;
    }

    @Override
    public String toString() {
        return api.name
                + (brokerId == null ? "" : " from broker " + brokerId)
                + (clientsOnly ? " from clients" : "")
                + (clientId == null ? "" : " from client " + clientId)
                + (topic == null ? "" : " on " + topic);
    }
}
