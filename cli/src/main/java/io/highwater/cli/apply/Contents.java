package io.highwater.cli.apply;

import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/**
 * What a cluster has, as far as this user may see it.
 *
 * @param topics those that were asked for, and exist
 * @param deniedTopics those that were asked for, with the operation that this user lacks
 * @param defaults the values of topics that have none of their own; empty if this user may not read them
 * @param acls null if this user may not read them
 * @param quotas the same
 */
record Contents(
        SortedMap<String, Topic> topics,
        SortedMap<String, String> deniedTopics,
        Map<String, String> defaults,
        boolean hasAuthorizer,
        @Nullable Set<AclBinding> acls,
        @Nullable Map<ClientQuotaEntity, Map<String, Double>> quotas) {

    /**
     * @param minFactor the fewest replicas that a partition has once all requested moves have ended
     * @param maxFactor the most
     * @param fewestReplicas the fewest that a partition has now, without those that are being added
     * @param isChangingFactor whether the balancer has a request for it
     * @param settings its own, without what the {@link SystemSettings system owns}; null while a restore writes it
     * @param inForce the value of each setting now
     */
    record Topic(
            Uuid id,
            int partitions,
            int minFactor,
            int maxFactor,
            int fewestReplicas,
            boolean isChangingFactor,
            @Nullable SortedMap<String, String> settings,
            Map<String, String> inForce) {}
}
