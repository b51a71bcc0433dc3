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
 * answer holds until the next one is there. Used on the event loop of the connection.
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

    /** Takes an answer that has arrived, and asks again if that is due. Returns whether the limits have changed. */
    boolean refresh(long nowNanos) {
        boolean changed = false;
        if (open != null && open.isDone()) {
            Map<QuotaKind, QuotaLimit> answer =
                    open.isCompletedExceptionally() ? Objects.requireNonNullElse(limits, Map.of()) : open.join();
            changed = !answer.equals(limits);
            limits = answer;
            open = null;
        }
        if (open == null && question != null && (nowNanos - dueNanos >= 0 || bytesSinceQuestion >= MAX_AGE_BYTES)) {
            bytesSinceQuestion = 0;
            open = question.ask();
            dueNanos = nowNanos + MAX_AGE_NANOS;
        }
        return changed;
    }

    boolean areKnown() {
        return limits != null;
    }

    @Nullable
    QuotaLimit of(QuotaKind kind) {
        return limits == null ? null : limits.get(kind);
    }
}
