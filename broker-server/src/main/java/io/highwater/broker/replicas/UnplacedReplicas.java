package io.highwater.broker.replicas;

import io.vertx.core.Future;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;

/**
 * Replicas that are offline for a reason that may pass: a full disk, a missing file or log directory, a lack of rights.
 * They are tried again regularly, because an administrator may mend that, or accept the loss of the records.
 * For the thread that applies images.
 */
final class UnplacedReplicas {
    /** The time between two rounds. */
    static final long RETRY_MS = 5_000;

    /** A round ends after this many failures, so that a full disk is not tried for thousands of replicas. */
    static final int FAILURES_PER_ROUND = 8;

    /** The next to be tried first. */
    private final Set<TopicPartition> waiting = new LinkedHashSet<>();

    /** Returns false if it is here already. */
    boolean add(TopicPartition replica) {
        return waiting.add(replica);
    }

    void remove(TopicPartition replica) {
        waiting.remove(replica);
    }

    /**
     * Tries all replicas, one after the other.
     *
     * @param attempt tries one; completes on this thread, with true if it is open now or no longer needed
     */
    void retry(Function<TopicPartition, Future<Boolean>> attempt) {
        retry(List.copyOf(waiting).iterator(), 0, attempt);
    }

    private void retry(
            Iterator<TopicPartition> round, int failuresBefore, Function<TopicPartition, Future<Boolean>> attempt) {
        int failures = failuresBefore;
        while (round.hasNext() && failures < FAILURES_PER_ROUND) {
            TopicPartition replica = round.next();
            if (waiting.remove(replica)) {
                waiting.add(replica); // in the next round, the others are tried first
                Future<Boolean> settled = attempt.apply(replica);
                if (!settled.isComplete()) {
                    int failuresSoFar = failures;
                    settled.onSuccess(done -> retry(round, failuresSoFar + failures(replica, done), attempt));
                    return;
                }
                failures += failures(replica, settled.result());
            }
        }
    }

    private int failures(TopicPartition replica, boolean settled) {
        if (settled) {
            waiting.remove(replica);
        }
        return settled ? 0 : 1;
    }
}
