package io.highwater.broker.inspection;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.jspecify.annotations.Nullable;

/**
 * Tells a broker that some of its partitions are about to get other leaders. The answer has the same id, and those
 * partitions whose followers have all acknowledged records. The controller asks in its response to a heartbeat, and the
 * balancer in DescribeLogDirs. Kafka ignores the field.
 */
public record LeaderChangeField(long id, List<TopicPartition> partitions) {
    /** In each heartbeat without an answer, so that the controller knows who can give one. */
    public static final LeaderChangeField NONE = new LeaderChangeField(0, List.of());

    /** In one field. The controller writes at most 10,000 records for one request. */
    public static final int MAX_PARTITIONS = 1_000;

    /** In a row. Each waits two seconds for the same offset, and a follower leaves the ISR after 30 by default. */
    public static final int MAX_QUESTIONS = 15;

    /** The id (int64), and for each partition its topic (int16 length, UTF-8) and index (int32). */
    private static final int TAG = 10_010;

    public RawTaggedField write() {
        List<byte[]> topics =
                partitions.stream().map(each -> each.topic().getBytes(UTF_8)).toList();
        ByteBuffer out = ByteBuffer.allocate(Long.BYTES
                + topics.stream()
                        .mapToInt(topic -> Short.BYTES + topic.length + Integer.BYTES)
                        .sum());
        out.putLong(id);
        for (int i = 0; i < topics.size(); i++) {
            out.putShort((short) topics.get(i).length).put(topics.get(i));
            out.putInt(partitions.get(i).partition());
        }
        return new RawTaggedField(TAG, out.array());
    }

    /** Null if there is no such field, or if it cannot be read. */
    public static @Nullable LeaderChangeField read(List<RawTaggedField> fields) {
        for (RawTaggedField field : fields) {
            if (field.tag() == TAG) {
                try {
                    return read(ByteBuffer.wrap(field.data()));
                } catch (BufferUnderflowException cut) {
                    return null;
                }
            }
        }
        return null;
    }

    private static LeaderChangeField read(ByteBuffer in) {
        long id = in.getLong();
        List<TopicPartition> partitions = new ArrayList<>();
        while (in.hasRemaining() && partitions.size() < MAX_PARTITIONS) {
            byte[] topic = new byte[Short.toUnsignedInt(in.getShort())];
            in.get(topic);
            partitions.add(new TopicPartition(new String(topic, UTF_8), in.getInt()));
        }
        return new LeaderChangeField(id, partitions);
    }
}
