package io.highwater.coordination.txn;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue;

/**
 * The transactional ids whose state may be older than what partitions know, because a crash may have cut the log. A
 * partition would refuse their next epochs, so the next producer of each gets a new producer id. The doubt is stored,
 * since that producer may come after the next election. One thread at a time.
 */
final class DoubtedIds {
    /** The tagged field with the producer id in doubt; see {@link Renewals}. */
    private static final int TAG = 10_001;

    /** No timeline: a write that fails must not take a doubt back. */
    private final Map<String, Long> producerIds = new HashMap<>();

    void add(String id, long producerId) {
        producerIds.put(id, producerId);
    }

    void remove(String id) {
        producerIds.remove(id);
    }

    /** Whether that producer id is in doubt, or was until the id got another one. */
    boolean has(String id, long producerId) {
        Long doubted = producerIds.get(id);
        return doubted != null && doubted == producerId;
    }

    /** Adds the doubt to the next record of an id. */
    void store(String id, TransactionLogValue value) {
        Long doubted = producerIds.get(id);
        if (doubted != null) {
            value.unknownTaggedFields().removeIf(field -> field.tag() == TAG);
            value.unknownTaggedFields()
                    .add(new RawTaggedField(
                            TAG,
                            ByteBuffer.allocate(Long.BYTES).putLong(doubted).array()));
        }
    }

    void replay(String id, TransactionLogValue value) {
        for (RawTaggedField field : value.unknownTaggedFields()) {
            if (field.tag() == TAG && field.size() == Long.BYTES) {
                add(id, ByteBuffer.wrap(field.data()).getLong());
            }
        }
    }
}
