package io.highwater.storage.log;

import io.highwater.storage.damage.Damage;
import io.highwater.storage.epoch.LeaderEpochHistory;
import io.highwater.storage.segment.SegmentCondition;
import org.jspecify.annotations.Nullable;

/**
 * A log that has lost its end may have lost the end of its epoch history too, for example if an older copy of its
 * directory was put back. It goes on in a new segment behind the lost offsets, and these only seem to belong to the last
 * epoch that it still knows. Any thread.
 *
 * <p>So a log that ends in corruption is compared with the other replicas too, and one that seems equally long is
 * preferred. If the corrupt log leads all the same, it does not truncate a follower that has the lost offsets in an
 * epoch which the leader does not know. That follower waits, and the repair takes its committed batches together with
 * their epochs.
 *
 * <p>Where a log has lost the epochs of its end, a repair cannot tell whether batches that were quarantined were
 * committed. It uses them if no replica has those offsets.
 */
final class LostEpochs {
    private LostEpochs() {}

    /** See {@link SharedLog#lostEndThatMayHave}. */
    static @Nullable Damage endThatMayHave(LogState state, int epoch) {
        // The damage is read first: a repair corrects the history before it removes the damage.
        for (Damage damage : state.damage.list()) {
            if (damage.kind() == Damage.Kind.RECORDS
                    && !damage.isEmpty()
                    && endsSegment(state, damage)
                    && hasRoomFor(epoch, state, damage.endOffset())) {
                return damage;
            }
        }
        return null;
    }

    private static boolean endsSegment(LogState state, Damage damage) {
        SegmentCondition behind = state.segments.conditionAt(damage.endOffset());
        return behind != null && behind.baseOffset() == damage.endOffset();
    }

    /** Whether the epoch lies between that of the last offset before {@code end}, and that of any offset from there on. */
    private static boolean hasRoomFor(int epoch, LogState state, long end) {
        int before = state.epochs.epochAt(end - 1);
        return before != LeaderEpochHistory.UNDEFINED
                && before < epoch
                && (epoch < state.epochs.epochAt(end)
                        || (end == state.logEndOffset && state.epochs.latestEpoch() == before));
    }
}
