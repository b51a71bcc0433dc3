package io.highwater.broker.inspection;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * What a broker says of itself when another one sends it DescribeLogDirs. It is a tagged field of the response: the number
 * of unreachable brokers and their ids (int32), and then the name of the condition.
 *
 * @param unreachable the brokers that it should replicate with, and cannot
 */
public record HealthAnswer(BrokerCondition condition, Set<Integer> unreachable) {
    public static final HealthAnswer WELL = new HealthAnswer(BrokerCondition.WELL, Set.of());

    private static final HealthAnswer UNWELL = new HealthAnswer(BrokerCondition.UNWELL, Set.of());
    private static final int TAG = 10_003;

    /** Kafka says nothing, and counts as well. Release 0.4 only marks its directories. */
    public static HealthAnswer of(DescribeLogDirsResponseData response) {
        for (RawTaggedField field : response.unknownTaggedFields()) {
            if (field.tag() == TAG) {
                return read(ByteBuffer.wrap(field.data()));
            }
        }
        return response.results().stream().anyMatch(each -> each.errorCode() == Errors.REQUEST_TIMED_OUT.code())
                ? UNWELL
                : WELL;
    }

    private static HealthAnswer read(ByteBuffer in) {
        try {
            Set<Integer> unreachable = new HashSet<>();
            for (int left = in.getInt(); left > 0; left--) {
                unreachable.add(in.getInt());
            }
            return new HealthAnswer(
                    BrokerCondition.named(StandardCharsets.UTF_8.decode(in).toString()), unreachable);
        } catch (BufferUnderflowException cut) {
            return UNWELL;
        }
    }

    /** Returns that response, which must be of version 2 or later. */
    public DescribeLogDirsResponseData addTo(DescribeLogDirsResponseData response) {
        byte[] name = condition.name().getBytes(StandardCharsets.UTF_8);
        ByteBuffer out = ByteBuffer.allocate(Integer.BYTES * (1 + unreachable.size()) + name.length);
        out.putInt(unreachable.size());
        unreachable.forEach(out::putInt);
        response.unknownTaggedFields().add(new RawTaggedField(TAG, out.put(name).array()));
        return response;
    }

    public boolean isWell() {
        return condition == BrokerCondition.WELL;
    }
}
