package io.highwater.wire.frame;

import java.util.Collection;
import java.util.function.Function;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.protocol.ApiMessage;

/** What the partitions in a request for a group cost beyond their fields: each gets a record or key with the group id. */
final class GroupPartitionsCost {
    /** As the key of a record, and in its batch. */
    private static final int COPIES = 2;

    /** Each partition of a share group also becomes a request of its own to the share coordinator. */
    private static final int SHARE_STATE_BYTES = 2_000;

    private GroupPartitionsCost() {}

    /** Zero for other requests. */
    static long costBytes(ApiMessage body) {
        if (body instanceof OffsetCommitRequestData commit) {
            return of(commit.groupId(), commit.topics(), topic -> topic.partitions());
        } else if (body instanceof TxnOffsetCommitRequestData commit) {
            return of(commit.groupId(), commit.topics(), topic -> topic.partitions());
        } else if (body instanceof OffsetDeleteRequestData delete) {
            return of(delete.groupId(), delete.topics(), topic -> topic.partitions());
        } else if (body instanceof AlterShareGroupOffsetsRequestData alter) {
            return ofShareGroup(alter.groupId(), alter.topics(), topic -> topic.partitions());
        } else if (body instanceof DescribeShareGroupOffsetsRequestData describe) {
            return describe.groups().stream()
                    .filter(group -> group.topics() != null)
                    .mapToLong(group -> ofShareGroup(group.groupId(), group.topics(), topic -> topic.partitions()))
                    .sum();
        } else if (body instanceof InitializeShareGroupStateRequestData state) {
            return ofShareGroup(state.groupId(), state.topics(), topic -> topic.partitions());
        } else if (body instanceof ReadShareGroupStateRequestData state) {
            return ofShareGroup(state.groupId(), state.topics(), topic -> topic.partitions());
        } else if (body instanceof ReadShareGroupStateSummaryRequestData state) {
            return ofShareGroup(state.groupId(), state.topics(), topic -> topic.partitions());
        } else if (body instanceof WriteShareGroupStateRequestData state) {
            return ofShareGroup(state.groupId(), state.topics(), topic -> topic.partitions());
        } else if (body instanceof DeleteShareGroupStateRequestData state) {
            return ofShareGroup(state.groupId(), state.topics(), topic -> topic.partitions());
        }
        return 0;
    }

    private static <T> long of(String groupId, Collection<T> topics, Function<T, Collection<?>> partitions) {
        return count(topics, partitions) * COPIES * groupId.length();
    }

    private static <T> long ofShareGroup(String groupId, Collection<T> topics, Function<T, Collection<?>> partitions) {
        return of(groupId, topics, partitions) + count(topics, partitions) * SHARE_STATE_BYTES;
    }

    private static <T> long count(Collection<T> topics, Function<T, Collection<?>> partitions) {
        long count = 0;
        for (T topic : topics) {
            count += partitions.apply(topic).size();
        }
        return count;
    }
}
