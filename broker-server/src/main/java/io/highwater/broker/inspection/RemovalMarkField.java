package io.highwater.broker.inspection;

import io.highwater.replication.RemovalMark;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.jspecify.annotations.Nullable;

/** A {@link RemovalMark} as a tagged field of a partition in a response to a follower. Kafka ignores it. */
public final class RemovalMarkField {
    /** Fetch has tagged fields from this version on. */
    public static final int FROM_VERSION = 12;

    /** The offsets {@code removedBelow}, {@code cleanBelow} and {@code erasedBelow} (int64). */
    private static final int TAG = 10_008;

    private static final int SIZE_BYTES = 3 * Long.BYTES;

    private RemovalMarkField() {}

    public static RawTaggedField write(RemovalMark mark) {
        ByteBuffer out = ByteBuffer.allocate(SIZE_BYTES)
                .putLong(mark.removedBelow())
                .putLong(mark.cleanBelow())
                .putLong(mark.erasedBelow());
        return new RawTaggedField(TAG, out.array());
    }

    /** Null if the leader has sent none. */
    public static @Nullable RemovalMark read(PartitionData answer) {
        for (RawTaggedField field : answer.unknownTaggedFields()) {
            if (field.tag() == TAG && field.size() == SIZE_BYTES) {
                ByteBuffer in = ByteBuffer.wrap(field.data());
                return new RemovalMark(in.getLong(), in.getLong(), in.getLong());
            }
        }
        return null;
    }
}
