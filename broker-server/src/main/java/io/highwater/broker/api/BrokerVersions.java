package io.highwater.broker.api;

import java.util.Map;

/**
 * The part of an ApiVersions response that is not about APIs: this node, its cluster, and feature levels.
 *
 * @param clusterId the cluster this node belongs to
 * @param nodeId this node
 * @param supported the levels that this node supports, by name
 * @param finalized the level of the cluster, by name; without those at level 0
 * @param finalizedEpoch the last metadata offset that all parts of this node have applied, which other brokers
 *     wait for; -1 before the first metadata is known
 */
public record BrokerVersions(
        String clusterId,
        int nodeId,
        Map<String, FeatureRange> supported,
        Map<String, Short> finalized,
        long finalizedEpoch) {

    /**
     * The levels of one feature.
     *
     * @param min inclusive
     * @param max inclusive
     */
    public record FeatureRange(short min, short max) {}

    /** Copies the maps. */
    public BrokerVersions {
        supported = Map.copyOf(supported);
        finalized = Map.copyOf(finalized);
    }
}
