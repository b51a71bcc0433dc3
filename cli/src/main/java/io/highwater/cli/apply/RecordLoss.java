package io.highwater.cli.apply;

import static org.apache.kafka.common.config.TopicConfig.CLEANUP_POLICY_COMPACT;
import static org.apache.kafka.common.config.TopicConfig.CLEANUP_POLICY_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.CLEANUP_POLICY_DELETE;
import static org.apache.kafka.common.config.TopicConfig.DELETE_RETENTION_MS_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.FLUSH_MESSAGES_INTERVAL_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.FLUSH_MS_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.RETENTION_BYTES_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.RETENTION_MS_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a change of settings lets records go that would have stayed, at once or after a failure. Pure.
 *
 * @param before the values in force
 * @param after the same afterwards. One that is missing is a default that cannot be read, and may be anything
 */
record RecordLoss(Map<String, String> before, Map<String, String> after) {

    /** How the change of this setting does so, as a clause; null if it does not. */
    @Nullable
    String by(String name) {
        return switch (name) {
            case RETENTION_MS_CONFIG, RETENTION_BYTES_CONFIG ->
                mayHave(CLEANUP_POLICY_DELETE) && shrinks(name) ? "deletes records sooner" : null;
            case DELETE_RETENTION_MS_CONFIG ->
                mayHave(CLEANUP_POLICY_COMPACT) && shrinks(name) ? "deletes tombstones sooner" : null;
            case MIN_COMPACTION_LAG_MS_CONFIG ->
                mayHave(CLEANUP_POLICY_COMPACT) && shrinks(name) ? "lets compaction delete younger records" : null;
            case CLEANUP_POLICY_CONFIG -> byPolicy();
            case REMOTE_LOG_STORAGE_ENABLE_CONFIG ->
                mayTurn(name, false) ? "deletes the records in the tiered store" : null;
            case UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG ->
                mayTurn(name, true) ? "lets a replica lead that lacks acknowledged records" : null;
            case MIN_IN_SYNC_REPLICAS_CONFIG ->
                count(after, name) < count(before, name) ? "acknowledges records with fewer copies" : null;
            case FLUSH_MESSAGES_INTERVAL_CONFIG, FLUSH_MS_CONFIG ->
                (after.containsKey(name) ? limit(after, name) : Long.MAX_VALUE) > limit(before, name)
                        ? "leaves records unflushed for longer"
                        : null;
            case "highwater.transaction.flush.enable" ->
                Boolean.FALSE.equals(value(after, name)) ? "lets a power loss tear transactions" : null;
            case "highwater.election.max.wait.ms" ->
                value(after, name) instanceof Number to
                                && value(before, name) instanceof Number from
                                && to.longValue() < from.longValue()
                        ? "lets a replica lead sooner that may lack acknowledged records"
                        : null;
            case "errors.deadletterqueue.group.enable" -> mayTurn(name, false) ? "takes no more dead letters" : null;
            case "errors.deadletterqueue.topic.name" ->
                !before.getOrDefault(name, "").isBlank()
                                && after.getOrDefault(name, "").isBlank()
                        ? "gives records up without a dead letter"
                        : null;
            default -> null;
        };
    }

    private @Nullable String byPolicy() {
        if (gains(CLEANUP_POLICY_COMPACT)) {
            return "deletes all but the last record of each key";
        }
        boolean isUnlimited = limit(after, RETENTION_MS_CONFIG) == Long.MAX_VALUE
                && limit(after, RETENTION_BYTES_CONFIG) == Long.MAX_VALUE;
        return gains(CLEANUP_POLICY_DELETE) && !isUnlimited ? "deletes the records beyond the retention" : null;
    }

    private boolean mayHave(String policy) {
        return !(value(after, CLEANUP_POLICY_CONFIG) instanceof Set<?> policies) || policies.contains(policy);
    }

    private boolean gains(String policy) {
        return mayHave(policy)
                && !(value(before, CLEANUP_POLICY_CONFIG) instanceof Set<?> policies && policies.contains(policy));
    }

    private boolean mayTurn(String name, boolean to) {
        return !Boolean.valueOf(to).equals(value(before, name))
                && !Boolean.valueOf(!to).equals(value(after, name));
    }

    private boolean shrinks(String name) {
        return limit(after, name) < limit(before, name);
    }

    private static int count(Map<String, String> values, String name) {
        return value(values, name) instanceof Integer count ? count : 1;
    }

    /** A negative value is no limit. */
    private static long limit(Map<String, String> values, String name) {
        long limit = value(values, name) instanceof Long number ? number : 0;
        return limit < 0 ? Long.MAX_VALUE : limit;
    }

    private static @Nullable Object value(Map<String, String> values, String name) {
        return SettingValues.parse(name, values.get(name));
    }
}
