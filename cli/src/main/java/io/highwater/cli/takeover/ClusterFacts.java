package io.highwater.cli.takeover;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.GroupListing;

/**
 * What a cluster tells an admin client.
 *
 * @param features the finalized levels
 * @param brokers the settings of each running broker, without defaults but that of the HTTP port; secret ones have no value
 * @param topics the own settings of each topic
 * @param otherNodes nodes of the quorum that are no running brokers
 * @param failures one sentence for each part that could not be read
 */
public record ClusterFacts(
        String clusterId,
        Map<String, Short> features,
        Map<Integer, List<ConfigEntry>> brokers,
        Map<String, List<ConfigEntry>> topics,
        List<GroupListing> groups,
        List<Integer> otherNodes,
        List<String> failures) {
    static final String HTTP_PORT = "highwater.http.port";

    /** Whether a broker runs Highwater with HTTP. Kafka shows no value for a setting that it does not know. */
    public boolean hasHighwater() {
        return brokers.values().stream()
                .flatMap(List::stream)
                .anyMatch(entry -> entry.name().equals(HTTP_PORT)
                        && entry.value() != null
                        && !entry.value().equals("-1"));
    }
}
