package io.highwater.coordination.group;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.api.assignor.ConsumerGroupPartitionAssignor;
import org.apache.kafka.coordinator.group.api.streams.assignor.TaskAssignor;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.jspecify.annotations.Nullable;

/**
 * The broker's settings for Kafka's group coordinator. It reads most of them once, at its start. Those that can change
 * while the broker runs are read each time, and set with {@link #replace}. Any thread.
 */
final class GroupSettings {
    private static final ConfigDef DEFINITION =
            Utils.mergeConfigs(List.of(GroupCoordinatorConfig.CONFIG_DEF, ShareGroupConfig.CONFIG_DEF));

    private static final Map<String, Object> KAFKA_DEFAULTS = DEFINITION.defaultValues();

    /** These replace Kafka's on a small heap, so that a thread needs one write buffer at a time. */
    private static final Map<String, Integer> WITHOUT_BUFFERS =
            Map.of("group.coordinator.cached.buffer.max.bytes", 0, "group.coordinator.append.linger.ms", 0);

    private final Map<String, String> atStart;
    private final LiveConfig config;
    private final GroupCoordinatorConfig coordinator;
    private final ShareGroupConfig shareGroups;

    GroupSettings(Map<String, String> settings, boolean keepsBuffers, BoundedAssignors assignors) {
        this.atStart = new HashMap<>(settings);
        this.config = new LiveConfig(settings, keepsBuffers);
        try {
            this.coordinator = new GroupCoordinatorConfig(config) {
                @Override
                public List<ConsumerGroupPartitionAssignor> consumerGroupAssignors() {
                    return super.consumerGroupAssignors().stream()
                            .map(assignors::bound)
                            .toList();
                }

                @Override
                public List<TaskAssignor> streamsGroupAssignors() {
                    return super.streamsGroupAssignors().stream()
                            .map(assignors::bound)
                            .toList();
                }
            };
            this.shareGroups = new ShareGroupConfig(config);
        } catch (IllegalArgumentException contradiction) {
            throw new ConfigException(String.valueOf(contradiction.getMessage()));
        }
    }

    GroupCoordinatorConfig coordinator() {
        return coordinator;
    }

    ShareGroupConfig shareGroups() {
        return shareGroups;
    }

    /** Missing settings get their value of the start: the coordinator reads some fixed ones long after it. */
    void replace(Map<String, String> changed) {
        Map<String, String> settings = new HashMap<>(atStart);
        settings.putAll(changed);
        config.replace(settings);
    }

    /** One parsed state. */
    private static class Parsed extends AbstractConfig {
        final boolean keepsBuffers;

        Parsed(Map<String, String> settings, boolean keepsBuffers) {
            super(DEFINITION, settings, false);
            this.keepsBuffers = keepsBuffers;
        }

        Object value(String key) {
            Object value = super.get(key);
            Integer smaller = keepsBuffers ? null : WITHOUT_BUFFERS.get(key);
            return smaller != null && value.equals(KAFKA_DEFAULTS.get(key)) ? smaller : value;
        }
    }

    /** Answers from the newest state. */
    private static final class LiveConfig extends Parsed {
        private volatile @Nullable Parsed newest;

        LiveConfig(Map<String, String> settings, boolean keepsBuffers) {
            super(settings, keepsBuffers);
        }

        void replace(Map<String, String> settings) {
            newest = new Parsed(settings, keepsBuffers);
        }

        @Override
        protected Object get(String key) {
            Parsed now = newest;
            return now == null ? value(key) : now.value(key);
        }
    }
}
