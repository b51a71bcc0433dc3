package io.highwater.coordination.txn;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Holds back one broker's decisions to commit. While all brokers do, and have finished the earlier ones, each
 * transaction has its commit marker in all its partitions or in none. It ends by itself. Any thread.
 */
public final class CommitHold {
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile boolean hasLetPass;

    CommitHold(long maxMs) {
        var unused = ended.completeOnTimeout(null, maxMs, TimeUnit.MILLISECONDS);
    }

    /** Ends the hold. Returns whether no commit has been decided since it began. */
    public boolean release() {
        boolean wasWhole = !hasLetPass;
        ended.complete(null);
        return wasWhole;
    }

    boolean hasEnded() {
        return ended.isDone();
    }

    /** What a commit has to wait for; null if it is decided now. */
    @Nullable
    CompletableFuture<Void> beforeCommit() {
        if (!hasEnded()) {
            return ended;
        }
        hasLetPass = true;
        return null;
    }
}
