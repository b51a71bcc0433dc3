package io.highwater.storage.log;

import io.highwater.storage.damage.Damage;
import io.highwater.storage.damage.SegmentWalk;
import io.highwater.storage.damage.StoredBatch;
import io.highwater.storage.segment.SegmentCondition;
import io.highwater.storage.segment.SegmentLease;
import io.highwater.storage.segment.SegmentVersion;
import io.highwater.storage.segment.TimestampedOffset;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Confirms the largest timestamp of a segment from its batches. It decides when records are deleted, and the time index
 * that remembers it has no checksum. Waits for the disk; without the partition's lock.
 */
final class TimestampConfirmation implements SegmentWalk.Visitor {
    private final @Nullable TimestampedOffset entry;
    private boolean isEntryRight;
    private boolean hasDamage;
    private long largestMs = -1;

    private TimestampConfirmation(@Nullable TimestampedOffset entry) {
        this.entry = entry;
    }

    /** Of the segments that seem old, as far as their age may matter: below an offset, and up to the first that stays. */
    static void forRetention(LogState state, long deletedBelow, long nowMs) throws IOException {
        LogSettings.Retention limits = state.settings.localRetention();
        if (!limits.delete() || limits.ms() < 0) {
            return;
        }
        long surplusBytes = limits.bytes() < 0 ? -1 : state.segments.sizeBytes() - limits.bytes();
        for (SegmentCondition segment : state.segments.conditions()) {
            surplusBytes -= segment.sizeBytes();
            boolean isYoung = LogView.inOneState(
                    state, view -> isYoung(state, view.segmentAt(segment.baseOffset()), limits.ms(), nowMs));
            if (isYoung && surplusBytes < 0 && segment.endOffset() > deletedBelow) {
                return;
            }
        }
    }

    private static boolean isYoung(LogState state, @Nullable SegmentLease segment, long retentionMs, long nowMs)
            throws IOException {
        if (segment == null || segment.isEmpty()) {
            return false;
        }
        if (nowMs - segment.lastUsedMs() > retentionMs) {
            confirm(state, segment);
        }
        return nowMs - segment.lastUsedMs() <= retentionMs;
    }

    /** Usually reads only the segment's end. If batches are damaged, the good ones and the index decide. */
    static void confirm(LogState state, SegmentLease segment) throws IOException {
        if (segment.isLargestTimestampConfirmed()) {
            return;
        }
        boolean wasOpen = segment.isOpen();
        SegmentVersion version = segment.version();
        TimestampedOffset entry = state.hasWrongIndex(segment.baseOffset()) ? null : segment.lastTimeEntry();
        int position = entry == null ? 0 : Math.max(0, segment.positionBefore(entry.offset() - 1));
        TimestampConfirmation read = new TimestampConfirmation(entry);
        state.checks.walk(segment).runFrom(position, read);
        // The index of the active segment gets its last entry when that is rolled.
        boolean agrees = read.agrees(segment.condition().isSame(state.segments.activeCondition()));
        if (!agrees && position > 0) {
            read = new TimestampConfirmation(entry);
            state.checks.walk(segment).run(read);
        }
        segment.confirmLargestTimestamp(version, read.largestMs);
        if (segment.version().truncations() != version.truncations()) {
            return;
        }
        if (!agrees) {
            state.checks.watcher().onReadFailed(segment.baseOffset(), "its batches do not confirm its time index");
        }
        if (!wasOpen) {
            segment.closeFiles();
        }
    }

    @Override
    public void onBatch(StoredBatch batch) {
        if (entry != null && batch.firstOffset() <= entry.offset() && entry.offset() < batch.endOffset()) {
            isEntryRight = batch.maxTimestampMs() == entry.timestampMs();
        }
        largestMs = Math.max(largestMs, batch.maxTimestampMs());
    }

    @Override
    public void onDamage(Damage damage) {
        hasDamage = true;
    }

    private boolean agrees(boolean mayLag) {
        boolean isLargest = largestMs <= (entry == null ? 0 : entry.timestampMs());
        return !hasDamage && (entry == null || isEntryRight) && (isLargest || mayLag);
    }
}
