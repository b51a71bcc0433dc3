package io.highwater.replication.simulation.links;

import io.highwater.replication.simulation.links.RecordLog.Written;
import java.util.ArrayList;
import java.util.List;

/** All that any leader of one partition has committed. Throws as soon as a record of it is lost. */
final class Ledger {
    private final List<Written> committed = new ArrayList<>();
    private int lastEpoch;

    void onCommitted(int leaderEpoch, RecordLog log, long fromOffset, long toOffset) {
        for (int offset = (int) Math.min(fromOffset, committed.size()); offset < toOffset; offset++) {
            if (offset == committed.size()) {
                committed.add(log.records.get(offset));
                lastEpoch = Math.max(lastEpoch, leaderEpoch);
            } else if (!committed.get(offset).equals(log.records.get(offset))) {
                throw new AssertionError("two records are committed at offset " + offset);
            }
        }
    }

    /** A broker may hear so late of its election that a successor has committed more. */
    void onLeading(int id, int leaderEpoch, RecordLog log) {
        if (leaderEpoch >= lastEpoch && !isIn(log)) {
            throw new AssertionError(id + " leads without all committed records");
        }
    }

    boolean isIn(RecordLog log) {
        return log.records.size() >= committed.size()
                && log.records.subList(0, committed.size()).equals(committed);
    }
}
