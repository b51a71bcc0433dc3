package io.highwater.broker.metrics;

import org.jspecify.annotations.Nullable;

/**
 * The duration of one API's requests, in nanoseconds and in Kafka's phases, and their size. Hot.
 */
final class ApiTimes {
    private static final double NANOS_PER_MS = 1e6;

    private final Histogram total = new Histogram();
    private final Histogram local = new Histogram();
    private final Histogram remote = new Histogram();
    private final Histogram responseQueue = new Histogram();
    private final Histogram responseSend = new Histogram();
    private final Histogram bytes = new Histogram();

    /** Null as long as no client has a quota, because there are many APIs. */
    private volatile @Nullable Histogram throttle;

    void record(long arrivalNanos, long handledNanos, long answeredNanos, long writtenNanos) {
        // The response can be ready before the handler returns.
        long localEndNanos = Math.min(handledNanos, answeredNanos);
        local.record(localEndNanos - arrivalNanos);
        remote.record(answeredNanos - localEndNanos);
        responseQueue.record(writtenNanos - answeredNanos);
        total.record(writtenNanos - arrivalNanos);
    }

    void received(int sizeBytes) {
        bytes.record(sizeBytes);
    }

    void sent(long nanos) {
        responseSend.record(nanos);
    }

    void throttled(long nanos) {
        Histogram known = throttle;
        if (known == null) {
            synchronized (this) {
                known = throttle == null ? new Histogram() : throttle;
                throttle = known;
            }
        }
        known.record(nanos);
    }

    Histogram total() {
        return total;
    }

    /** Requests answered so far. */
    long count() {
        return total.count();
    }

    /** The sum of their durations. */
    double totalNanos() {
        return total.sum();
    }

    /** The families, in the order of {@link #write}. */
    enum Phase {
        TOTAL(
                "totaltimems",
                "Milliseconds from the last byte of the request to the write of the answer" + Phase.WINDOW),
        REQUEST_QUEUE("requestqueuetimems", "Always 0: a request is handled by the event loop that read it, at once"),
        LOCAL("localtimems", "Milliseconds in the handler" + Phase.WINDOW),
        REMOTE(
                "remotetimems",
                "Milliseconds waiting for others: replicas, records, the controller, disk workers" + Phase.WINDOW),
        THROTTLE(
                "throttletimems",
                "Milliseconds that clients were told to wait because of their quotas; counted while any client has one"
                        + Phase.WINDOW),
        RESPONSE_QUEUE(
                "responsequeuetimems",
                "Milliseconds answered and waiting for earlier answers of the same connection" + Phase.WINDOW),
        RESPONSE_SEND(
                "responsesendtimems",
                "Milliseconds until the socket had taken the answer, of one answer in 16 of each connection"
                        + Phase.WINDOW),
        BYTES("requestbytes", "Bytes of requests" + Phase.WINDOW);

        private static final String WINDOW = ", over the last one to two minutes";

        final String family;
        final String help;

        Phase(String name, String help) {
            this.family = "kafka_network_requestmetrics_" + name;
            this.help = help;
        }
    }

    void write(SeriesWriter out, Phase phase, String api, long nowNanos) {
        Histogram histogram = histogram(phase);
        if (histogram != null) {
            histogram.write(out, phase == Phase.BYTES ? 1 : NANOS_PER_MS, nowNanos, "request", api);
        } else {
            Histogram.writeZero(out, total.count(), "request", api);
        }
    }

    /** Null for what is always 0. */
    private @Nullable Histogram histogram(Phase phase) {
        return switch (phase) {
            case TOTAL -> total;
            case LOCAL -> local;
            case REMOTE -> remote;
            case RESPONSE_QUEUE -> responseQueue;
            case RESPONSE_SEND -> responseSend;
            case BYTES -> bytes;
            case THROTTLE -> throttle;
            case REQUEST_QUEUE -> null;
        };
    }
}
