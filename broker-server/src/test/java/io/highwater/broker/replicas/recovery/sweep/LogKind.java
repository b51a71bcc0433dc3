package io.highwater.broker.replicas.recovery.sweep;

import java.util.HashMap;
import java.util.Map;

/** The topics of the sweep. */
enum LogKind {
    PLAIN,
    TRANSACTIONAL,
    COMPACTED,
    TIERED;

    static final long DAY_MS = 86_400_000;

    Map<String, String> settings() {
        Map<String, String> settings = new HashMap<>(Map.of(
                "min.insync.replicas",
                Integer.toString(SimulatedController.MIN_IN_SYNC),
                "internal.segment.bytes",
                "1000",
                "segment.index.bytes",
                "1024",
                "index.interval.bytes",
                "200",
                "segment.ms",
                Long.toString(100 * DAY_MS),
                "retention.ms",
                Long.toString(7 * DAY_MS)));
        if (this == COMPACTED) {
            settings.put("cleanup.policy", "compact");
        }
        if (this == TIERED) {
            settings.putAll(Map.of("remote.storage.enable", "true", "local.retention.bytes", "2500"));
        }
        return Map.copyOf(settings);
    }
}
