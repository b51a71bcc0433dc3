package io.highwater.tiering.plan;

import io.highwater.storage.log.LogSettings;

/**
 * The first sealed segment that the store lacks.
 *
 * @param endOffset exclusive
 * @param newerBytes of the local segments behind it
 */
public record CopyCandidate(long endOffset, long maxTimestampMs, long newerBytes) {
    private static final long AS_LOCAL_RETENTION = -1;

    /** Whether to copy it now. Each of its transactions must have ended, so that readers can find the markers. */
    public boolean isDue(LogSettings settings, long lastStableOffset, long nowMs) {
        LogSettings.Tiering tiering = settings.tiering();
        LogSettings.Retention local = settings.localRetention();
        if (!tiering.copies() || settings.compaction().compact() || endOffset > lastStableOffset) {
            return false;
        }
        long lagMs = tiering.copyLagMs() == AS_LOCAL_RETENTION ? local.ms() : tiering.copyLagMs();
        long lagBytes = tiering.copyLagBytes() == AS_LOCAL_RETENTION ? local.bytes() : tiering.copyLagBytes();
        long ageMs = nowMs - maxTimestampMs;
        return (lagMs >= 0 && (ageMs >= lagMs || ageMs < 0)) || (lagBytes >= 0 && newerBytes >= lagBytes);
    }
}
