package io.highwater.broker.observe.http;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.highwater.broker.inspection.InspectionRequest;
import io.highwater.broker.inspection.InspectionResponse;
import io.highwater.broker.observe.history.BrokerHistory;
import io.highwater.broker.observe.history.HistoryQuery;
import io.vertx.core.json.JsonObject;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The JSON of {@code /api/local}, which nodes of this release and of the last one exchange. The usual request is an
 * {@link InspectionRequest}. New members need no new version: readers ignore what they do not know. Pure.
 */
final class LocalFormat {
    static final int VERSION = 2;

    private LocalFormat() {}

    record Response(
            int version,
            int brokerId,
            String clusterId,
            @JsonUnwrapped InspectionResponse facts) {}

    record HistoryRequest(int version, HistoryQuery history) {}

    record HistoryResponse(
            int version,
            int brokerId,
            String clusterId,
            @Nullable BrokerHistory history) {}

    /**
     * A request may name the newest version that its sender reads.
     *
     * @throws IllegalArgumentException if that is older than ours
     */
    static void checkVersion(JsonObject request) {
        Object named = request.getValue("version");
        if (named != null && !(named instanceof Integer version && version >= VERSION)) {
            throw new IllegalArgumentException("version is a number from " + VERSION + " on, not " + named);
        }
    }

    /** Whether the answer to a request waits for a coordinator. */
    static boolean asksCoordinators(JsonObject request) {
        return Stream.of("groups", "transactions", "groupFacts")
                .map(request::getValue)
                .anyMatch(value -> value != null && !value.equals(false));
    }
}
