package io.highwater.broker.coordinator.share;

import io.highwater.broker.metrics.SeriesWriter;
import io.highwater.broker.security.LogText;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ToLongFunction;

/** Kafka's meters of dead letters, for each share group. Any thread, under its monitor. */
final class DeadLetterCounts {
    /** Beyond it, the group that has written least recently is forgotten. */
    static final int MAX_GROUPS = 1_000;

    private static final String PREFIX = "kafka_server_sharegroupmetrics_deadletterqueue";

    /** The most recent one is last. Long ids are cut. */
    private final Map<String, Counts> byGroup = new LinkedHashMap<>();

    private record Counts(long records, long writes, long failedWrites) {
        Counts plus(Counts more) {
            return new Counts(records + more.records, writes + more.writes, failedWrites + more.failedWrites);
        }
    }

    /** One attempt to write so many records has ended. */
    synchronized void onWrite(String group, long records, boolean hasSucceeded) {
        Counts write = hasSucceeded ? new Counts(records, 1, 0) : new Counts(0, 1, 1);
        String label = LogText.of(group);
        Counts before = byGroup.remove(label);
        byGroup.put(label, before == null ? write : before.plus(write));
        if (byGroup.size() > MAX_GROUPS) {
            byGroup.remove(byGroup.keySet().iterator().next());
        }
    }

    private synchronized Map<String, Counts> copy() {
        return new LinkedHashMap<>(byGroup);
    }

    void writeTo(SeriesWriter out) {
        Map<String, Counts> now = copy();
        write(
                out.gauge(
                        PREFIX + "recordcount_count",
                        "Dead letters written, for the " + MAX_GROUPS + " share groups that wrote last"),
                now,
                Counts::records);
        out.meter(
                PREFIX + "totalproducerequests",
                "Attempts to write dead letters",
                family -> write(family, now, Counts::writes));
        out.meter(
                PREFIX + "failedproducerequests",
                "Attempts to write dead letters that have failed",
                family -> write(family, now, Counts::failedWrites));
    }

    private static void write(SeriesWriter family, Map<String, Counts> groups, ToLongFunction<Counts> value) {
        groups.forEach((group, counts) -> family.sample(value.applyAsLong(counts), "group", group));
    }
}
