package io.highwater.broker.api.fetch;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.partition.Isolation;
import java.util.Objects;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.requests.FetchRequest;

/** One fetch request, and what follows from it for all its partitions. */
record FetchParams(FetchServices services, ApiRequest request, FetchRequestData body) {
    private static final int FOLLOWER_READS_FROM = 11;

    int replicaId() {
        return FetchRequest.replicaId(body);
    }

    boolean isFollower() {
        return FetchRequest.isValidBrokerId(replicaId());
    }

    boolean isConsumer() {
        return FetchRequest.isConsumer(replicaId());
    }

    boolean mayReadFromFollower() {
        return isConsumer() && request.version() >= FOLLOWER_READS_FROM;
    }

    /** Whether an authorizer or a selector of replicas must be asked on other threads. */
    boolean hasPlugins() {
        return request.authorizer().mayWait() || (services.readReplicas().mayWait() && mayReadFromFollower());
    }

    /** A rest ends with the first new record, so it suits no reader that waits for more, or may be sent elsewhere. */
    boolean maySkipIdle() {
        return body.minBytes() <= 1
                && (isFollower()
                        || (isConsumer()
                                && !hasPlugins()
                                && (body.rackId().isEmpty()
                                        || !services.readReplicas().mayChooseFollowers())));
    }

    boolean isLeaderOnly() {
        return isFollower() || (isConsumer() && !mayReadFromFollower());
    }

    Isolation isolation() {
        if (!isConsumer()) {
            return Isolation.LOG_END;
        }
        return body.isolationLevel() == IsolationLevel.READ_COMMITTED.id()
                ? Isolation.LAST_STABLE_OFFSET
                : Isolation.HIGH_WATERMARK;
    }

    /** Of the response's records, except for a single larger batch. */
    int maxBytes() {
        return Math.min(body.maxBytes(), services.maxBytes().getAsInt());
    }

    String clientId() {
        return Objects.requireNonNullElse(request.clientId(), "");
    }
}
