package io.highwater.coordination.runtime;

/**
 * State that this broker should coordinate, and could not load.
 *
 * @param source a partition of the state topic, or the whole topic if the coordinator could not be started
 */
public record LoadFailure(String source, Throwable cause) {}
