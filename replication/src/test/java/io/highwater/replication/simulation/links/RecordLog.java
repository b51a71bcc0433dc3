package io.highwater.replication.simulation.links;

import io.highwater.replication.EpochEnd;
import io.highwater.replication.ReplicaLog;
import java.util.ArrayList;
import java.util.List;

/** The records of one replica. None is ever deleted at the start. */
final class RecordLog implements ReplicaLog {
    final List<Written> records = new ArrayList<>();

    /** @param number differs for all records of a run */
    record Written(int epoch, long number) {}

    void truncateTo(long offset) {
        records.subList((int) Math.max(0, offset), records.size()).clear();
    }

    List<Written> from(long offset) {
        return offset >= records.size() ? List.of() : List.copyOf(records.subList((int) offset, records.size()));
    }

    @Override
    public long logStartOffset() {
        return 0;
    }

    @Override
    public long logEndOffset() {
        return records.size();
    }

    @Override
    public int latestEpoch() {
        return records.isEmpty() ? -1 : records.get(records.size() - 1).epoch();
    }

    @Override
    public EpochEnd endOffsetFor(int epoch) {
        int end = records.size();
        while (end > 0 && records.get(end - 1).epoch() > epoch) {
            end--;
        }
        return new EpochEnd(end == 0 ? epoch : records.get(end - 1).epoch(), end);
    }
}
