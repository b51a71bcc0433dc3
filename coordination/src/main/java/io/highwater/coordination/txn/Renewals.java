package io.highwater.coordination.txn;

import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue;
import org.apache.kafka.timeline.SnapshotRegistry;
import org.apache.kafka.timeline.TimelineHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Which producer asked for the present epoch of each transactional id. A client repeats InitProducerId if it gets no
 * response, also at the next coordinator, and must not be fenced by its own first request. One thread at a time.
 */
final class Renewals {
    /** The tagged field with the id (int64) and epoch (int16) of the producer that asked. Far above Kafka's own tags. */
    private static final int TAG = 10_000;

    private static final int TAG_BYTES = Long.BYTES + Short.BYTES;

    private final TimelineHashMap<String, Renewal> renewals;

    /** {@code former} asked for a new epoch and was given {@code renewed}. */
    private record Renewal(Producer former, Producer renewed) {}

    Renewals(SnapshotRegistry snapshots) {
        this.renewals = new TimelineHashMap<>(snapshots, 0);
    }

    /** Notes who asked for this record: in the record, and in memory for logs without tagged fields. */
    void add(String id, Producer former, TransactionLogValue renewed) {
        byte[] field = ByteBuffer.allocate(TAG_BYTES)
                .putLong(former.id())
                .putShort(former.epoch())
                .array();
        renewed.unknownTaggedFields().add(new RawTaggedField(TAG, field));
        replay(id, renewed);
    }

    void replay(String id, TransactionLogValue value) {
        for (RawTaggedField field : value.unknownTaggedFields()) {
            if (field.tag() == TAG && field.size() == TAG_BYTES) {
                ByteBuffer bytes = ByteBuffer.wrap(field.data());
                Producer former = new Producer(bytes.getLong(), bytes.getShort());
                renewals.put(id, new Renewal(former, new Producer(value.producerId(), value.producerEpoch())));
            }
        }
    }

    void remove(String id) {
        renewals.remove(id);
    }

    /** The producer that the present one was before its last request, if that request can come again. */
    @Nullable
    Producer former(String id, TransactionState state) {
        Renewal renewal = renewals.get(id);
        Producer present = state.producer();
        if (renewal != null && renewal.renewed.equals(present)) {
            return renewal.former;
        }
        if (!state.status().isComplete() || state.clientVersion() < TransactionState.BUMPS_EPOCH) {
            return null;
        }
        return present.epoch() == 0
                ? new Producer(state.previousProducerId(), Producer.LAST_EPOCH)
                : new Producer(present.id(), (short) (present.epoch() - 1));
    }
}
