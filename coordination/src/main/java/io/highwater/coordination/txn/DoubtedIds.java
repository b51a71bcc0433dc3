package io.highwater.coordination.txn;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue;

/**
 * The transactional ids whose state may be older than what partitions know, because a crash may have cut the log. A
 * partition would refuse their next epochs, so the next producer of each gets a new producer id. The doubt is stored,
 * since that producer may come after the next election, and since the former producers must stay fenced. One thread at
 * a time.
 *
 * <p>Tagged fields of an id's records keep the producer id that it had at the crash, and up to seven earlier ones, so
 * that their holders get PRODUCER_FENCED. With more, every other producer id gets that answer. At
 * {@code transaction.version} 0 records have no such fields, so there the producer id stays.
 */
final class DoubtedIds {
    /** An id that has had more producer ids than this takes every other one for a former one. */
    static final int MAX_REMEMBERED = 8;

    /** The tagged field with the last producer id in doubt (int64); see {@link Renewals}. */
    private static final int LAST_TAG = 10_001;

    /** The tagged field with those before it (int64; -1 stands for forgotten ones). Release 0.5 did not write it, and has forgotten them. */
    private static final int EARLIER_TAG = 10_002;

    /** Stands for producer ids that are forgotten. */
    private static final long ANY = -1;

    /** The oldest first. No timeline: a write that fails must not take a doubt back. */
    private final Map<String, long[]> producerIds = new HashMap<>();

    void add(String id, long producerId) {
        if (!isInDoubt(id, producerId)) {
            long[] earlier = producerIds.getOrDefault(id, new long[0]);
            put(id, earlier.length < MAX_REMEMBERED ? earlier : new long[] {ANY}, producerId);
        }
    }

    private void put(String id, long[] earlier, long last) {
        long[] all = Arrays.copyOf(earlier, earlier.length + 1);
        all[earlier.length] = last;
        producerIds.put(id, all);
    }

    void remove(String id) {
        producerIds.remove(id);
    }

    /** Whether the id had that producer id at its last doubt. */
    boolean isInDoubt(String id, long producerId) {
        long[] all = producerIds.get(id);
        return all != null && all[all.length - 1] == producerId;
    }

    /** Whether the id may have had that producer id at any doubt. */
    boolean mayHaveHad(String id, long producerId) {
        return of(id).anyMatch(known -> known == producerId || known == ANY);
    }

    /** The remembered producer ids. */
    LongStream of(String id) {
        return LongStream.of(producerIds.getOrDefault(id, new long[0]));
    }

    /** Adds the doubts to the next record of an id. */
    void store(String id, TransactionLogValue value) {
        long[] all = producerIds.get(id);
        if (all != null) {
            value.unknownTaggedFields().add(field(LAST_TAG, all, all.length - 1, 1));
            value.unknownTaggedFields().add(field(EARLIER_TAG, all, 0, all.length - 1));
        }
    }

    /** Takes the doubts of a record. Returns the record without them, so that they are in memory only once. */
    TransactionLogValue replay(String id, TransactionLogValue value) {
        long[] last = {};
        long[] earlier = {ANY};
        List<RawTaggedField> others = new ArrayList<>();
        for (RawTaggedField field : value.unknownTaggedFields()) {
            switch (field.tag()) {
                case LAST_TAG -> last = numbers(field);
                case EARLIER_TAG -> earlier = numbers(field);
                default -> others.add(field);
            }
        }
        if (last.length != 1) {
            return value;
        }
        put(id, earlier, last[0]);
        if (TransactionStatus.of(value.transactionStatus()).isPrepared()) {
            return value; // its markers refer to this object
        }
        TransactionLogValue without = value.duplicate();
        others.forEach(field -> without.unknownTaggedFields().add(field));
        return without;
    }

    private static RawTaggedField field(int tag, long[] numbers, int from, int count) {
        ByteBuffer bytes = ByteBuffer.allocate(count * Long.BYTES);
        bytes.asLongBuffer().put(numbers, from, count);
        return new RawTaggedField(tag, bytes.array());
    }

    private static long[] numbers(RawTaggedField field) {
        long[] numbers = new long[field.size() / Long.BYTES];
        ByteBuffer.wrap(field.data()).asLongBuffer().get(numbers);
        return numbers;
    }
}
