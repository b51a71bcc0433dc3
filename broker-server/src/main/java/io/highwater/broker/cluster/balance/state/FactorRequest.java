package io.highwater.broker.cluster.balance.state;

import io.highwater.broker.config.DynamicSettings;
import org.apache.kafka.common.Uuid;

/**
 * A request to give each partition of a topic so many replicas. All of it is in the name of its setting. So it does not
 * apply to a later topic of the same name, and the balancer cannot delete a newer request in place of a fulfilled one.
 */
public record FactorRequest(Uuid topicId, int factor) {
    static final String PREFIX = DynamicSettings.OF_BALANCER + "factor.";

    public FactorRequest {
        if (factor < 1 || factor > Short.MAX_VALUE) {
            throw new IllegalArgumentException(factor + " is no replication factor");
        }
    }

    /** Throws an {@link IllegalArgumentException} if the name is not in the format. */
    static FactorRequest parse(String name) {
        int dot = name.lastIndexOf('.');
        return new FactorRequest(
                Uuid.fromString(name.substring(Math.min(dot, PREFIX.length()), dot)),
                Integer.parseInt(name.substring(dot + 1)));
    }

    /** The name of its setting. */
    public String name() {
        return PREFIX + topicId + "." + factor;
    }
}
