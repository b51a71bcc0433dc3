package io.highwater.coordination.group;

import java.nio.ByteBuffer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.coordinator.group.generated.CoordinatorRecordType;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.jspecify.annotations.Nullable;

/**
 * A committed offset, as a record of {@code __consumer_offsets} has it.
 *
 * @param topicId zero if the record names none
 * @param offset null if the record deletes it
 */
public record StoredOffset(
        String group,
        TopicPartition partition,
        Uuid topicId,
        @Nullable OffsetAndMetadata offset) {
    /** Null for a record of another kind. Consumes the buffers. */
    public static @Nullable StoredOffset parse(ByteBuffer key, @Nullable ByteBuffer value) {
        short type = key.getShort();
        // The legacy record has the same fields as version 0 of its successor.
        if (type != CoordinatorRecordType.OFFSET_COMMIT.id()
                && type != CoordinatorRecordType.LEGACY_OFFSET_COMMIT.id()) {
            return null;
        }
        OffsetCommitKey owner = new OffsetCommitKey(new ByteBufferAccessor(key), (short) 0);
        TopicPartition partition = new TopicPartition(owner.topic(), owner.partition());
        if (value == null) {
            return new StoredOffset(owner.group(), partition, Uuid.ZERO_UUID, null);
        }
        short version = value.getShort();
        OffsetCommitValue commit = new OffsetCommitValue(new ByteBufferAccessor(value), version);
        return new StoredOffset(
                owner.group(),
                partition,
                commit.topicId(),
                commit.offset() < 0 ? null : new OffsetAndMetadata(commit.offset(), commit.metadata()));
    }
}
