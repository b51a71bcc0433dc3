package io.highwater.itests.lifecycle;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Waits for the results of client calls. */
final class ClientFutures {
    /** Longer than the clients' own timeouts. */
    private static final long TIMEOUT_SECONDS = 60;

    private static final long AWAIT_SECONDS = 30;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(30);

    private ClientFutures() {}

    static <T> T of(Future<T> answer) throws InterruptedException, ExecutionException {
        try {
            return answer.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new AssertionError("no answer within " + TIMEOUT_SECONDS + " s", e);
        }
    }

    /**
     * As {@link #of}, for a request that cannot be repeated. A client that lost the response sends the request again,
     * and gets an error because the first one has succeeded.
     *
     * @param succeeded the errors that mean this
     */
    @SafeVarargs
    static void ofOnce(Future<Void> answer, Class<? extends Exception>... succeeded)
            throws InterruptedException, ExecutionException {
        try {
            of(answer);
        } catch (ExecutionException e) {
            for (Class<? extends Exception> one : succeeded) {
                if (one.isInstance(e.getCause())) {
                    return;
                }
            }
            throw e;
        }
    }

    /** Repeats a call until its result is as expected. It may fail meanwhile, while leaders change. */
    static <T> T await(String expectation, Callable<T> call, Predicate<T> isExpected) {
        AtomicReference<Object> last = new AtomicReference<>();
        try {
            return Awaitility.await()
                    .pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(POLL_INTERVAL)
                    .atMost(AWAIT_SECONDS, TimeUnit.SECONDS)
                    .ignoreExceptionsMatching(failure -> {
                        last.set(failure);
                        return failure instanceof Exception;
                    })
                    .until(call, result -> {
                        last.set(result);
                        return isExpected.test(result);
                    });
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(
                    "expected: %s; found after %d s: %s".formatted(expectation, AWAIT_SECONDS, last.get()), e);
        }
    }

    /** Repeats a call until it succeeds. */
    static <T> T await(String expectation, Callable<T> call) {
        return await(expectation, call, result -> true);
    }
}
