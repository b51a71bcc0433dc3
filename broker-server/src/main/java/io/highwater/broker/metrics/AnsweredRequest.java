package io.highwater.broker.metrics;

import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** A request with its response, for the metrics. All times are {@link System#nanoTime()}. */
public interface AnsweredRequest {
    /** What it asked for. */
    ApiKeys api();

    /** Its version. */
    short version();

    /** The name of the listener that has received it. */
    String listener();

    /** Its size, without the length in front. */
    int sizeBytes();

    /** Its message. */
    ApiMessage body();

    /** Its response; null if there is none. */
    @Nullable
    ApiMessage answer();

    /** When its last byte was received. */
    long arrivalNanos();

    /** When its handler returned. */
    long handledNanos();

    /** When its response was ready. */
    long answeredNanos();

    /** How long the client must wait because of its quota; -1 if no client has one. */
    long throttleNanos();
}
