package io.highwater.broker.inspection;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.jspecify.annotations.Nullable;

/**
 * What a broker says of itself when another one sends it DescribeLogDirs. It is a tagged field of the response: the number
 * of unreachable brokers and their ids (int32), and then the name of the condition. A second field lists refused logins.
 *
 * @param unreachable the brokers that it should replicate with, and cannot
 * @param refusing the brokers that refuse its login
 */
public record HealthAnswer(BrokerCondition condition, Set<Integer> unreachable, Set<Integer> refusing) {
    public static final HealthAnswer WELL = new HealthAnswer(BrokerCondition.WELL, Set.of());

    private static final HealthAnswer UNWELL = new HealthAnswer(BrokerCondition.UNWELL, Set.of());
    private static final int TAG = 10_003;
    private static final int REFUSING_TAG = 10_005;

    /** One without a refused login. */
    public HealthAnswer(BrokerCondition condition, Set<Integer> unreachable) {
        this(condition, unreachable, Set.of());
    }

    /** Kafka says nothing, and counts as well. */
    public static HealthAnswer of(DescribeLogDirsResponseData response) {
        ByteBuffer health = find(response, TAG);
        if (health == null) {
            return WELL;
        }
        ByteBuffer refusing = find(response, REFUSING_TAG);
        try {
            Set<Integer> unreachable = readIds(health);
            return new HealthAnswer(
                    BrokerCondition.named(StandardCharsets.UTF_8.decode(health).toString()),
                    unreachable,
                    refusing == null ? Set.of() : readIds(refusing));
        } catch (BufferUnderflowException cut) {
            return UNWELL;
        }
    }

    private static @Nullable ByteBuffer find(DescribeLogDirsResponseData response, int tag) {
        return response.unknownTaggedFields().stream()
                .filter(field -> field.tag() == tag)
                .findFirst()
                .map(field -> ByteBuffer.wrap(field.data()))
                .orElse(null);
    }

    private static Set<Integer> readIds(ByteBuffer in) {
        Set<Integer> ids = new HashSet<>();
        for (int left = in.getInt(); left > 0; left--) {
            ids.add(in.getInt());
        }
        return ids;
    }

    /** Returns that response, which must be of version 2 or later. */
    public DescribeLogDirsResponseData addTo(DescribeLogDirsResponseData response) {
        response.unknownTaggedFields().add(field(TAG, unreachable, condition.name()));
        if (!refusing.isEmpty()) {
            response.unknownTaggedFields().add(field(REFUSING_TAG, refusing, ""));
        }
        return response;
    }

    private static RawTaggedField field(int tag, Set<Integer> ids, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        ByteBuffer out = ByteBuffer.allocate(Integer.BYTES * (1 + ids.size()) + bytes.length);
        out.putInt(ids.size());
        ids.forEach(out::putInt);
        return new RawTaggedField(tag, out.put(bytes).array());
    }

    public boolean isWell() {
        return condition == BrokerCondition.WELL;
    }
}
