package io.highwater.broker.api;

import java.util.Set;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ProduceResponse;
import org.jspecify.annotations.Nullable;

/** Tells whether the response to a write sends its producer to another leader. False for other responses. */
public final class NotLeaderErrors {
    private NotLeaderErrors() {}

    public static boolean isInAnyPartition(@Nullable ApiMessage response) {
        return errorsOf(response).contains(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    /** Then the write has stored nothing. */
    public static boolean isInAllPartitions(@Nullable ApiMessage response) {
        return errorsOf(response).equals(Set.of(Errors.NOT_LEADER_OR_FOLLOWER));
    }

    private static Set<Errors> errorsOf(@Nullable ApiMessage response) {
        return response instanceof ProduceResponseData data
                ? new ProduceResponse(data).errorCounts().keySet()
                : Set.of();
    }
}
