package io.highwater.coordination.history;

import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** The errors that keep a client out of a group until somebody changes a setting or stops a process. */
final class MemberErrors {
    private MemberErrors() {}

    /** As a clause; null for an error that is part of ordinary rebalances. */
    static @Nullable String reason(Errors error) {
        return switch (error) {
            case FENCED_INSTANCE_ID, UNRELEASED_INSTANCE_ID -> "another client has the same group.instance.id";
            case INCONSISTENT_GROUP_PROTOCOL -> "its protocol or its assignors do not match those of the group";
            case UNSUPPORTED_ASSIGNOR -> "the broker does not have its group.remote.assignor";
            case GROUP_MAX_SIZE_REACHED -> "the group is full";
            case INVALID_SESSION_TIMEOUT -> "its session.timeout.ms is outside of the broker's limits";
            case INVALID_REGULAR_EXPRESSION -> "the pattern of its subscription is not valid";
            case STREAMS_INVALID_TOPOLOGY, STREAMS_INVALID_TOPOLOGY_EPOCH, STREAMS_TOPOLOGY_FENCED ->
                "its topology is not valid, or is not that of the group";
            default -> null;
        };
    }
}
