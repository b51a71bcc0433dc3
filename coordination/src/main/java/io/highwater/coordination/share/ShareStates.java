package io.highwater.coordination.share;

import java.util.concurrent.CompletableFuture;

/** Reaches the share coordinator of a partition, on whichever broker that is. Any thread. */
@FunctionalInterface
public interface ShareStates {
    /** Completes within a bounded time, on any thread, and never fails: errors are in the result. */
    CompletableFuture<ShareState> ask(StateRequest request, ShareState partition);
}
