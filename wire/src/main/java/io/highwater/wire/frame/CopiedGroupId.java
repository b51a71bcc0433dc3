package io.highwater.wire.frame;

import java.util.Collection;
import java.util.function.Function;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.protocol.ApiMessage;

/** What a request costs because its group id is copied into a record or key for each of its partitions. */
final class CopiedGroupId {
    /** As the key of a record, and in its batch. */
    private static final int COPIES = 2;

    private CopiedGroupId() {}

    /** Zero for other requests. */
    static long costBytes(ApiMessage body) {
        if (body instanceof OffsetCommitRequestData commit) {
            return of(commit.groupId(), commit.topics(), topic -> topic.partitions());
        } else if (body instanceof TxnOffsetCommitRequestData commit) {
            return of(commit.groupId(), commit.topics(), topic -> topic.partitions());
        } else if (body instanceof OffsetDeleteRequestData delete) {
            return of(delete.groupId(), delete.topics(), topic -> topic.partitions());
        } else if (body instanceof AlterShareGroupOffsetsRequestData alter) {
            return of(alter.groupId(), alter.topics(), topic -> topic.partitions());
        } else if (body instanceof InitializeShareGroupStateRequestData state) {
            return of(state.groupId(), state.topics(), topic -> topic.partitions());
        } else if (body instanceof ReadShareGroupStateRequestData state) {
            return of(state.groupId(), state.topics(), topic -> topic.partitions());
        } else if (body instanceof ReadShareGroupStateSummaryRequestData state) {
            return of(state.groupId(), state.topics(), topic -> topic.partitions());
        } else if (body instanceof WriteShareGroupStateRequestData state) {
            return of(state.groupId(), state.topics(), topic -> topic.partitions());
        } else if (body instanceof DeleteShareGroupStateRequestData state) {
            return of(state.groupId(), state.topics(), topic -> topic.partitions());
        }
        return 0;
    }

    private static <T> long of(String groupId, Collection<T> topics, Function<T, Collection<?>> partitions) {
        long count = 0;
        for (T topic : topics) {
            count += partitions.apply(topic).size();
        }
        return count * COPIES * groupId.length();
    }
}
