package io.highwater.broker.partition;

import io.highwater.storage.log.LogView;

/**
 * The offsets that bound a read, all of one state of the log. Hot.
 *
 * @param logStartOffset at most the last stable offset
 * @param lastStableOffset at most the high watermark
 */
record ReadBounds(long logStartOffset, long lastStableOffset, long highWatermark, long logEndOffset) {
    /** The watermarks are published after the log has changed, and may be older or newer than the view. */
    static ReadBounds of(LogView log, PublishedState state) {
        return new ReadBounds(log.logStartOffset(), state.lastStableOffset(), state.highWatermark(), log.logEndOffset())
                .committedAtMost(log.logEndOffset());
    }

    ReadBounds committedAtMost(long offset) {
        long committed = Math.max(logStartOffset, Math.min(highWatermark, offset));
        long stable = Math.max(logStartOffset, Math.min(lastStableOffset, committed));
        return new ReadBounds(logStartOffset, stable, committed, logEndOffset);
    }

    /**
     * The first offset that this reader must not get. Records from the high watermark on can be lost in an election, and
     * those from the last stable offset on can still be aborted (KIP-98). Followers must get them to commit them.
     */
    long endFor(Isolation isolation) {
        return switch (isolation) {
            case LOG_END -> logEndOffset;
            case HIGH_WATERMARK -> highWatermark;
            case LAST_STABLE_OFFSET -> lastStableOffset;
        };
    }
}
