package io.highwater.storage.validation;

/** The heap for a batch that is rewritten. The caller of the validation frees it when it no longer needs the batch. */
public interface RewriteRoom {
    /** For batches that the broker makes itself. */
    RewriteRoom UNLIMITED = bytes -> true;

    /** Takes so much. If it returns false, the batch is postponed. */
    boolean tryTake(int bytes);

    /** A batch that would be larger is refused. */
    default long maxBytes() {
        return Long.MAX_VALUE;
    }
}
