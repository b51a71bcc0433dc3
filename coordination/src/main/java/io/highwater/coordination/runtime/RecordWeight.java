package io.highwater.coordination.runtime;

import java.nio.ByteBuffer;
import java.util.Map;

/**
 * An estimate of the heap that a coordinator needs for a record until it is replaced or deleted.
 *
 * @param bytes of this record alone
 * @param shared by name, the bytes of what is kept once for all records of the same group or id that name it
 */
public record RecordWeight(long bytes, Map<String, Long> shared) {
    public static final RecordWeight NONE = of(0);

    /** Weighs the records of one coordinator. Any thread. */
    @FunctionalInterface
    public interface Scale {
        /** May consume both buffers. */
        RecordWeight weigh(ByteBuffer key, ByteBuffer value);

        /** The key whose record one with this key replaces. Does not consume the buffer. */
        default ByteBuffer countedAs(ByteBuffer key) {
            return key;
        }
    }

    public static RecordWeight of(long bytes) {
        return new RecordWeight(bytes, Map.of());
    }
}
