package io.highwater.storage.log;

import io.highwater.storage.epoch.LeaderEpoch;
import io.highwater.storage.producer.ProducerStates;
import io.highwater.storage.segment.Segment;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What holds for a log after each change, whatever corruption its files have. Checked only where assertions are enabled,
 * as in tests and simulations, so that a wrong check cannot stop a node. For the log's owner.
 */
final class LogInvariants {
    private LogInvariants() {}

    /** Hot, and as cheap for a long log as for a short one. */
    static void afterAppend(LogState state) {
        assert state.segments.active().endOffset() == state.logEndOffset : "the active segment does not end the log";
        ofOffsets(state);
        ofEnd(state);
    }

    /** After a change that has removed or replaced segments. A log that has failed is only closed. */
    static void afterChange(LogState state) {
        if (state.broken != null) {
            return;
        }
        ofOffsets(state);
        ofEnd(state);
        assert state.segments.first().baseOffset() <= state.localStartOffset() : "no segment has the local start";
        assert ascend(state.segments.all()) : "the segments are out of order";
    }

    static void ofOffsets(LogState state) {
        assert state.logStartOffset() <= state.localStartOffset()
                : beyond("the log start", state.logStartOffset(), "the local start", state.localStartOffset());
        assert state.localStartOffset() <= state.logEndOffset
                : beyondEnd("the local start", state.localStartOffset(), state);
        assert state.recoveryPoint() <= state.logEndOffset
                : beyondEnd("the recovery point", state.recoveryPoint(), state);
    }

    /** A truncation must take back all that was derived from the records that it removes. */
    private static void ofEnd(LogState state) {
        assert startOf(state.epochs.latest()) <= state.logEndOffset
                : beyondEnd("the start of a leader epoch", startOf(state.epochs.latest()), state);
        assert state.producers.endOffset() >= state.logEndOffset : "the producers lack batches of the log";
        assert state.producers.firstUnstableOffset() < state.logEndOffset
                        || state.producers.firstUnstableOffset() == ProducerStates.ALL_STABLE
                : beyond(
                        "the start of a transaction",
                        state.producers.firstUnstableOffset(),
                        "the last offset",
                        state.logEndOffset - 1);
    }

    private static long startOf(@Nullable LeaderEpoch epoch) {
        return epoch == null ? 0 : epoch.startOffset();
    }

    private static String beyondEnd(String what, long offset, LogState state) {
        return beyond(what, offset, "the log end", state.logEndOffset);
    }

    private static String beyond(String what, long offset, String limit, long limitOffset) {
        return what + " is beyond " + limit + ": " + offset + " > " + limitOffset;
    }

    private static boolean ascend(List<Segment> segments) {
        for (int i = 1; i < segments.size(); i++) {
            if (segments.get(i - 1).baseOffset() >= segments.get(i).baseOffset()) {
                return false;
            }
        }
        return true;
    }
}
