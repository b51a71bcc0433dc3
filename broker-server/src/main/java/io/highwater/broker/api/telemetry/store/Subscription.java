package io.highwater.broker.api.telemetry.store;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;

/**
 * What one client is asked for: the sum of the subscriptions that match it.
 *
 * @param prefixes of the names of metrics, in the order of Kafka's {@code HashSet}, on which the id depends
 */
record Subscription(List<String> prefixes, int intervalMs) {
    static final String ALL_METRICS = "*";

    /** Kafka's formula, so that a client can change brokers in a mixed cluster. */
    int idFor(Uuid instanceId) {
        CRC32C crc = new CRC32C();
        crc.update(("[" + String.join(", ", prefixes) + "]" + intervalMs).getBytes(StandardCharsets.UTF_8));
        return (int) crc.getValue() ^ instanceId.hashCode();
    }

    boolean includes(String metric) {
        return prefixes.stream().anyMatch(prefix -> prefix.equals(ALL_METRICS) || metric.startsWith(prefix));
    }
}
