package io.highwater.wire.frame;

import java.nio.ByteBuffer;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * A tagged field with which a broker tells where the damage ends for which it refuses a fetch. Only a request that has
 * the tag gets it, so clients never see it. Kafka's brokers ignore it.
 */
public final class DamageEndField {
    /** Far above the tags of Kafka's own fields. Empty in a request; the exclusive end offset (int64) in a response. */
    private static final int TAG = 0x4857;

    private DamageEndField() {}

    /** For a Fetch of version 12 and later. */
    public static void ask(Message request) {
        request.unknownTaggedFields().add(new RawTaggedField(TAG, new byte[0]));
    }

    /** Adds the exclusive end offset to a partition's answer, if the request has asked for it. */
    public static void tell(Message request, PartitionData answer, long endOffset) {
        if (request.unknownTaggedFields().stream().anyMatch(field -> field.tag() == TAG)) {
            byte[] value = ByteBuffer.allocate(Long.BYTES).putLong(endOffset).array();
            answer.unknownTaggedFields().add(new RawTaggedField(TAG, value));
        }
    }

    /** The end offset; -1 if the broker has not told it. */
    public static long read(PartitionData answer) {
        for (RawTaggedField field : answer.unknownTaggedFields()) {
            if (field.tag() == TAG && field.size() == Long.BYTES) {
                return ByteBuffer.wrap(field.data()).getLong();
            }
        }
        return -1;
    }
}
