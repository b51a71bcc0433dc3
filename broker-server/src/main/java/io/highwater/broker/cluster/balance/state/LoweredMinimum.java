package io.highwater.broker.cluster.balance.state;

import static org.apache.kafka.common.config.TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG;

import io.highwater.broker.config.DynamicSettings;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The balancer has lowered a topic's {@code min.insync.replicas} for its moves, or is about to.
 *
 * @param from the topic's own value before; null if it had none
 */
public record LoweredMinimum(@Nullable String from, int to) {
    static final String PREFIX = DynamicSettings.OF_BALANCER + "minimum.";

    /** The name of its setting. It does not apply to a later topic of the same name. */
    public static String name(Uuid topicId) {
        return PREFIX + topicId;
    }

    /** A topic's own settings once the balancer has restored the minimum that it has lowered, if any. */
    public static Map<String, String> restored(Map<String, String> own, @Nullable LoweredMinimum lowered) {
        Map<String, String> settings = new TreeMap<>(own);
        if (lowered != null && lowered.isIn(own)) {
            settings.compute(MIN_IN_SYNC_REPLICAS_CONFIG, (same, low) -> lowered.from());
        }
        return settings;
    }

    /** Whether a topic's own settings have the lower value. If not, someone has changed it, and that stands. */
    public boolean isIn(Map<String, String> own) {
        return Integer.toString(to).equals(own.get(MIN_IN_SYNC_REPLICAS_CONFIG));
    }
}
