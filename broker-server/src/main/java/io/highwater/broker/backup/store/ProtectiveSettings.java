package io.highwater.broker.backup.store;

import io.highwater.broker.config.BrokerConfig;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.config.TopicConfig;

/**
 * The settings in a broker's file that keep records longer than the defaults would, or enforce ACLs. A backup has no
 * files, so it notes these, and a restore names those that the new file lacks.
 */
public record ProtectiveSettings(Map<String, String> values) {
    private static final String AUTHORIZER = "authorizer.class.name";
    static final String POLICY = "log.cleanup.policy";
    static final String RETENTION = "log.retention.ms";
    private static final List<String> RETENTIONS = List.of(RETENTION, "log.retention.minutes", "log.retention.hours");
    private static final long DEFAULT_RETENTION_MS = TimeUnit.DAYS.toMillis(7);

    /** Those of a broker of the original. */
    public static ProtectiveSettings of(BrokerConfig config) {
        Map<String, String> defaults = config.topicConfig(Map.of());
        String policy = defaults.getOrDefault(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_DELETE);
        long retentionMs = Long.parseLong(defaults.getOrDefault(TopicConfig.RETENTION_MS_CONFIG, "0"));
        String authorizer = config.fromFile().getOrDefault(AUTHORIZER, "");
        Map<String, String> values = new TreeMap<>();
        if (!policy.contains(TopicConfig.CLEANUP_POLICY_DELETE)) {
            values.put(POLICY, policy);
        }
        if (retentionMs < 0 || retentionMs > DEFAULT_RETENTION_MS) {
            values.put(RETENTION, Long.toString(Math.max(-1, retentionMs)));
        }
        if (!authorizer.isBlank()) {
            values.put(AUTHORIZER, authorizer);
        }
        values.keySet().removeIf(name -> !isIn(config.fromFile().keySet(), name));
        return new ProtectiveSettings(values);
    }

    /** Those that have kept the records of a topic with these settings of its own. */
    public ProtectiveSettings inheritedBy(Map<String, String> own) {
        Map<String, String> inherited = new TreeMap<>(values);
        inherited.remove(AUTHORIZER);
        if (own.containsKey(TopicConfig.CLEANUP_POLICY_CONFIG)) {
            inherited.remove(POLICY);
        }
        if (own.containsKey(TopicConfig.RETENTION_MS_CONFIG)) {
            inherited.remove(RETENTION);
        }
        return new ProtectiveSettings(inherited);
    }

    /**
     * A sentence for each setting without which a broker would delete restored records.
     *
     * @param given the names of the settings that it has
     */
    public List<String> missingRetention(Set<String> given) {
        return missing(given, List.of(POLICY, RETENTION), "records that the original kept would expire");
    }

    /** A sentence if the restored ACLs would have no effect on a node with only these settings. */
    public List<String> missingAuthorizer(Set<String> given) {
        return missing(given, List.of(AUTHORIZER), "no ACL is enforced");
    }

    private List<String> missing(Set<String> given, List<String> names, String effect) {
        return names.stream()
                .filter(name -> values.containsKey(name) && !isIn(given, name))
                .map(name -> "The original had %s=%s from its file. Without a value for that, %s."
                        .formatted(name, values.get(name), effect))
                .toList();
    }

    private static boolean isIn(Set<String> given, String name) {
        return (name.equals(RETENTION) ? RETENTIONS : List.of(name)).stream().anyMatch(given::contains);
    }
}
