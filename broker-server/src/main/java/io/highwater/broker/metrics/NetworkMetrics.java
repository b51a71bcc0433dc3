package io.highwater.broker.metrics;

import io.highwater.scheduling.Clock;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.jspecify.annotations.Nullable;

/**
 * Connections, requests and their bytes. Recording is hot and for any thread.
 *
 * <p>Requests are counted by API. As in Kafka, some have a second name: fetches are also counted for consumers and
 * followers, and the first version of ListConfigResources also has its old name. Errors are only counted by API.
 */
public final class NetworkMetrics implements SeriesSource, MeterBinder {
    private static final int APIS = ApiKeys.values().length;
    private static final List<String> SECOND_NAMES =
            List.of("FetchConsumer", "FetchFollower", "ListClientMetricsResources");

    /** Indexes of the second names, after those of the APIs. */
    private static final int FETCH_CONSUMER = APIS;

    private static final int FETCH_FOLLOWER = APIS + 1;
    private static final int LIST_CLIENT_METRICS_RESOURCES = APIS + 2;
    private static final int NO_PLACE = -1;
    private static final String SOCKET_SERVER = "kafka_network_socketserver_";

    private final AtomicReferenceArray<@Nullable RequestCounts> counts =
            new AtomicReferenceArray<>(APIS + SECOND_NAMES.size());
    private final ConnectionMetrics connections = new ConnectionMetrics();
    private final LoginMetrics logins = new LoginMetrics();
    private final LongAdder bytesIn = new LongAdder();
    private final LongAdder bytesOut = new LongAdder();
    private final LongAdder closedByUs = new LongAdder();
    private final LongAdder closedIdle = new LongAdder();
    private final LongAdder evicted = new LongAdder();
    private final LongAdder refused = new LongAdder();
    private final LongAdder throttledByMemory = new LongAdder();

    /** Null until there is one. */
    private volatile @Nullable MeterRegistry registry;

    private volatile LongSupplier memoryUsedBytes = () -> 0;
    private volatile LongSupplier memoryLimitBytes = () -> 0;

    private volatile LongSupplier costUsedBytes = () -> 0;
    private volatile LongSupplier costLimitBytes = () -> 0;

    NetworkMetrics() {}

    /** Null before the first request. */
    @Nullable
    Histogram totalTimes(ApiKeys api) {
        RequestCounts ofApi = counts.get(api.id);
        return ofApi == null ? null : ofApi.totalTimes();
    }

    /** Who has logged in. */
    public LoginMetrics logins() {
        return logins;
    }

    /** Sets the sources of the used memory for requests, and of its limit. */
    public void watchMemory(LongSupplier usedBytes, LongSupplier limitBytes) {
        memoryUsedBytes = usedBytes;
        memoryLimitBytes = limitBytes;
    }

    /** Reports the heap that unanswered requests become. */
    public void watchCosts(LongSupplier usedBytes, LongSupplier limitBytes) {
        costUsedBytes = usedBytes;
        costLimitBytes = limitBytes;
    }

    /** A connection was accepted; {@link #closed} must be called later. */
    public void opened(String listener) {
        connections.opened(listener);
    }

    /** Whether a listener accepts connections at the moment. */
    public void accepts(String listener, boolean now) {
        connections.accepts(listener, now);
    }

    /** A connection has ended, for whatever reason. */
    public void closed(String listener) {
        connections.closed(listener);
    }

    /**
     * A client has sent the name and version of its software.
     *
     * @return to be run once, when its connection ends
     */
    public Runnable calledItself(String software, String version, String listener) {
        return connections.calledItself(software, version, listener);
    }

    /** A connection was refused because there are too many. */
    public void refused() {
        refused.increment();
    }

    /** A connection was closed to make room for a new one. */
    public void evicted() {
        evicted.increment();
    }

    /** The broker has closed a connection because of an error. */
    public void closedByUs() {
        closedByUs.increment();
    }

    /** The broker has closed a connection because it was idle. */
    public void closedIdle() {
        closedIdle.increment();
    }

    /** A connection must wait because there is no memory for its next request. */
    public void throttledByMemory() {
        throttledByMemory.increment();
    }

    /**
     * A request was received.
     *
     * @param body its message
     * @param sizeBytes without the length in front
     */
    public void received(ApiKeys api, short version, ApiMessage body, int sizeBytes) {
        bytesIn.add(sizeBytes + (long) Integer.BYTES);
        countsAt(api.id).received(version, sizeBytes);
        int second = secondPlace(api, version, body);
        if (second != NO_PLACE) {
            countsAt(second).received(version, sizeBytes);
        }
    }

    /**
     * A request has been answered.
     *
     * @param writtenNanos when the response was written to the socket, {@link System#nanoTime()}
     * @param sizeBytes of the answer, length included; 0 if there was none
     * @return whether the answer has an error
     */
    public boolean answered(AnsweredRequest request, long writtenNanos, long sizeBytes) {
        bytesOut.add(sizeBytes);
        connections.answered(request.listener(), request.sizeBytes() + (long) Integer.BYTES, sizeBytes);
        RequestCounts ofApi = countsAt(request.api().id);
        ofApi.answered(request, writtenNanos);
        ApiMessage answer = request.answer();
        boolean hasError = answer != null && ErrorCodes.of(answer, ofApi);
        int second = secondPlace(request.api(), request.version(), request.body());
        if (second != NO_PLACE) {
            countsAt(second).answered(request, writtenNanos);
        }
        return hasError;
    }

    /** Takes the nanoseconds that the socket has needed to send the response. Need not be used for each. */
    public LongConsumer sendTime(AnsweredRequest request) {
        LongConsumer ofApi = countsAt(request.api().id)::sent;
        int second = secondPlace(request.api(), request.version(), request.body());
        return second == NO_PLACE ? ofApi : ofApi.andThen(countsAt(second)::sent);
    }

    /** A request has failed, and there is no response for it. */
    public void unanswered(ApiKeys api, Errors error) {
        countsAt(api.id).take(error.code(), 1);
    }

    private static int secondPlace(ApiKeys api, short version, ApiMessage body) {
        if (body instanceof FetchRequestData fetch) {
            return FetchRequest.isValidBrokerId(FetchRequest.replicaId(fetch)) ? FETCH_FOLLOWER : FETCH_CONSUMER;
        }
        return api == ApiKeys.LIST_CONFIG_RESOURCES && version == 0 ? LIST_CLIENT_METRICS_RESOURCES : NO_PLACE;
    }

    private RequestCounts countsAt(int place) {
        RequestCounts known = counts.get(place);
        if (known != null) {
            return known;
        }
        String name = place < APIS ? ApiKeys.forId(place).name : SECOND_NAMES.get(place - APIS);
        RequestCounts added = new RequestCounts(name);
        MeterRegistry present = counts.compareAndSet(place, null, added) && place < APIS ? registry : null;
        if (present != null) {
            added.bindTo(present);
        }
        return countsAt(place);
    }

    @Override
    public void writeTo(SeriesWriter out) {
        if (out.isForMBeans()) {
            // Agents ask for these by name, also before the first request.
            IntStream.of(ApiKeys.PRODUCE.id, ApiKeys.FETCH.id, FETCH_CONSUMER, FETCH_FOLLOWER)
                    .forEach(this::countsAt);
        }
        out.meter(
                RequestCounts.REQUESTS,
                "Requests by API and version",
                family -> ofEach(each -> each.writeRequests(family)));
        out.meter(
                RequestCounts.ERRORS,
                "Error codes in answers, those that say NONE too",
                family -> ofEach(each -> each.writeErrors(family)));
        long nowNanos = Clock.SYSTEM.nanos();
        for (ApiTimes.Phase phase : ApiTimes.Phase.values()) {
            out.family(phase.family, "summary", phase.help);
            ofEach(each -> each.writeTimes(out, phase, nowNanos));
        }
        for (String never : List.of("messageconversionstimems", "temporarymemorybytes")) {
            out.family("kafka_network_requestmetrics_" + never, "summary", "Always 0: records are not converted");
            Histogram.writeZero(out, 0, "request", "Produce");
            Histogram.writeZero(out, 0, "request", "Fetch");
        }
        connections.writeTo(out);
        logins.writeTo(out);
        writeTotals(out);
    }

    private void ofEach(Consumer<RequestCounts> writer) {
        for (int place = 0; place < counts.length(); place++) {
            RequestCounts each = counts.get(place);
            if (each != null) {
                writer.accept(each);
            }
        }
    }

    private void writeTotals(SeriesWriter out) {
        out.gauge("kafka_network_requestchannel_requestqueuesize", "Always 0: requests do not wait for a handler")
                .sample(0L);
        out.gauge("kafka_network_requestchannel_responsequeuesize", "Always 0: answers do not wait for a thread")
                .sample(0L);
        if (out.isForMBeans()) {
            out.sample(0L, "processor", "0");
        }
        out.gauge(SOCKET_SERVER + "expiredconnectionskilledcount", "Connections closed after the end of their session")
                .sample(logins.expired());
        long usedBytes = memoryUsedBytes.getAsLong();
        out.gauge(SOCKET_SERVER + "memorypoolused", "Bytes of requests that arrive in pieces, until they are handled")
                .sample(usedBytes);
        out.gauge(SOCKET_SERVER + "memorypoolavailable", "Bytes of requests for which there is room")
                .sample(memoryLimitBytes.getAsLong() - usedBytes);
        out.gauge("highwater_network_request_heap_bytes", "Estimated heap of unanswered requests, without small ones")
                .sample(costUsedBytes.getAsLong());
        out.gauge("highwater_network_request_heap_max_bytes", "The limit of highwater_network_request_heap_bytes")
                .sample(costLimitBytes.getAsLong());
    }

    @Override
    public void bindTo(MeterRegistry newRegistry) {
        registry = newRegistry;
        for (int api = 0; api < APIS; api++) {
            RequestCounts known = counts.get(api);
            if (known != null) {
                known.bindTo(newRegistry);
            }
        }
        counter(newRegistry, "highwater.network.bytes.in", "Bytes of requests, lengths included", bytesIn);
        counter(newRegistry, "highwater.network.bytes.out", "Bytes of answers, lengths included", bytesOut);
        counter(
                newRegistry,
                "highwater.network.connections.refused",
                "Connections closed unused because of max.connections.per.ip or the quota of their address",
                refused);
        counter(newRegistry, "highwater.network.connections.evicted", "Connections closed for new ones", evicted);
        counter(
                newRegistry,
                "highwater.network.connections.broken.off",
                "Connections closed because of what the client sent or because a request failed",
                closedByUs);
        counter(
                newRegistry,
                "highwater.network.connections.idle",
                "Connections closed because they were idle for connections.max.idle.ms",
                closedIdle);
        counter(
                newRegistry,
                "highwater.network.memory.throttled",
                "Times a connection was not read further because requests fill queued.max.request.bytes",
                throttledByMemory);
    }

    private static void counter(MeterRegistry registry, String name, String help, LongAdder value) {
        FunctionCounter.builder(name, value, LongAdder::sum).description(help).register(registry);
    }
}
