package io.highwater.storage.log;

import io.highwater.storage.segment.Segment;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns once of a segment whose timestamps hold up retention or compaction. Under the partition's lock. */
final class FutureTimestamps {
    private static final Logger log = LoggerFactory.getLogger(FutureTimestamps.class);

    /** The clocks of producers may be ahead by this much without a warning. */
    private static final long MAX_SKEW_MS = 10_000;

    private final LogState state;

    /** By setting, the base offset of the segment in the last warning. */
    private final Map<String, Long> warned = new HashMap<>();

    FutureTimestamps(LogState state) {
        this.state = state;
    }

    /** Looks at the segments that are to be deleted and compacted next. */
    void check(long nowMs) throws IOException {
        LogSettings settings = state.settings;
        if (settings.retention().delete() && settings.retention().ms() >= 0) {
            check(state.segments.first(), "retention.ms deletes", nowMs);
        }
        if (settings.compaction().compact() && settings.compaction().minLagMs() > 0) {
            check(
                    state.segments.from(state.firstDirtyOffset).get(0),
                    "min.compaction.lag.ms lets the cleaner compact",
                    nowMs);
        }
    }

    private void check(Segment segment, String what, long nowMs) throws IOException {
        long timestampMs = segment.isEmpty() ? nowMs : segment.lastUsedMs();
        if (timestampMs > nowMs + MAX_SKEW_MS
                && !Objects.equals(warned.put(what, segment.baseOffset()), segment.baseOffset())) {
            log.warn(
                    "[{}] {} has a timestamp in the future, {} ({}); until then {} neither this segment nor later ones",
                    state.topicPartition,
                    segment.path().getFileName(),
                    timestampMs,
                    Instant.ofEpochMilli(timestampMs),
                    what);
        }
    }
}
