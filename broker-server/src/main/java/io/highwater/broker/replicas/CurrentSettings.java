package io.highwater.broker.replicas;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.partition.LagLimits;
import io.highwater.broker.partition.RemoteLogs;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.TopicDefinition;
import io.highwater.storage.log.LogSettings;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/** The settings of logs and replicas, as the cluster and this broker have them now. Any thread. */
final class CurrentSettings {
    /** With more different settings of topics, {@link #parsed} begins anew. */
    private static final int MAX_PARSED = 1_000;

    private final LiveConfig config;
    private final Supplier<ClusterImage> image;

    /** By what topics set themselves. Parsing takes longer than opening a log, and logs can share the result. */
    private final Map<Map<String, String>, Parsed> parsed = new ConcurrentHashMap<>();

    private record Parsed(BrokerConfig defaults, LogSettings settings) {}

    /** @param image the newest */
    CurrentSettings(LiveConfig config, Supplier<ClusterImage> image) {
        this.config = config;
        this.image = image;
    }

    LiveConfig config() {
        return config;
    }

    /** @throws ConfigException if no log of this topic may be opened; says what to do */
    LogSettings of(String topic) {
        LogSettings settings;
        try {
            settings = parse(image.get().config(new ConfigResource(ConfigResource.Type.TOPIC, topic)));
        } catch (ConfigException e) {
            throw new ConfigException(e.getMessage() + ". Change it with kafka-configs.sh --alter --topic " + topic
                    + " --add-config NAME=VALUE");
        }
        if (settings.tiering().enabled() && !config.current().getBoolean("remote.log.storage.system.enable")) {
            // Nothing would copy its segments or read the remote ones.
            throw new ConfigException(RemoteLogs.storeIsMissingFor(topic));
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

    private LogSettings parse(Map<String, String> ofTopic) {
        BrokerConfig defaults = config.current();
        Parsed known = parsed.get(ofTopic);
        if (known == null || known.defaults != defaults) {
            LogSettings settings = LogSettings.of(TopicDefinition.SETTINGS, defaults.topicConfig(ofTopic));
            boolean flushesTransactions = defaults.getBoolean("highwater.transaction.flush.enable");
            known = new Parsed(defaults, flushesTransactions ? settings.flushingTransactions() : settings);
            if (parsed.size() >= MAX_PARSED) {
                parsed.clear();
            }
            parsed.put(ofTopic, known);
        }
        return known.settings;
    }
}
