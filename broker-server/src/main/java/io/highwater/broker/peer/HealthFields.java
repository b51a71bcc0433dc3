package io.highwater.broker.peer;

import io.highwater.replication.health.HealthReport;
import io.highwater.replication.health.Reports;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.jspecify.annotations.Nullable;

/**
 * Writes reports of health as a tagged field of BrokerHeartbeat, which Kafka ignores. A request has its sender's report,
 * and a response those of others. Each is a broker id (int32), flags (int8), and the ids that it cannot reach, after
 * their number (int32).
 */
public final class HealthFields {
    /** The flags are 1 for healthy, 2 for has handed over, and 4 for has writes with {@code acks=1} or 0. */
    private static final int TAG = 10_002;

    private static final int WELL = 1;
    private static final int HANDED_OVER = 2;
    private static final int UNREPLICATED_WRITES = 4;

    /** More than a cluster has. */
    private static final int MAX_BYTES = 1 << 20;

    private HealthFields() {}

    public static RawTaggedField write(Reports reports) {
        int bytes = reports.byBroker().values().stream()
                .mapToInt(each -> 1 + Integer.BYTES * (2 + each.unreachable().size()))
                .sum();
        ByteBuffer out = ByteBuffer.allocate(bytes);
        reports.byBroker().forEach((id, report) -> {
            int flags = (report.isWell() ? WELL : 0)
                    | (report.hasHandedOver() ? HANDED_OVER : 0)
                    | (report.hasUnreplicatedWrites() ? UNREPLICATED_WRITES : 0);
            out.putInt(id).put((byte) flags);
            out.putInt(report.unreachable().size());
            report.unreachable().stream().sorted().forEach(out::putInt);
        });
        return new RawTaggedField(TAG, out.array());
    }

    /** No reports if there is no such field, or if it cannot be read. Kafka's timeouts then decide. */
    public static Reports read(List<RawTaggedField> fields) {
        for (RawTaggedField field : fields) {
            if (field.tag() == TAG && field.size() <= MAX_BYTES) {
                try {
                    return read(ByteBuffer.wrap(field.data()));
                } catch (BufferUnderflowException cut) {
                    return Reports.NONE;
                }
            }
        }
        return Reports.NONE;
    }

    /** The report of one broker; null if there is none. */
    public static @Nullable HealthReport read(List<RawTaggedField> fields, int brokerId) {
        return read(fields).byBroker().get(brokerId);
    }

    private static Reports read(ByteBuffer in) {
        Map<Integer, HealthReport> reports = new HashMap<>();
        while (in.hasRemaining()) {
            int id = in.getInt();
            int flags = in.get();
            Set<Integer> unreachable = new HashSet<>();
            for (int left = in.getInt(); left > 0; left--) {
                unreachable.add(in.getInt());
            }
            reports.put(
                    id,
                    new HealthReport(
                            (flags & WELL) != 0,
                            (flags & HANDED_OVER) != 0,
                            (flags & UNREPLICATED_WRITES) != 0,
                            unreachable));
        }
        return new Reports(reports);
    }
}
