package io.highwater.broker.inspection.journal;

import io.highwater.text.Phrases;

/**
 * An answer from which a consumer may have learnt where to begin in a partition.
 *
 * @param wallMs when, in milliseconds since 1970
 * @param kind one of the constants here
 * @param group empty for the answer to ListOffsets, which names none
 * @param offset -1 with {@link #NO_COMMIT}
 * @param logStartOffset at that time; -1 with {@link #NO_COMMIT}
 * @param byNewLeader whether the partition has just had another leader, or this one has restarted, so that earlier
 *     answers may be lost
 */
public record OffsetAnswer(
        long wallMs,
        String kind,
        String group,
        String topic,
        int partition,
        long offset,
        long logStartOffset,
        String clientId,
        String host,
        boolean byNewLeader) {
    /** The coordinator has no offset of the group. */
    public static final String NO_COMMIT = "NO_COMMIT";

    public static final String EARLIEST = "EARLIEST";
    public static final String LATEST = "LATEST";
    public static final String BY_TIME = "BY_TIME";

    /** The leader has chosen the first offset of a share group. */
    public static final String SHARE_START = "SHARE_START";

    /** A client that is no member has committed the offset. The log start is not known. */
    public static final String SET = "SET";

    public OffsetAnswer {
        group = Phrases.cut(group);
        clientId = Phrases.cut(clientId);
    }

    /** One that does not depend on earlier answers. */
    public OffsetAnswer(
            long wallMs,
            String kind,
            String group,
            String topic,
            int partition,
            long offset,
            long logStartOffset,
            String clientId,
            String host) {
        this(wallMs, kind, group, topic, partition, offset, logStartOffset, clientId, host, false);
    }
}
