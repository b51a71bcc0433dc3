package io.highwater.broker.inspection;

import org.jspecify.annotations.Nullable;

/**
 * The part of a replica's log that is in the remote store.
 *
 * @param localStart the records below it are only in the store
 * @param copiedEnd the store has the records below it; -1 if that is not known yet
 * @param bytes of the log's segments in the store
 * @param segments how many those are
 * @param problem what fails at the moment; null if nothing does
 */
public record RemoteState(
        long localStart,
        long copiedEnd,
        long bytes,
        int segments,
        @Nullable String problem) {}
