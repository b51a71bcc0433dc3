package io.highwater.broker.api.telemetry.store;

import io.highwater.broker.security.LogText;
import io.highwater.scheduling.Clock;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the telemetry that does not arrive, and logs each reason at most once a minute. Any thread. */
final class Losses {
    private static final Logger LOG = LoggerFactory.getLogger(Losses.class);
    private static final long LOG_PERIOD_MS = 60_000;

    /** The first two count data points, the others requests. */
    enum Reason {
        SERIES_LIMIT,
        UNUSABLE_POINT,
        INVALID_PAYLOAD,
        CODEC_UNAVAILABLE,
        COSTLY_PATTERN,
        QUEUE_FULL,
        EXPORTER_BEHIND,
        EXPORTER_FAILED
    }

    private final Clock clock;
    private final Map<Reason, Long> counts = new EnumMap<>(Reason.class);
    private final Map<Reason, Long> loggedMs = new EnumMap<>(Reason.class);

    Losses(Clock clock) {
        this.clock = clock;
    }

    void add(Reason reason, long count, TelemetryClient client, String cause) {
        if (count > 0 && countAndMayLog(reason, count)) {
            LOG.warn("telemetry of {} is lost: {} (logged once a minute)", client, LogText.of(cause));
        }
    }

    private synchronized boolean countAndMayLog(Reason reason, long count) {
        counts.merge(reason, count, Long::sum);
        long nowMs = clock.monotonicMs();
        Long lastMs = loggedMs.get(reason);
        if (lastMs != null && nowMs - lastMs < LOG_PERIOD_MS) {
            return false;
        }
        loggedMs.put(reason, nowMs);
        return true;
    }

    synchronized Map<String, Long> byReason() {
        Map<String, Long> all = new TreeMap<>();
        for (Reason reason : Reason.values()) {
            all.put(reason.name().toLowerCase(Locale.ROOT), counts.getOrDefault(reason, 0L));
        }
        return all;
    }
}
