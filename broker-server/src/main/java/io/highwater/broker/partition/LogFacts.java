package io.highwater.broker.partition;

import io.highwater.replication.EpochEnd;
import io.highwater.replication.ReplicaLog;
import io.highwater.storage.log.LogOffsets;

/** The facts about a log that decisions need. Any thread. */
record LogFacts(LogOffsets log) implements ReplicaLog {
    @Override
    public long logStartOffset() {
        return log.logStartOffset();
    }

    @Override
    public long localStartOffset() {
        return log.localStartOffset();
    }

    @Override
    public long logEndOffset() {
        return log.logEndOffset();
    }

    @Override
    public int latestEpoch() {
        return log.latestEpoch();
    }

    @Override
    public EpochEnd endOffsetFor(int epoch) {
        var end = log.endOffsetForEpoch(epoch);
        return new EpochEnd(end.epoch(), end.endOffset());
    }
}
