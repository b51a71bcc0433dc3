package io.highwater.broker.api.fetch;

import java.util.Set;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchResponse;

/** One partition of a session: the last request for it, and the last response. Guarded by its {@link FetchSession}. */
final class SessionPartition {
    private static final long NEVER_TOLD = -1;
    private static final Set<Errors> UNREADABLE =
            Set.of(Errors.UNKNOWN_TOPIC_ID, Errors.UNKNOWN_TOPIC_OR_PARTITION, Errors.TOPIC_AUTHORIZATION_FAILED);

    private RequestedPartition wanted;
    private long toldHighWatermark = NEVER_TOLD;
    private long toldLogStartOffset = NEVER_TOLD;
    private boolean isUnreadable;
    private long place;

    SessionPartition(RequestedPartition wanted, long place) {
        this.wanted = wanted;
        this.place = place;
    }

    /** Partitions with a lower one are read first. */
    long place() {
        return place;
    }

    void moveTo(long newPlace) {
        place = newPlace;
    }

    RequestedPartition wanted() {
        return wanted;
    }

    void want(RequestedPartition now) {
        wanted = now;
    }

    /** Whether the last response said that the partition is unknown or forbidden. */
    boolean isUnreadable() {
        return isUnreadable;
    }

    /** Whether a response without records and with these offsets would tell the reader nothing. */
    boolean knows(long highWatermark, long logStartOffset) {
        return highWatermark == toldHighWatermark
                && logStartOffset == toldLogStartOffset
                && !lacks(highWatermark)
                && !keepsDeletedRecords(logStartOffset);
    }

    /** Stores a response. Returns whether it must be sent, because something has changed. */
    boolean tell(PartitionData answer) {
        boolean refused = answer.errorCode() != Errors.NONE.code();
        boolean astray = FetchResponse.isDivergingEpoch(answer);
        boolean news = FetchResponse.recordsSize(answer) > 0
                || !knows(answer.highWatermark(), answer.logStartOffset())
                || FetchResponse.isPreferredReplica(answer)
                || astray
                || refused;
        isUnreadable = refused && UNREADABLE.contains(Errors.forCode(answer.errorCode()));
        toldLogStartOffset = answer.logStartOffset();
        // Errors are always sent, and also the first response after one. A follower that must truncate its log ignores
        // the rest of the response, so the high watermark must be sent again. Otherwise it would not know it before the
        // next commit.
        toldHighWatermark = refused || astray ? NEVER_TOLD : answer.highWatermark();
        return news;
    }

    /**
     * Whether the follower has not followed a deletion of records: its replica was closed when the response came, for a
     * move between log directories. The deletion waits for it.
     */
    private boolean keepsDeletedRecords(long logStartOffset) {
        return wanted.logStartOffset() >= 0 && wanted.logStartOffset() < logStartOffset;
    }

    /**
     * Whether the follower knows a lower high watermark than was sent: it has not used an earlier response.
     */
    private boolean lacks(long highWatermark) {
        return wanted.knownHighWatermark() < Math.min(highWatermark, wanted.fetchOffset());
    }
}
