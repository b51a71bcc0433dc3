package io.highwater.broker.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** The counters for the requests of one name. Hot. Any thread. */
final class RequestCounts implements ErrorCodes.Sink {
    static final String REQUESTS = "kafka_network_requestmetrics_requests";
    static final String ERRORS = "kafka_network_requestmetrics_errors";

    /** Versions with their own counters; the last counter is for all others. */
    private static final int MAX_VERSIONS = 64;

    private static final int OTHER_VERSIONS = MAX_VERSIONS - 1;
    private static final int LOWEST_CODE = Errors.UNKNOWN_SERVER_ERROR.code();
    private static final int HIGHEST_CODE =
            Arrays.stream(Errors.values()).mapToInt(Errors::code).max().orElse(LOWEST_CODE);

    private final String name;
    private final AtomicReferenceArray<@Nullable LongAdder> byVersion = new AtomicReferenceArray<>(MAX_VERSIONS);
    private final AtomicReferenceArray<@Nullable LongAdder> byError =
            new AtomicReferenceArray<>(HIGHEST_CODE - LOWEST_CODE + 1);
    private final ApiTimes times = new ApiTimes();

    /** Null until there is one. */
    private volatile @Nullable MeterRegistry registry;

    RequestCounts(String name) {
        this.name = name;
    }

    void received(short version, int sizeBytes) {
        times.received(sizeBytes);
        add(byVersion, version >= 0 && version < OTHER_VERSIONS ? version : OTHER_VERSIONS, 1);
    }

    void answered(AnsweredRequest request, long writtenNanos) {
        times.record(request.arrivalNanos(), request.handledNanos(), request.answeredNanos(), writtenNanos);
        if (request.throttleNanos() >= 0) {
            times.throttled(request.throttleNanos());
        }
    }

    void sent(long nanos) {
        times.sent(nanos);
    }

    /** Counts an error code; unknown ones as UNKNOWN_SERVER_ERROR. */
    @Override
    public void take(short code, int times) {
        int place = code >= LOWEST_CODE && code <= HIGHEST_CODE ? code - LOWEST_CODE : 0;
        boolean first = add(byError, place, times);
        MeterRegistry present = first ? registry : null;
        if (present != null) {
            bindError(place, present);
        }
    }

    /** Returns whether it is the first one for this counter. */
    private static boolean add(AtomicReferenceArray<@Nullable LongAdder> counters, int place, int times) {
        LongAdder counter = counters.get(place);
        if (counter != null) {
            counter.add(times);
            return false;
        }
        boolean first = counters.compareAndSet(place, null, new LongAdder());
        add(counters, place, times);
        return first;
    }

    /** Creates meters for the requests, and for errors, also later ones. */
    void bindTo(MeterRegistry newRegistry) {
        registry = newRegistry;
        FunctionTimer.builder("highwater.requests", times, ApiTimes::count, ApiTimes::totalNanos, TimeUnit.NANOSECONDS)
                .description("Requests, from their last byte to the write of the answer")
                .tag("api", name)
                .register(newRegistry);
        for (int place = 0; place < byError.length(); place++) {
            bindError(place, newRegistry);
        }
    }

    private void bindError(int place, MeterRegistry to) {
        LongAdder counter = byError.get(place);
        Errors error = errorAt(place);
        if (counter != null && error != Errors.NONE) {
            FunctionCounter.builder("highwater.request.errors", counter, LongAdder::sum)
                    .description("Error codes in answers")
                    .tag("api", name)
                    .tag("error", error.name())
                    .register(to);
        }
    }

    private static Errors errorAt(int place) {
        return Errors.forCode((short) (place + LOWEST_CODE));
    }

    Histogram totalTimes() {
        return times.total();
    }

    void writeRequests(SeriesWriter out) {
        for (int place = 0; place < MAX_VERSIONS; place++) {
            LongAdder counter = byVersion.get(place);
            if (counter != null) {
                String version = place == OTHER_VERSIONS ? "unknown" : String.valueOf(place);
                out.sample(counter.sum(), "request", name, "version", version);
            }
        }
    }

    void writeErrors(SeriesWriter out) {
        for (int place = 0; place < byError.length(); place++) {
            LongAdder counter = byError.get(place);
            if (counter != null) {
                out.sample(
                        counter.sum(), "request", name, "error", errorAt(place).name());
            }
        }
    }

    void writeTimes(SeriesWriter out, ApiTimes.Phase phase, long nowNanos) {
        times.write(out, phase, name, nowNanos);
    }
}
