package io.highwater.cli.transfer;

import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/** Ends the work on one topic. No retry helps, and other topics can go on. */
public final class TopicFailure extends KafkaException {
    private static final long serialVersionUID = 1;

    private final String topic;

    public TopicFailure(String topic, String message) {
        super(message);
        this.topic = topic;
    }

    /** The topic that has caused a failure; null if no single one has. */
    public static @Nullable String topicOf(Throwable failure) {
        return (failure.getCause() instanceof TopicFailure cause ? cause : failure) instanceof TopicFailure own
                ? own.topic
                : null;
    }
}
