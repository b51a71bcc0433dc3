package io.highwater.broker.api.telemetry.store;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** Kafka's rules for when one client may ask and push. A change of subscriptions replaces the object. Any thread. */
final class ClientInstance {
    private static final long MIN_IDLE_MS = 60_000;
    private static final int IDLE_INTERVALS = 3;

    private final Subscriptions source;
    private final Subscription subscription;
    private final int subscriptionId;

    // All guarded by this.
    private long seenMs;
    private long nextGetMs = Long.MIN_VALUE;
    private long nextPushMs = Long.MIN_VALUE;
    private boolean terminated;
    private Errors lastError = Errors.NONE;

    ClientInstance(Uuid id, Subscriptions source, Subscription subscription, long nowMs) {
        this.source = source;
        this.subscription = subscription;
        this.subscriptionId = subscription.idFor(id);
        this.seenMs = nowMs;
    }

    /** One GetTelemetrySubscriptions in an interval, unless a push has just been told to ask again. */
    synchronized Errors onGet(long nowMs) {
        seenMs = nowMs;
        if (nowMs >= nextGetMs) {
            nextGetMs = nowMs + subscription.intervalMs();
            // Clients send their first push early or late, so that they do not all come at once.
            nextPushMs = Long.MIN_VALUE;
        } else if (lastError != Errors.UNKNOWN_SUBSCRIPTION_ID && lastError != Errors.UNSUPPORTED_COMPRESSION_TYPE) {
            return Errors.THROTTLING_QUOTA_EXCEEDED;
        }
        lastError = Errors.NONE;
        return Errors.NONE;
    }

    /**
     * One push in an interval, and a last one at any time.
     *
     * @param ofPayload the error of its codec or size, which counts if there is no other
     */
    synchronized Errors onPush(int pushedSubscriptionId, boolean terminating, Errors ofPayload, long nowMs) {
        seenMs = nowMs;
        boolean due = nowMs >= nextPushMs;
        if (due && !terminated) {
            nextPushMs = nowMs + subscription.intervalMs();
            nextGetMs = nextPushMs;
        }
        if (terminated) {
            lastError = Errors.INVALID_REQUEST;
        } else if (!due && !terminating) {
            lastError = Errors.THROTTLING_QUOTA_EXCEEDED;
        } else {
            lastError = pushedSubscriptionId == subscriptionId ? ofPayload : Errors.UNKNOWN_SUBSCRIPTION_ID;
        }
        terminated = terminating;
        return lastError;
    }

    synchronized boolean isExpired(long nowMs) {
        return nowMs - seenMs >= Math.max(MIN_IDLE_MS, (long) IDLE_INTERVALS * subscription.intervalMs());
    }

    boolean isFrom(Subscriptions current) {
        return source.equals(current);
    }

    Subscriptions source() {
        return source;
    }

    Subscription subscription() {
        return subscription;
    }

    int subscriptionId() {
        return subscriptionId;
    }
}
