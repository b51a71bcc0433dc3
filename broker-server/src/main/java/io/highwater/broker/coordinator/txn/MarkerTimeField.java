package io.highwater.broker.coordinator.txn;

import java.nio.ByteBuffer;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/** The timestamp that a coordinator wants for a marker, as a tagged field of WriteTxnMarkers, which Kafka ignores. */
public final class MarkerTimeField {
    /** The leader takes its own time. */
    public static final long NONE = -1;

    /** When the coordinator decided the transaction, in milliseconds (int64). */
    private static final int TAG = 10_007;

    private MarkerTimeField() {}

    public static RawTaggedField write(long timeMs) {
        return new RawTaggedField(
                TAG, ByteBuffer.allocate(Long.BYTES).putLong(timeMs).array());
    }

    /** {@link #NONE} if the marker has no such field. */
    public static long read(WritableTxnMarker marker) {
        for (RawTaggedField field : marker.unknownTaggedFields()) {
            if (field.tag() == TAG && field.size() == Long.BYTES) {
                return Math.max(NONE, ByteBuffer.wrap(field.data()).getLong());
            }
        }
        return NONE;
    }
}
