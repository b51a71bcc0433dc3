package io.highwater.broker.replicas;

import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.partition.LagLimits;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.TopicDefinition;
import io.highwater.storage.log.LogSettings;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/**
 * The settings of logs and replicas, as the cluster and this broker have them now. Any thread.
 *
 * @param config of this broker
 * @param image the newest
 */
record CurrentSettings(LiveConfig config, Supplier<ClusterImage> image) {
    /** @throws ConfigException if no log of this topic may be opened; says what to do */
    LogSettings of(String topic) {
        LogSettings settings;
        try {
            settings = LogSettings.of(
                    TopicDefinition.SETTINGS,
                    config.current()
                            .topicConfig(image.get().config(new ConfigResource(ConfigResource.Type.TOPIC, topic))));
        } catch (ConfigException e) {
            throw new ConfigException(e.getMessage() + ". Change it with kafka-configs.sh --alter --topic " + topic
                    + " --add-config NAME=VALUE");
        }
        if (settings.tiering().enabled()) {
            // Opening it would raise its start and cut its leader epochs, and Kafka would then delete the remote
            // segments.
            throw new ConfigException("topic " + topic
                    + " has remote.storage.enable=true, and Highwater has no tiered storage. Its files are left as they are;"
                    + " keep its replicas on Kafka brokers");
        }
        return settings;
    }

    /** Null if {@link #of} refuses them. */
    @Nullable
    LogSettings ifUsable(String topic) {
        try {
            return of(topic);
        } catch (ConfigException refused) {
            return null;
        }
    }

    boolean allowsUncleanElection(String topic) {
        LogSettings settings = ifUsable(topic);
        return settings != null && settings.replication().uncleanLeaderElection();
    }

    long fileDeleteDelayMs(String topic) {
        LogSettings settings = ifUsable(topic);
        return settings == null
                ? config.current().getLong("log.segment.delete.delay.ms")
                : settings.retention().fileDeleteDelayMs();
    }

    LagLimits lagLimits() {
        return new LagLimits(
                config.current().getLong("replica.lag.time.max.ms"),
                config.current().getLong("highwater.isr.disconnect.grace.ms"));
    }

    long producerExpirationMs() {
        return config.current().getInt("producer.id.expiration.ms");
    }
}
