package io.highwater.cli.transfer;

import io.highwater.cli.records.TimestampRule;
import java.util.List;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.record.internal.CompressionType;

/**
 * What a topic does with the batches that it gets.
 *
 * @param compression the value of {@code compression.type}
 */
public record TargetRules(int maxBatchBytes, String compression, boolean isCompacted, TimestampRule timestamps) {
    /** The settings of a topic that keeps all that it gets, for a login that may not read the real ones. */
    public static final Config ASSUMED = new Config(List.of(
            new ConfigEntry(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_DELETE),
            new ConfigEntry(TopicConfig.RETENTION_MS_CONFIG, "-1"),
            new ConfigEntry(TopicConfig.RETENTION_BYTES_CONFIG, "-1"),
            new ConfigEntry(TopicConfig.MAX_MESSAGE_BYTES_CONFIG, "1048588"),
            new ConfigEntry(TopicConfig.COMPRESSION_TYPE_CONFIG, "producer"),
            new ConfigEntry(TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG, "CreateTime")));

    /** Consumers fetch so much of a partition at once. */
    private static final int FULL_BATCH_BYTES = 1 << 20;

    public static TargetRules of(Config settings) {
        return new TargetRules(
                Integer.parseInt(
                        settings.get(TopicConfig.MAX_MESSAGE_BYTES_CONFIG).value()),
                settings.get(TopicConfig.COMPRESSION_TYPE_CONFIG).value(),
                settings.get(TopicConfig.CLEANUP_POLICY_CONFIG).value().contains(TopicConfig.CLEANUP_POLICY_COMPACT),
                TimestampRule.of(settings));
    }

    /** Of a topic that takes each batch up to this size as it is. */
    public static TargetRules taking(int maxBatchBytes) {
        return new TargetRules(maxBatchBytes, "producer", false, of(ASSUMED).timestamps());
    }

    /** So many bytes of records fit into a batch with any codec. */
    int fittingBytes() {
        return Math.min(FULL_BATCH_BYTES, BatchSizes.fitting(maxBatchBytes));
    }

    /** If so, nobody knows how large the batch will be. */
    boolean recompresses(CompressionType codec) {
        return !compression.equals("producer")
                && !compression.equals(codec == CompressionType.NONE ? "uncompressed" : codec.name);
    }
}
