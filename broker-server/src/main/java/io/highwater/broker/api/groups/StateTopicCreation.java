package io.highwater.broker.api.groups;

import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.Condition;
import io.highwater.controlplane.ClusterImage;
import io.highwater.coordination.runtime.StateTopicSettings;
import io.highwater.scheduling.Clock;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Lets the controller create the state topic of one kind of coordinator when it is first needed: one request at a time.
 * Any thread.
 */
public final class StateTopicCreation {

    /** Clients that still wait ask again within this time. */
    private static final long REFUSAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Supplier<StateTopicSettings> settings;
    private final Clock clock;
    private final Function<ApiMessage, CompletionStage<ApiMessage>> controller;
    private final int timeoutMs;
    private final AtomicBoolean asking = new AtomicBoolean();
    private volatile @Nullable String lastRefusal;
    private volatile long answeredAtNanos;
    private volatile boolean wasAsked;

    /** @param controller answers what this broker asks for itself */
    public StateTopicCreation(
            Supplier<StateTopicSettings> settings,
            Function<ApiMessage, CompletionStage<ApiMessage>> controller,
            int timeoutMs,
            Clock clock) {
        this.clock = clock;
        this.settings = settings;
        this.controller = controller;
        this.timeoutMs = timeoutMs;
    }

    String topic() {
        return settings.get().name();
    }

    /** Whether the controller was asked for the topic, and has not refused it. */
    boolean isExpected() {
        return wasAsked && lastRefusal == null;
    }

    /** Why the last attempt failed, for the client that waits for it; null if it did not. */
    @Nullable
    String lastRefusal() {
        return lastRefusal;
    }

    /** A condition with the given effect, if the topic is missing and was refused in the last minute. */
    Optional<Condition> refusal(ClusterImage image, String effect) {
        return Optional.ofNullable(lastRefusal)
                .filter(reason -> image.topic(topic()) == null && clock.nanos() - answeredAtNanos < REFUSAL_NANOS)
                .map(reason -> Condition.trouble(
                        Cause.STATE_TOPIC_MISSING,
                        "the topic " + topic(),
                        "the topic " + topic() + " cannot be created, so " + effect + ": " + reason,
                        ""));
    }

    /** Asks for the topic, unless that is under way. Does not wait. */
    public void create() {
        wasAsked = true;
        if (!asking.compareAndSet(false, true)) {
            return;
        }
        controller.apply(request()).whenComplete((answer, failure) -> {
            asking.set(false);
            note(failure == null ? refusalIn(answer) : failure.toString());
        });
    }

    private CreateTopicsRequestData request() {
        CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(timeoutMs);
        request.topics().add(settings.get().asCreatable());
        return request;
    }

    private @Nullable String refusalIn(ApiMessage answer) {
        CreatableTopicResult result =
                ((CreateTopicsResponseData) answer).topics().find(topic());
        Errors error = result == null ? Errors.UNKNOWN_SERVER_ERROR : Errors.forCode(result.errorCode());
        if (result == null || error == Errors.NONE || error == Errors.TOPIC_ALREADY_EXISTS) {
            return result == null ? error.message() : null;
        }
        return result.errorMessage() == null ? error.message() : result.errorMessage();
    }

    private void note(@Nullable String refusal) {

        answeredAtNanos = clock.nanos();
        lastRefusal = refusal;
    }
}
