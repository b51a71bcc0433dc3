package io.highwater.coordination.txn;

import io.highwater.scheduling.Clock;
import java.util.concurrent.CompletableFuture;

/**
 * Holds back one broker's decisions to commit. While all brokers do, and have finished the earlier ones, each
 * transaction has its commit marker in all its partitions or in none. It ends by itself. Any thread.
 */
public final class CommitHold {
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile boolean hasAdmittedCommit;

    CommitHold(long maxMs) {
        var unused = Clock.SYSTEM.completeOnTimeout(ended, null, maxMs);
    }

    /** Ends the hold. Returns whether no commit has been decided since it began. */
    public boolean release() {
        boolean wasWhole = !hasAdmittedCommit;
        ended.complete(null);
        return wasWhole;
    }

    CompletableFuture<Void> ended() {
        return ended;
    }

    /** Whether a commit is decided now. Otherwise it has to wait until the hold has {@link #ended}. */
    boolean admitCommit() {
        if (!ended.isDone()) {
            return false;
        }
        hasAdmittedCommit = true;
        return true;
    }
}
