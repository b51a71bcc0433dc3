package io.highwater.coordination.group;

import java.nio.ByteBuffer;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.jspecify.annotations.Nullable;

/**
 * Writes the same bytes as the library. The offsets of one commit mostly differ only in their numbers, so each is a copy
 * of the one before it with those numbers replaced. Any thread. Hot.
 */
final class GroupSerializer extends GroupCoordinatorRecordSerde {
    /** After the version, a value begins with the offset. From this version on, the leader epoch follows. */
    private static final int LEADER_EPOCH_FROM = 3;

    private final ThreadLocal<Last> ofThread = ThreadLocal.withInitial(Last::new);

    /** The last key and value that the library has written. The messages are copies, whose numbers are changed. */
    private static final class Last {
        @Nullable
        OffsetCommitKey key;

        byte[] keyBytes = {};

        @Nullable
        OffsetCommitValue value;

        short valueVersion;
        byte[] valueBytes = {};
    }

    @Override
    public byte[] serializeKey(CoordinatorRecord record) {
        if (!(record.key() instanceof OffsetCommitKey key)) {
            return super.serializeKey(record);
        }
        Last last = ofThread.get();
        if (last.key == null || !last.key.setPartition(key.partition()).equals(key)) {
            last.keyBytes = super.serializeKey(record);
            last.key = key.duplicate();
        }
        byte[] bytes = last.keyBytes.clone();
        ByteBuffer.wrap(bytes).putInt(bytes.length - Integer.BYTES, key.partition()); // the last field
        return bytes;
    }

    @Override
    public byte[] serializeValue(CoordinatorRecord record) {
        ApiMessageAndVersion versioned = record.value();
        if (versioned == null
                || versioned.version() < LEADER_EPOCH_FROM
                || !(versioned.message() instanceof OffsetCommitValue value)) {
            return super.serializeValue(record);
        }
        Last last = ofThread.get();
        if (last.value == null
                || last.valueVersion != versioned.version()
                || !last.value
                        .setOffset(value.offset())
                        .setLeaderEpoch(value.leaderEpoch())
                        .equals(value)) {
            last.valueBytes = super.serializeValue(record);
            last.value = value.duplicate();
            last.valueVersion = versioned.version();
        }
        byte[] bytes = last.valueBytes.clone();
        ByteBuffer.wrap(bytes)
                .putLong(Short.BYTES, value.offset())
                .putInt(Short.BYTES + Long.BYTES, value.leaderEpoch());
        return bytes;
    }
}
