package io.highwater.broker.inspection;

import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * An empty tagged field of a DescribeLogDirs response to another broker. It says that the sender's leaders do not count
 * a new replica towards {@code min.insync.replicas} before it is copied.
 */
public final class NewReplicasField {
    private static final int TAG = 10_009;

    private NewReplicasField() {}

    /** Returns that response, which must be of version 2 or later. */
    public static DescribeLogDirsResponseData addTo(DescribeLogDirsResponseData response) {
        response.unknownTaggedFields().add(new RawTaggedField(TAG, new byte[0]));
        return response;
    }

    public static boolean isIn(DescribeLogDirsResponseData response) {
        return response.unknownTaggedFields().stream().anyMatch(field -> field.tag() == TAG);
    }
}
