package io.highwater.broker.replicas.tier;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.limits.memory.HeapBound;
import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.controlplane.TieredIndex;
import io.highwater.coordination.runtime.StateTopicSettings;
import io.highwater.tiering.TieringSettings;
import io.highwater.tiering.metadata.MetadataTopic;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the settings of tiered storage. */
final class TierSettings {
    /** The settings of the metadata topic begin with the prefix of the metadata manager, and then with this. */
    static final String TOPIC = "remote.log.metadata.topic.";

    private static final Logger LOG = LoggerFactory.getLogger(TierSettings.class);
    private static final String CACHE = "highwater.tiered.cache.bytes";
    private static final int DEFAULT_PARTITIONS = 50;
    private static final int DEFAULT_MIN_IN_SYNC = 2;

    private TierSettings() {}

    static TieringSettings of(BrokerConfig config, long defaultCacheBytes) {
        long cacheBytes = config.getLong(CACHE);
        if (cacheBytes > HeapBound.TIERED_CACHE_SETTING.bytes()) {
            throw new ConfigException(
                    CACHE,
                    cacheBytes,
                    "it may take at most half of the heap, which has " + MemoryBudget.maxHeapBytes() + " bytes");
        }
        return new TieringSettings(
                config.nodeId(),
                config.getLong("remote.log.manager.task.interval.ms"),
                config.getInt("remote.log.manager.copier.thread.pool.size"),
                config.getInt("remote.log.manager.expiration.thread.pool.size"),
                config.getInt("remote.log.manager.follower.thread.pool.size"),
                config.getInt("remote.log.reader.threads"),
                config.getInt("remote.log.reader.max.pending.tasks"),
                cacheBytes >= 0 ? cacheBytes : defaultCacheBytes,
                HeapBound.TIERED_BATCH.bytes(),
                config.getLong("remote.log.manager.copy.max.bytes.per.second"),
                config.getLong("remote.log.manager.fetch.max.bytes.per.second"),
                config.getInt("remote.log.metadata.custom.metadata.max.bytes"));
    }

    /** Kafka's defaults, but as many replicas as the offsets have, so that a single broker needs no further setting. */
    static StateTopicSettings metadataTopic(BrokerConfig config) {
        int replicas = (int) number(
                config, "replication.factor", config.getInt("offsets.topic.replication.factor"), 1, Short.MAX_VALUE);
        long minInSync = number(config, "min.isr", Math.min(DEFAULT_MIN_IN_SYNC, replicas), 1, Short.MAX_VALUE);
        Map<String, String> settings = new HashMap<>(TieredIndex.SAFE_SETTINGS);
        settings.put("remote.storage.enable", "false");
        settings.put("min.insync.replicas", Long.toString(minInSync));
        if (number(config, "retention.ms", -1, -1, Long.MAX_VALUE) >= 0) {
            LOG.warn(
                    "{}retention.ms is ignored: brokers delete those records of {} that no segment needs",
                    TOPIC,
                    MetadataTopic.NAME);
        }
        return new StateTopicSettings(
                MetadataTopic.NAME,
                (int) number(config, "num.partitions", DEFAULT_PARTITIONS, 1, Integer.MAX_VALUE),
                (short) replicas,
                Map.copyOf(settings));
    }

    private static long number(BrokerConfig config, String suffix, long byDefault, long min, long max) {
        String name = config.getString("remote.log.metadata.manager.impl.prefix") + TOPIC + suffix;
        String text = config.raw().get(name);
        if (text == null) {
            return byDefault;
        }
        Long value = (Long) ConfigDef.parseType(name, text, ConfigDef.Type.LONG);
        ConfigDef.Range.between(min, max).ensureValid(name, value);
        return value;
    }
}
