package io.highwater.broker.coordinator.share;

import io.highwater.coordination.delivery.AcknowledgeRefusal;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** What members are told when the share coordinator or the log refuses. */
public final class ShareErrors {
    static final ApiError NOT_LEADER = new ApiError(Errors.NOT_LEADER_OR_FOLLOWER);
    static final ApiError STATE_REPLACED =
            new ApiError(Errors.FENCED_STATE_EPOCH, "The offsets of the group were set.");

    /** Java's consumer fetches again after these, and throws an exception after others. */
    private static final Set<Errors> OF_FETCH = Set.of(
            Errors.NONE,
            Errors.NOT_LEADER_OR_FOLLOWER,
            Errors.KAFKA_STORAGE_ERROR,
            Errors.OFFSET_NOT_AVAILABLE,
            Errors.UNKNOWN_TOPIC_OR_PARTITION,
            Errors.UNKNOWN_TOPIC_ID);

    private ShareErrors() {}

    public static ApiError ofFetch(ApiError cause) {
        if (isFenced(cause) || cause.is(Errors.POLICY_VIOLATION)) {
            return NOT_LEADER; // the next fetch loads the state again
        }
        return OF_FETCH.contains(cause.error())
                ? cause
                : new ApiError(Errors.UNKNOWN_SERVER_ERROR, cause.messageWithFallback());
    }

    static ApiError ofAcknowledgement(ApiError cause) {
        Errors error = switch (cause.error()) {
            case NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS, REQUEST_TIMED_OUT, NETWORK_EXCEPTION ->
                Errors.COORDINATOR_NOT_AVAILABLE;
            case COORDINATOR_NOT_AVAILABLE, NOT_LEADER_OR_FOLLOWER, UNKNOWN_TOPIC_OR_PARTITION, POLICY_VIOLATION ->
                cause.error();
            default -> isFenced(cause) ? Errors.NOT_LEADER_OR_FOLLOWER : Errors.UNKNOWN_SERVER_ERROR;
        };
        return new ApiError(error, cause.messageWithFallback());
    }

    /**
     * Java's consumer repeats an acknowledgement after a retriable error until its own timeout, which names no cause. So
     * only the first failed write in a row gives such an error.
     */
    static ApiError ofUnstored(ApiError cause, boolean hadFailed) {
        return hadFailed && isPassing(cause)
                ? new ApiError(
                        Errors.UNKNOWN_SERVER_ERROR,
                        "The acknowledgement is not stored yet: " + cause.messageWithFallback())
                : ofAcknowledgement(cause);
    }

    static ApiError of(AcknowledgeRefusal refusal) {
        return new ApiError(
                refusal == AcknowledgeRefusal.NEVER_ACQUIRED ? Errors.INVALID_REQUEST : Errors.INVALID_RECORD_STATE,
                refusal.message());
    }

    /** Whether the same write can succeed later. */
    static boolean isPassing(ApiError cause) {
        return ofAcknowledgement(cause).is(Errors.COORDINATOR_NOT_AVAILABLE);
    }

    /** Whether another leader or an administrator has taken over the state. */
    static boolean isFenced(ApiError cause) {
        return cause.is(Errors.FENCED_LEADER_EPOCH)
                || cause.is(Errors.UNKNOWN_LEADER_EPOCH)
                || cause.is(Errors.FENCED_STATE_EPOCH);
    }
}
