package io.highwater.broker.observe.status;

import static io.highwater.text.Phrases.duration;
import static io.highwater.text.Phrases.size;

import io.highwater.broker.inspection.LogOutline.Sentence;
import io.highwater.broker.inspection.RemoteState;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.storage.compaction.DirtyRange;
import io.highwater.storage.log.LogAges;
import io.highwater.storage.log.LogSettings;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Says when retention and compaction remove the records of one log, and what they wait for. Pure.
 *
 * @param checkEveryMs {@code log.retention.check.interval.ms}
 * @param isHeld whether the first segment has records above the high watermark, which retention never deletes
 */
record CleanupSentences(
        ReplicaState state, LogSettings settings, LogAges ages, boolean isHeld, long checkEveryMs, long nowMs) {
    /** The clock of a producer may be ahead by this much without a word. */
    private static final long MAX_SKEW_MS = 10_000;

    /** The rank of a log that only grows. */
    private static final long HELD = Long.MAX_VALUE - 1;

    @Nullable
    Sentence deletion() {
        LogAges.Deletion last = ages.deletion();
        return last == null
                ? null
                : new Sentence(
                        last.atMs(),
                        "The records below offset " + last.endOffset() + " of " + name() + " were deleted "
                                + duration(nowMs - last.atMs()) + " ago, because " + last.reason() + ".");
    }

    /** The log with the oldest record ranks highest, after one whose timestamps lie in the future. */
    Sentence retention(long oldestMs) {
        long limitMs = settings.retention().ms();
        if (!settings.retention().delete()) {
            return new Sentence(
                    0, "Its cleanup.policy lacks \"delete\", so retention.ms and retention.bytes do not apply.");
        }
        if (limitMs < 0) {
            return new Sentence(0, "Its retention.ms is -1, so no record is deleted for its age.");
        }
        String limit = "Its retention.ms is " + duration(limitMs)
                + (settings.compaction().compact() ? "." : ", and it is not compacted.");
        if (state.logStartOffset() >= state.logEndOffset()) {
            return new Sentence(-1, limit);
        }
        long ageMs = oldestMs < 0 ? 0 : Math.max(0, nowMs - oldestMs);
        String oldest = " The oldest records of " + name();
        if (beginsRemotely()) {
            return new Sentence(
                    ageMs,
                    limit + oldest
                            + " are in the tiered store, where a segment is deleted once its newest record is that old.");
        }
        long idleMs = nowMs - ages.first().newestMs();
        if (idleMs < -MAX_SKEW_MS) {
            return new Sentence(
                    Long.MAX_VALUE,
                    limit + " It counts from the largest timestamp of a segment, and in the first segment of " + name()
                            + " that lies " + duration(-idleMs) + " in the future. Check the producers' clocks.");
        }
        if (idleMs > limitMs || (isHeld && state.isUnderMinIsr() && ageMs > limitMs)) {
            return new Sentence(isHeld ? HELD : ageMs, limit + oldest + " are " + atNextCheck());
        }
        String when = " can be deleted in " + duration(roundedToDays(limitMs - Math.max(0, idleMs)))
                + (ages.first().isActive() ? ", if nothing more is written." : ".");
        return new Sentence(
                ageMs,
                ageMs <= limitMs
                        ? limit + oldest + when
                        : limit + oldest
                                + " are older, but only whole segments are deleted, and theirs has newer records. It"
                                + when + rollRule());
    }

    @Nullable
    Sentence sizeLimit() {
        long limitBytes = settings.retention().bytes();
        if (!settings.retention().delete() || limitBytes < 0) {
            return null;
        }
        long bytes = state.log().bytes();
        String text = "Its retention.bytes is " + size(limitBytes) + " for each partition, and " + name() + " has "
                + size(bytes) + (beginsRemotely() ? " on its leader's disk." : ".");
        if (bytes > limitBytes && !beginsRemotely()) {
            text += bytes - ages.first().sizeBytes() >= limitBytes
                    ? " Its first segment is " + atNextCheck()
                    : " Only whole segments are deleted, and the first one stays until the others reach that size."
                            + rollRule();
        }
        return new Sentence(isHeld && bytes - ages.first().sizeBytes() >= limitBytes ? HELD : bytes, text);
    }

    /**
     * @param activeOffset where the active segment begins
     * @param obstacle why the cleaner cannot work on this log at all, as a clause; null if it can
     */
    Sentence compaction(DirtyRange dirty, long activeOffset, @Nullable String obstacle) {
        long waiting = state.logEndOffset() - dirty.startOffset();
        String rule =
                "Compaction keeps the last record of each key. It removes a tombstone only in a later pass, after delete.retention.ms ("
                        + duration(settings.compaction().tombstoneMs()) + ").";
        if (waiting <= 0) {
            return new Sentence(0, rule);
        }
        String lead = rule + " From offset " + dirty.startOffset() + " on, " + name() + " is not compacted yet: ";
        return obstacle == null
                ? new Sentence(waiting, lead + whyNotCompacted(dirty, activeOffset))
                : new Sentence(Long.MAX_VALUE, lead + obstacle + ".");
    }

    private String whyNotCompacted(DirtyRange dirty, long activeOffset) {
        LogSettings.Compaction limits = settings.compaction();
        if (dirty.isDue(limits)) {
            return "it is due, and waits for the cleaner.";
        }
        if (dirty.dirtyBytes() > 0) {
            return String.format(
                    Locale.ROOT,
                    "the new part is %.2f of its closed segments, and must exceed min.cleanable.dirty.ratio (%s).",
                    dirty.dirtyRatio(),
                    limits.minDirtyRatio());
        }
        if (dirty.startOffset() >= activeOffset) {
            return "the cleaner leaves the active segment alone." + rollRule();
        }
        return state.lastStableOffset() < activeOffset
                ? "the records from offset " + state.lastStableOffset() + " on are not committed."
                : "that segment has records that are younger than min.compaction.lag.ms (" + duration(limits.minLagMs())
                        + ").";
    }

    private String atNextCheck() {
        if (isHeld) {
            return "kept, because retention waits for the high watermark, which is at offset " + state.highWatermark()
                    + " of " + state.logEndOffset() + "."
                    + (state.isUnderMinIsr()
                            ? " That moves only when min.insync.replicas are in sync again, so writes with acks=0 or 1 can fill the disk."
                            : "");
        }
        return "due for deletion. The broker checks that every " + duration(checkEveryMs)
                + " (log.retention.check.interval.ms).";
    }

    private String rollRule() {
        return " A new segment begins with the first write after "
                + (settings.rollMs() < settings.segment().ms() ? "max.compaction.lag.ms" : "segment.ms") + " ("
                + duration(settings.rollMs())
                + "), or at segment.bytes (" + size(settings.segment().bytes()) + ").";
    }

    private boolean beginsRemotely() {
        RemoteState remote = state.remote();
        return remote != null && remote.localStart() > state.logStartOffset();
    }

    private String name() {
        return state.topic() + "-" + state.partition();
    }

    /** A duration is otherwise cut off, so that almost 7 days would be 6. */
    private static long roundedToDays(long ms) {
        return ms < Duration.ofDays(2).toMillis()
                ? ms
                : ms + Duration.ofHours(12).toMillis();
    }
}
