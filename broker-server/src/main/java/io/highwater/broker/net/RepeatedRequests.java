package io.highwater.broker.net;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Decides which requests of one connection end the wait of the fetch before them. Nearly all do, because an application
 * waits for them. But a client repeats some by itself, and fetches again after each empty response: it asks for the
 * metadata of a missing topic ten times a second, and two consumers on one connection would end each other's fetches
 * without a pause. So each of those kinds ends one wait a second. Used on the event loop of the connection.
 */
final class RepeatedRequests {
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The fetches are here because one of them closes a consumer's session. */
    private static final List<ApiKeys> KINDS = List.of(
            ApiKeys.FETCH,
            ApiKeys.SHARE_FETCH,
            ApiKeys.METADATA,
            ApiKeys.FIND_COORDINATOR,
            ApiKeys.HEARTBEAT,
            ApiKeys.CONSUMER_GROUP_HEARTBEAT);

    private final long[] pausedUntilNanos = new long[KINDS.size()];

    RepeatedRequests(long nowNanos) {
        Arrays.fill(pausedUntilNanos, nowNanos);
    }

    /** A request with this API key waits behind a consumer's fetch. */
    boolean endsWait(int apiKey, long nowNanos) {
        int kind = ApiKeys.hasId(apiKey) ? KINDS.indexOf(ApiKeys.forId(apiKey)) : -1;
        if (kind < 0) {
            return true;
        }
        if (nowNanos - pausedUntilNanos[kind] < 0) {
            return false;
        }
        pausedUntilNanos[kind] = nowNanos + PAUSE_NANOS;
        return true;
    }
}
