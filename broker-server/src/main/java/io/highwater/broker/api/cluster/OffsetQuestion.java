package io.highwater.broker.api.cluster;

import io.highwater.broker.api.RetryWait;
import io.highwater.scheduling.Clock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Asks another node for an offset of the metadata log. One question is in flight, and all callers that come meanwhile
 * share the next one. Any thread.
 */
final class OffsetQuestion {
    private final Supplier<Future<Long>> send;
    private final Clock clock;
    private boolean isInFlight;
    private long sentAtNanos;
    private @Nullable Promise<Long> next;

    OffsetQuestion(Supplier<Future<Long>> send, Clock clock) {
        this.send = send;
        this.clock = clock;
    }

    /** The answer to a question that is sent after this call. Fails at once while the node is silent. */
    Future<Long> ask() {
        Future<Long> answer;
        synchronized (this) {
            if (isInFlight && clock.msSince(sentAtNanos) >= RetryWait.MAX_MS) {
                return Future.failedFuture("the last question has no answer yet");
            }
            if (next == null) {
                next = Promise.promise();
            }
            answer = next.future();
        }
        sendNext();
        return answer;
    }

    private void sendNext() {
        Promise<Long> answer;
        synchronized (this) {
            if (isInFlight || next == null) {
                return;
            }
            answer = next;
            next = null;
            isInFlight = true;
            sentAtNanos = clock.nanos();
        }
        send.get().onComplete(result -> {
            synchronized (this) {
                isInFlight = false;
            }
            answer.handle(result);
            sendNext();
        });
    }
}
