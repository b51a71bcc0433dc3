package io.highwater.testkit;

import io.highwater.testkit.MemberConnections.Member;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractResponse;
import org.jspecify.annotations.Nullable;

/** Reads requests and responses of all types of groups. */
final class GroupMessages {
    private GroupMessages() {}

    /**
     * The member that joins or stays in its group with this request; null for other requests.
     *
     * @param response has the id of a new member; null if there is none yet
     */
    static @Nullable Member senderOf(ApiMessage request, @Nullable ApiMessage response) {
        if (request instanceof JoinGroupRequestData join) {
            return new Member(
                    join.groupId(),
                    response instanceof JoinGroupResponseData joined ? joined.memberId() : join.memberId());
        } else if (request instanceof SyncGroupRequestData sync) {
            return new Member(sync.groupId(), sync.memberId());
        } else if (request instanceof HeartbeatRequestData beat) {
            return new Member(beat.groupId(), beat.memberId());
        } else if (request instanceof OffsetCommitRequestData commit) {
            return new Member(commit.groupId(), commit.memberId());
        } else if (request instanceof ConsumerGroupHeartbeatRequestData beat) {
            return new Member(beat.groupId(), beat.memberId());
        } else if (request instanceof ShareGroupHeartbeatRequestData beat) {
            return new Member(beat.groupId(), beat.memberId());
        } else if (request instanceof StreamsGroupHeartbeatRequestData beat) {
            return new Member(beat.groupId(), beat.memberId());
        }
        return null;
    }

    /** Whether a client may close the connection to its coordinator after this response, and look for another one. */
    static boolean sendsClientAway(ApiMessage response, short version) {
        ApiKeys api = ApiKeys.forId(response.apiKey());
        return switch (api) {
            case FIND_COORDINATOR,
                    JOIN_GROUP,
                    SYNC_GROUP,
                    HEARTBEAT,
                    OFFSET_COMMIT,
                    OFFSET_FETCH,
                    CONSUMER_GROUP_HEARTBEAT,
                    SHARE_GROUP_HEARTBEAT,
                    STREAMS_GROUP_HEARTBEAT ->
                !Collections.disjoint(
                        AbstractResponse.parseResponse(
                                        api, MessageUtil.toByteBufferAccessor(response, version), version)
                                .errorCounts()
                                .keySet(),
                        List.of(Errors.NOT_COORDINATOR, Errors.COORDINATOR_NOT_AVAILABLE, Errors.REQUEST_TIMED_OUT));
            default -> false;
        };
    }
}
