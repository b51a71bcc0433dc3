package io.highwater.storage.log;

import io.highwater.storage.segment.BatchHeader;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a follower copies records that skip offsets. In a topic that is not compacted, the leader may have lost
 * records or a wrong offset; but the topic may also have been compacted once, which no request tells. So the follower
 * asks again for a while, which makes the leader check its log, and then copies them with a warning. Under the
 * partition's lock.
 */
final class FetchedGaps {
    private static final Logger log = LoggerFactory.getLogger(FetchedGaps.class);

    /** Long enough for {@link io.highwater.storage.damage.RepeatedReads} on the leader. */
    static final long DOUBT_MS = 4_000;

    private final LogState state;
    private long doubtedOffset = -1;
    private long doubtedSinceMs;

    FetchedGaps(LogState state) {
        this.state = state;
    }

    /** See {@link PartitionLog#checkOffsetGaps}. */
    @Nullable
    AppendResult check(FetchedRecords fetched, long leaderHighWatermark, long nowMs) {
        long gap = firstNewGap(fetched.bytes());
        if (gap < 0) {
            return null;
        }
        if (gap >= state.checks.gapsBelow()) {
            if (gap != doubtedOffset) {
                doubtedOffset = gap;
                doubtedSinceMs = nowMs;
            }
            if (nowMs - doubtedSinceMs < DOUBT_MS) {
                return AppendResult.refused(
                        Errors.CORRUPT_MESSAGE, "offset " + gap + " is missing, and the topic is not compacted");
            }
            log.warn(
                    "[{}] the leader still has no offset {}. Unless the topic once was compacted, it has lost records. This replica copies its log with that gap, and with others below offset {}",
                    state.topicPartition,
                    gap,
                    leaderHighWatermark);
        }
        state.damage.allowGapsBelow(Math.max(leaderHighWatermark, fetched.lastOffset()));
        state.checks.storeSoon();
        return null;
    }

    /** The first missing offset that is not known to be one; -1 if there is none. Hot. */
    private long firstNewGap(ByteBuffer batches) {
        long expected = state.logEndOffset;
        for (int at = 0; at < batches.limit(); at += BatchHeader.sizeInBytes(batches, at)) {
            if (BatchHeader.baseOffset(batches, at) > expected
                    && BatchHeader.baseOffset(batches, at) > state.damage.gapsBelow()
                    && BatchHeader.magic(batches, at) >= RecordBatch.MAGIC_VALUE_V2) {
                return expected;
            }
            expected = BatchHeader.lastOffset(batches, at) + 1;
        }
        return -1;
    }
}
