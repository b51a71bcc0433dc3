package io.highwater.broker.api;

import io.highwater.controlplane.access.ErrorAnswers;
import io.highwater.scheduling.FatalErrors;
import io.highwater.scheduling.Stopwatch;
import io.highwater.wire.frame.LimitException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates error responses for requests whose handlers have failed, and logs these failures. After a bug the client gets
 * UNKNOWN_SERVER_ERROR, and its connection stays open. Any thread.
 */
final class FailedRequests {
    /** The time between two log lines about failures of one API. Those in between are only counted. */
    static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Logger LOG = LoggerFactory.getLogger(FailedRequests.class);

    /** By API: the age at which the next failure may be logged. */
    private final AtomicLongArray quietUntilNanos = new AtomicLongArray(ApiKeys.values().length);

    private final Stopwatch age = new Stopwatch();
    private final AtomicLong unlogged = new AtomicLong();

    /**
     * Creates the response. Reads the request's body, but not its records.
     *
     * @throws UnanswerableException if there is no response, so that the connection must be closed
     */
    ApiMessage answer(ApiRequest request, Throwable failure) throws UnanswerableException {
        FatalErrors.check(failure);
        Throwable cause = ErrorAnswers.unwrap(failure);
        if (cause instanceof UnanswerableException known) {
            throw known;
        }
        if (cause instanceof LimitException) {
            throw new UnanswerableException(Errors.MESSAGE_TOO_LARGE, String.valueOf(cause.getMessage()));
        }
        if (cause instanceof UnsupportedVersionException) {
            // The controller supports other versions than this broker. The client asks for the versions again when it
            // connects again.
            throw new UnanswerableException(Errors.UNSUPPORTED_VERSION, cause.toString());
        }
        log(request, cause, age.elapsedNanos());
        return answerOf(request, cause);
    }

    static ApiMessage answerOf(ApiRequest request, Throwable cause) throws UnanswerableException {
        ApiMessage answer;
        try {
            answer = ErrorAnswers.of(request.api(), request.version(), request.body(), cause);
        } catch (RuntimeException e) {
            throw new UnanswerableException(Errors.forException(cause), cause + ", and no answer can be made: " + e);
        }
        if (answer == null) {
            throw new UnanswerableException(Errors.forException(cause), cause + ", and no answer is wanted");
        }
        return answer;
    }

    private void log(ApiRequest request, Throwable cause, long nowNanos) {
        if (!mayLog(request.api(), nowNanos)) {
            unlogged.incrementAndGet();
            return;
        }
        long before = unlogged.getAndSet(0);
        LOG.error(
                "{} v{} from {} (client id \"{}\") failed; the client is told {}{}",
                request.api().name,
                request.version(),
                request.client().connectionId(),
                request.clientId(),
                Errors.forException(cause),
                before == 0 ? "" : ". " + before + " more failures are not in this log",
                cause);
    }

    /** Whether this failure must be logged. Then the next ones of this API are not, for some time. */
    boolean mayLog(ApiKeys api, long nowNanos) {
        long quietUntil = quietUntilNanos.get(api.id);
        return nowNanos - quietUntil >= 0 && quietUntilNanos.compareAndSet(api.id, quietUntil, nowNanos + QUIET_NANOS);
    }
}
