package io.highwater.controlplane.quorum;

import io.highwater.controlplane.ControlPlaneException;
import io.highwater.scheduling.Backoff;
import io.highwater.scheduling.Clock;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to the active controller. If the connection is lost, or another controller becomes active, it sends
 * them again. State is owned by the thread of {@link ControlExecutor}.
 */
public final class ControllerChannel implements AutoCloseable {
    /** For requests without a timeout. */
    public static final long NO_DEADLINE_MS = Long.MAX_VALUE;

    private static final Backoff BACKOFF = new Backoff(10, 500);

    /** How often a request without a response looks whether its target has changed. Not every change is announced. */
    private static final long LOOK_AGAIN_MS = 250;

    private final NodeClient client;
    private final Target target;
    private final ControlExecutor executor;
    private final Set<Question> waiting = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /** Where requests go. */
    public interface Target {
        /** The controller to ask; empty if none is known. */
        Optional<Node> get();

        /** That one has refused, or does not respond. */
        default void onMiss() {}

        /** A request has a response of any kind, or has failed. */
        default void onCalled(Node controller, boolean hasAnswered) {}
    }

    public ControllerChannel(NodeClient client, Target target, ControlExecutor executor) {
        this.client = client;
        this.target = target;
        this.executor = executor;
    }

    /**
     * Sends a request. Any thread.
     *
     * @param timeoutMs how long to look for a controller that answers, or {@link #NO_DEADLINE_MS}
     * @return the response, with any error except NOT_CONTROLLER; fails with TimeoutException after the timeout,
     *     UnsupportedVersionException if the controller does not know the API, {@link ControlPlaneException} when
     *     closed
     */
    public CompletionStage<AbstractResponse> ask(ApiMessage request, long timeoutMs) {
        Question question = new Question(request, timeoutMs);
        if (closed) {
            question.fail(closedException());
            return question.answer;
        }
        waiting.add(question);
        if (closed) {
            question.fail(closedException());
        }
        executor.run(question::attempt);
        return question.answer;
    }

    /**
     * Another controller may be active: requests that wait for the next attempt, or for the answer of a controller that
     * is no longer active, are sent now. May be called from any thread.
     */
    public void controllerMayHaveChanged() {
        if (!waiting.isEmpty()) {
            executor.run(() -> waiting.forEach(Question::attemptElsewhere));
        }
    }

    /** Why a controller has last refused this node, on any channel; empty if none has. */
    public Optional<String> lastRefusal() {
        return client.lastRefusal();
    }

    /** Stops the connection; fails all that was not answered. */
    @Override
    public void close() {
        closed = true;
        client.close();
        waiting.forEach(question -> question.fail(closedException()));
    }

    private static boolean isOfActive(AbstractResponse response) {
        return !response.errorCounts().containsKey(Errors.NOT_CONTROLLER);
    }

    private static ControlPlaneException closedException() {
        return new ControlPlaneException(ControlPlaneException.Reason.NOT_RUNNING, "the control plane is closed");
    }

    private final class Question {
        private final ApiMessage request;
        private final long deadlineNanos;
        private final boolean bounded;
        private final CompletableFuture<AbstractResponse> answer = new CompletableFuture<>();
        private int failures;
        private int tries;
        private int asks;
        private Runnable cancelLook = () -> {};

        /** The controller that has not answered yet; null if there is none. */
        private @Nullable Node asked;

        Question(ApiMessage request, long timeoutMs) {
            this.request = request;
            this.bounded = timeoutMs != NO_DEADLINE_MS;
            this.deadlineNanos = bounded ? Clock.SYSTEM.nanos() + TimeUnit.MILLISECONDS.toNanos(timeoutMs) : 0;
        }

        private boolean expired() {
            return bounded && Clock.SYSTEM.nanos() - deadlineNanos >= 0;
        }

        void attemptElsewhere() {
            Node active = target.get().orElse(null);
            if (asked != null && active != null && active.id() != asked.id()) {
                asked = null;
            }
            // The time without an active controller says nothing about this one.
            failures = 0;
            attempt();
        }

        private void attempt() {
            if (answer.isDone() || asked != null) {
                return;
            }
            if (expired()) {
                fail(new TimeoutException("no active controller answered in time"));
                return;
            }
            Optional<Node> controller = target.get();
            if (controller.isEmpty()) {
                tryLater();
                return;
            }
            asked = controller.get();
            int thisAsk = ++asks;
            client.send(controller.get(), MessageRequest.of(request))
                    .whenComplete((response, failure) -> executor.run(() -> {
                        target.onCalled(controller.get(), response != null);
                        if (asks == thisAsk || (response != null && isOfActive(response))) {
                            onResponse(response, failure);
                        }
                    }));
            lookAgain(thisAsk);
        }

        private void lookAgain(int thisAsk) {
            cancelLook = executor.timer(LOOK_AGAIN_MS, () -> {
                if (asks == thisAsk && asked != null && !answer.isDone()) {
                    target.onMiss();
                    attemptElsewhere();
                    lookAgain(thisAsk);
                }
            });
        }

        private void onResponse(@Nullable AbstractResponse response, @Nullable Throwable failure) {
            asked = null;
            cancelLook.run();
            if (response != null && isOfActive(response)) {
                succeed(response);
            } else if (failure instanceof UnsupportedVersionException || failure instanceof AuthenticationException) {
                fail(failure);
            } else {
                target.onMiss();
                tryLater();
            }
        }

        private void succeed(AbstractResponse response) {
            waiting.remove(this);
            answer.complete(response);
        }

        private void fail(Throwable why) {
            waiting.remove(this);
            answer.completeExceptionally(why);
        }

        private void tryLater() {
            int thisTry = ++tries;
            executor.after(BACKOFF.pauseMs(failures++), () -> {
                if (tries == thisTry) {
                    attempt();
                }
            });
        }
    }
}
