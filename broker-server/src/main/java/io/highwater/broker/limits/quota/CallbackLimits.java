package io.highwater.broker.limits.quota;

import io.highwater.controlplane.access.ClientRequest;
import io.highwater.controlplane.quota.QuotaCallback;
import io.highwater.controlplane.quota.QuotaKind;
import io.highwater.controlplane.quota.QuotaLimit;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link QuotaCallback} has last said about the client of one connection. Nothing waits for the plugin: its last
 * answer holds until the next one is there. If that one differs, the bytes since its question count at the new rate, as
 * if the plugin had answered at once. Used on the event loop of the connection.
 */
final class CallbackLimits {
    /** A connection in use asks again after this time. */
    static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Or after so many bytes: in a second, a fast client moves more than a low quota allows in hours. */
    private static final int MAX_AGE_BYTES = 16 << 10;

    private static final Set<QuotaKind> KINDS = Set.of(QuotaKind.PRODUCE, QuotaKind.FETCH, QuotaKind.REQUEST);

    private final QuotaCallback callback;
    private QuotaCallback.@Nullable Question question;
    private long dueNanos;
    private long bytesSinceQuestion;

    /** At most one question is open. */
    private @Nullable CompletableFuture<Map<QuotaKind, QuotaLimit>> open;

    /** Null before the first answer. */
    private @Nullable Map<QuotaKind, QuotaLimit> limits;

    private long produceBytesOfOpen;
    private long fetchBytesOfOpen;

    /** The bytes that have moved while the plugin was asked. */
    record Change(long produceBytes, long fetchBytes) {}

    CallbackLimits(QuotaCallback callback) {
        this.callback = callback;
    }

    /** The first request, or the first after a change of the principal, the client id or the cluster's quotas. */
    void onChange(ClientRequest request, long nowNanos) {
        question = callback.questionFor(request, KINDS);
        dueNanos = nowNanos;
    }

    /** The client has sent or fetched so much. */
    void onBytes(long bytes) {
        bytesSinceQuestion += bytes;
    }

    /** These bytes count towards a quota. */
    void onCounted(long produceBytes, long fetchBytes) {
        if (open != null) {
            produceBytesOfOpen += produceBytes;
            fetchBytesOfOpen += fetchBytes;
        }
    }

    /** Takes an answer that has arrived, and asks again if that is due. Returns null unless the limits have changed. */
    @Nullable
    Change refresh(long nowNanos) {
        Change change = null;
        if (open != null && open.isDone()) {
            Map<QuotaKind, QuotaLimit> answer =
                    open.isCompletedExceptionally() ? Objects.requireNonNullElse(limits, Map.of()) : open.join();
            change = answer.equals(limits) ? null : new Change(produceBytesOfOpen, fetchBytesOfOpen);
            produceBytesOfOpen = 0;
            fetchBytesOfOpen = 0;
            limits = answer;
            open = null;
        }
        if (open == null && question != null && (nowNanos - dueNanos >= 0 || bytesSinceQuestion >= MAX_AGE_BYTES)) {
            bytesSinceQuestion = 0;
            open = question.ask();
            dueNanos = nowNanos + MAX_AGE_NANOS;
        }
        return change;
    }

    @Nullable
    QuotaLimit of(QuotaKind kind) {
        return limits == null ? null : limits.get(kind);
    }
}
