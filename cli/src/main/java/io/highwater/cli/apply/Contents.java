package io.highwater.cli.apply;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/**
 * What a cluster has, as far as this user may see it. A part that is null cannot be read.
 *
 * @param topics those that were asked for, and exist
 * @param hasTopics whether it has any that is not internal
 * @param denied the topics and groups that were asked for, with the operation that this user lacks
 * @param users those with a password, and the most iterations that one of theirs has
 */
public record Contents(
        SortedMap<String, Topic> topics,
        boolean hasTopics,
        Map<ConfigResource, String> denied,
        @Nullable Brokers brokers,
        SortedMap<String, SortedMap<String, String>> groups,
        boolean hasAuthorizer,
        @Nullable Set<AclBinding> acls,
        @Nullable Map<ClientQuotaEntity, Map<String, Double>> quotas,
        @Nullable Map<String, Integer> users) {
    /** Has the dynamic settings of all brokers. */
    public static final ConfigResource ALL_BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");

    /**
     * One topic.
     *
     * @param minFactor the fewest replicas that a partition has once all requested moves have ended
     * @param maxFactor the most
     * @param fewestReplicas the fewest that a partition has now, without those that are being added
     * @param isChangingFactor whether the balancer has a request for it
     * @param settings its own, without what the {@link SystemSettings system owns}; null while a restore writes it
     * @param inForce the value of each setting now
     */
    public record Topic(
            Uuid id,
            int partitions,
            int minFactor,
            int maxFactor,
            int fewestReplicas,
            boolean isChangingFactor,
            @Nullable SortedMap<String, String> settings,
            Map<String, String> inForce) {}

    /**
     * The settings of the brokers.
     *
     * @param inForce the settings of one broker, without those that it hides
     * @param hidden the names of those
     * @param dynamic the settings of {@link #ALL_BROKERS}
     * @param ofEach the settings in force on each broker, if they were asked for
     */
    public record Brokers(
            Map<String, String> inForce,
            Set<String> hidden,
            Map<String, String> dynamic,
            List<Map<String, String>> ofEach) {
        private static final String ALLOW_EVERYONE = "allow.everyone.if.no.acl.found";

        /** Whether a resource without an ACL is known to be open. */
        boolean allowEveryone() {
            return Boolean.parseBoolean(inForce.getOrDefault(ALLOW_EVERYONE, "").strip());
        }

        /** Kafka hides the value if it is set. */
        boolean mayAllowEveryone() {
            return allowEveryone() || hidden.contains(ALLOW_EVERYONE);
        }

        boolean areHighwater() {
            return inForce.keySet().stream().anyMatch(name -> name.startsWith("highwater."));
        }
    }

    public static Map<ClientQuotaEntity, Map<String, Double>> quotasIn(DescribeClientQuotasResponseData response) {
        Map<ClientQuotaEntity, Map<String, Double>> quotas = new HashMap<>();
        for (var entry : response.entries()) {
            Map<String, @Nullable String> names = new HashMap<>();
            Map<String, Double> values = new HashMap<>();
            entry.entity().forEach(part -> names.put(part.entityType(), part.entityName()));
            entry.values().forEach(value -> values.put(value.key(), value.value()));
            quotas.put(new ClientQuotaEntity(names), values);
        }
        return quotas;
    }

    public static Map<String, Integer> usersIn(DescribeUserScramCredentialsResponseData response) {
        Map<String, Integer> users = new TreeMap<>();
        response.results()
                .forEach(user ->
                        user.credentialInfos().forEach(each -> users.merge(user.user(), each.iterations(), Math::max)));
        return users;
    }
}
