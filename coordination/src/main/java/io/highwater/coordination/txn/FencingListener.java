package io.highwater.coordination.txn;

import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;

/**
 * Learns why the coordinator fences the producer of a transactional id. Called on the coordinator's threads.
 *
 * @param onTimedOut also gets the timeout, in milliseconds
 * @param onReplaced a new producer takes the id
 * @param onCommittedAgain a commit has raised the epoch, and is repeated in an older version of EndTxn
 */
public record FencingListener(
        ObjIntConsumer<String> onTimedOut, Consumer<String> onReplaced, Consumer<String> onCommittedAgain) {
    public static final FencingListener NONE = new FencingListener((id, timeoutMs) -> {}, id -> {}, id -> {});
}
