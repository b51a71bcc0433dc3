package io.highwater.broker.api;

import java.nio.ByteBuffer;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * What the header of a produced batch says, read before anything is verified: whether the bytes are a batch at all is
 * found out later. Hot.
 */
public final class ProducedBatch {
    private static final int MAGIC_AT = 16;

    /** The first byte of the attributes is unused. */
    private static final int ATTRIBUTES_AT = 22;

    private static final int PRODUCER_ID_AT = 43;
    private static final int PRODUCER_EPOCH_AT = 51;
    private static final int BASE_SEQUENCE_AT = 53;
    private static final int HEADER_BYTES = 61;

    private static final int CODEC_MASK = 0x07;
    private static final int ZSTD = 4;
    private static final int TRANSACTIONAL = 0x10;

    private ProducedBatch() {}

    public static boolean isZstd(MemoryRecords records) {
        return (attributes(records) & CODEC_MASK) == ZSTD;
    }

    public static boolean isTransactional(MemoryRecords records) {
        return (attributes(records) & TRANSACTIONAL) != 0;
    }

    /** Whether a request has records of a transaction. */
    public static boolean isTransactional(ProduceRequestData body) {
        for (TopicProduceData topic : body.topicData()) {
            for (PartitionProduceData partition : topic.partitionData()) {
                if (partition.records() instanceof MemoryRecords records && isTransactional(records)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether a request is a write with acks=0, whose producer never sends it again. */
    public static boolean isUnanswered(ApiMessage request) {
        return request instanceof ProduceRequestData body && body.acks() == 0;
    }

    /** Whether its producer sends these records again without a response, and they would then be stored twice. */
    public static boolean isDoubledByRetry(ProduceRequestData body) {
        if (body.acks() == 0) {
            return false;
        }
        for (TopicProduceData topic : body.topicData()) {
            for (PartitionProduceData partition : topic.partitionData()) {
                if (partition.records() instanceof MemoryRecords records
                        && isBatch(records.buffer())
                        && producerId(records) < 0) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether it is of an idempotent or transactional producer. */
    public static boolean hasProducer(MemoryRecords records) {
        return isBatch(records.buffer()) && producerId(records) >= 0;
    }

    /** Of a batch with a producer. */
    public static long producerId(MemoryRecords records) {
        ByteBuffer buffer = records.buffer();
        return buffer.getLong(buffer.position() + PRODUCER_ID_AT);
    }

    /** Of a batch with a producer. */
    public static short producerEpoch(MemoryRecords records) {
        ByteBuffer buffer = records.buffer();
        return buffer.getShort(buffer.position() + PRODUCER_EPOCH_AT);
    }

    /** Of a batch with a producer. */
    public static int baseSequence(MemoryRecords records) {
        ByteBuffer buffer = records.buffer();
        return buffer.getInt(buffer.position() + BASE_SEQUENCE_AT);
    }

    private static int attributes(MemoryRecords records) {
        ByteBuffer buffer = records.buffer();
        return isBatch(buffer) ? buffer.get(buffer.position() + ATTRIBUTES_AT) : 0;
    }

    private static boolean isBatch(ByteBuffer buffer) {
        return buffer.remaining() >= HEADER_BYTES
                && buffer.get(buffer.position() + MAGIC_AT) == RecordBatch.MAGIC_VALUE_V2;
    }
}
