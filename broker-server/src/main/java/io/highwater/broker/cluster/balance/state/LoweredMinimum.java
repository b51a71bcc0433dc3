package io.highwater.broker.cluster.balance.state;

import static org.apache.kafka.common.config.TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG;

import io.highwater.broker.config.DynamicSettings;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The balancer of release 0.10 has lowered a topic's {@code min.insync.replicas} for its moves, or was about to.
 *
 * @param from the topic's own value before; null if it had none
 */
public record LoweredMinimum(@Nullable String from, int to) {
    static final String PREFIX = DynamicSettings.OF_BALANCER + "minimum.";

    /** The name of its setting. It does not apply to a later topic of the same name. */
    public static String name(Uuid topicId) {
        return PREFIX + topicId;
    }

    /** Whether a topic's own settings have the lower value. If not, someone has changed it, and that stands. */
    public boolean isIn(Map<String, String> own) {
        return Integer.toString(to).equals(own.get(MIN_IN_SYNC_REPLICAS_CONFIG));
    }
}
