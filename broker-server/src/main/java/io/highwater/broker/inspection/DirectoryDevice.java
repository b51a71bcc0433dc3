package io.highwater.broker.inspection;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.jspecify.annotations.Nullable;

/**
 * The device of a log directory, which a broker tells another one in DescribeLogDirs. It is a tagged field of the
 * directory: the device's number (int64). Directories with the same number share their free space.
 */
public final class DirectoryDevice {
    private static final int TAG = 10_004;

    private DirectoryDevice() {}

    /** Adds nothing if the system does not tell. Waits for the disk. The response must be of version 2 or later. */
    public static void addTo(DescribeLogDirsResult result, Path directory) {
        try {
            addTo(result, (Long) Files.getAttribute(directory, "unix:dev"));
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException unknown) {
            // The reader then goes by the sizes, as with Kafka's brokers.
        }
    }

    /** Adds this number. */
    public static void addTo(DescribeLogDirsResult result, long device) {
        result.unknownTaggedFields()
                .add(new RawTaggedField(
                        TAG, ByteBuffer.allocate(Long.BYTES).putLong(device).array()));
    }

    /** Null if the broker does not say, as those of Kafka. */
    public static @Nullable Long of(DescribeLogDirsResult result) {
        for (RawTaggedField field : result.unknownTaggedFields()) {
            if (field.tag() == TAG && field.size() == Long.BYTES) {
                return ByteBuffer.wrap(field.data()).getLong();
            }
        }
        return null;
    }
}
