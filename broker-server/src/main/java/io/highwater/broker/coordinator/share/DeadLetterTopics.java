package io.highwater.broker.coordinator.share;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.LiveConfig;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.TopicView;
import io.highwater.coordination.runtime.StateTopicSettings;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Decides whether a topic may be a dead-letter queue, and creates a missing one if that is allowed. Any thread. */
public final class DeadLetterTopics {
    static final String NO_NAME = "the group has no errors.deadletterqueue.topic.name any more";

    private static final String ENABLED = "errors.deadletterqueue.group.enable";
    private static final short AS_THE_CONTROLLER_HAS_IT = -1;

    private final LiveConfig config;
    private final Supplier<ClusterImage> image;
    private final Function<ApiMessage, CompletionStage<ApiMessage>> controller;

    public DeadLetterTopics(
            LiveConfig config,
            Supplier<ClusterImage> image,
            Function<ApiMessage, CompletionStage<ApiMessage>> controller) {
        this.config = config;
        this.image = image;
        this.controller = controller;
    }

    /** Fails with the cause if it cannot be used now. */
    CompletableFuture<TopicView> usable(String name) {
        return CompletableFuture.completedFuture(name).thenCompose(this::check);
    }

    private CompletionStage<TopicView> check(String name) {
        BrokerConfig now = config.current();
        String prefix = Objects.requireNonNullElse(now.getString("errors.deadletterqueue.topic.name.prefix"), "");
        if (name.isEmpty()) {
            throw new InvalidConfigurationException(NO_NAME);
        }
        if (name.startsWith("__") || !name.startsWith(prefix)) {
            throw new InvalidConfigurationException(
                    "its name must begin with errors.deadletterqueue.topic.name.prefix, \"" + prefix
                            + "\", and not with __");
        }
        Topic.validate(name);
        TopicView topic = image.get().topic(name);
        if (topic == null && now.getBoolean("errors.deadletterqueue.auto.create.topics.enable")) {
            return create(name, now.getInt("request.timeout.ms"));
        }
        if (topic == null) {
            throw new InvalidConfigurationException(
                    "it does not exist, and errors.deadletterqueue.auto.create.topics.enable is false");
        }
        if (!Boolean.parseBoolean(setting(name, ENABLED, "false"))) {
            throw new InvalidConfigurationException("it does not have " + ENABLED + "=true");
        }
        return CompletableFuture.completedFuture(topic);
    }

    private CompletionStage<TopicView> create(String name, int timeoutMs) {
        Map<String, String> settings = Map.of(ENABLED, "true", "message.timestamp.type", "CreateTime");
        CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(timeoutMs);
        request.topics()
                .add(new StateTopicSettings(name, AS_THE_CONTROLLER_HAS_IT, AS_THE_CONTROLLER_HAS_IT, settings)
                        .asCreatable());
        return controller.apply(request).thenApply(response -> {
            CreatableTopicResult result =
                    ((CreateTopicsResponseData) response).topics().find(name);
            ApiError error = new ApiError(result.errorCode(), result.errorMessage());
            throw error.isSuccess() || error.is(Errors.TOPIC_ALREADY_EXISTS)
                    ? new UnknownTopicOrPartitionException("this broker has not learned of it yet")
                    : error.exception();
        });
    }

    int maxBatchBytes(String name) {
        int otherwise = config.current().getInt("message.max.bytes");
        return Integer.parseInt(setting(name, "max.message.bytes", Integer.toString(otherwise)));
    }

    private String setting(String topic, String name, String otherwise) {
        return image.get()
                .config(new ConfigResource(ConfigResource.Type.TOPIC, topic))
                .getOrDefault(name, otherwise)
                .trim();
    }
}
