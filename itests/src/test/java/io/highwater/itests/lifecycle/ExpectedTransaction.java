package io.highwater.itests.lifecycle;

import java.util.HashMap;
import java.util.Map;

/** The model of one transaction. For one thread. */
final class ExpectedTransaction {
    private final String transactionalId;

    /** The logs that it wrote to, each with its end before that. */
    private final Map<ExpectedLog, Long> starts = new HashMap<>();

    private boolean open = true;
    private boolean committed;

    ExpectedTransaction(String transactionalId) {
        this.transactionalId = transactionalId;
    }

    void onWrite(ExpectedLog log) {
        starts.putIfAbsent(log, log.end());
    }

    void onEnded(boolean commit) {
        open = false;
        committed = commit;
    }

    boolean isOpen() {
        return open;
    }

    boolean isCommitted() {
        return committed;
    }

    /** Whether records that it wrote to this partition may be deleted, so that the partition has lost its sequence. */
    boolean mayBeForgottenBy(ExpectedLog log) {
        return starts.entrySet().stream()
                .anyMatch(start -> start.getKey().equals(log)
                        ? start.getValue() < log.latestStart()
                        : start.getKey().name().equals(log.name()));
    }

    @Override
    public String toString() {
        return (open ? "an open" : committed ? "a committed" : "an aborted") + " transaction of " + transactionalId;
    }
}
