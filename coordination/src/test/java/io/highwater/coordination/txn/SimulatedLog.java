package io.highwater.coordination.txn;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.transaction.TransactionCoordinatorRecordSerde;
import org.jspecify.annotations.Nullable;

/** A partition of {@code __transaction_state} as bytes; it outlives the brokers that lead it. */
final class SimulatedLog {
    private static final TransactionCoordinatorRecordSerde SERDE = new TransactionCoordinatorRecordSerde();

    private final List<Entry> entries = new ArrayList<>();
    private int committed;
    private int leaderEpoch;
    private boolean replicating = true;
    private boolean refusing;

    /** One record. */
    record Entry(ByteBuffer key, @Nullable ByteBuffer value) {}

    void append(CoordinatorRecord record) {
        byte[] value = SERDE.serializeValue(record);
        entries.add(
                new Entry(ByteBuffer.wrap(SERDE.serializeKey(record)), value == null ? null : ByteBuffer.wrap(value)));
        if (replicating) {
            committed = end();
        }
    }

    CoordinatorRecord record(int offset) {
        Entry entry = entries.get(offset);
        return SERDE.deserialize(entry.key.duplicate(), entry.value == null ? null : entry.value.duplicate());
    }

    Entry entry(int offset) {
        return entries.get(offset);
    }

    int end() {
        return entries.size();
    }

    int committed() {
        return committed;
    }

    /** While false, what is appended is not committed. */
    void replicating(boolean now) {
        replicating = now;
        committed = now ? end() : committed;
    }

    /** A new leader; nothing of those before it is taken any more. */
    int elect() {
        return ++leaderEpoch;
    }

    boolean isLedIn(int epoch) {
        return epoch == leaderEpoch;
    }

    boolean accepts(int epoch) {
        return !refusing && isLedIn(epoch);
    }

    /** While true, nothing is appended. */
    void refusing(boolean now) {
        refusing = now;
    }

    /** A leader has died that had more than others: only what is committed is certain to remain. */
    void loseFrom(int offset) {
        entries.subList(Math.min(Math.max(offset, committed), end()), end()).clear();
        committed = end();
    }
}
