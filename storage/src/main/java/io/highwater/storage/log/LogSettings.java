package io.highwater.storage.log;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.record.TimestampType;
import org.jspecify.annotations.Nullable;

/**
 * The settings of one topic. Immutable; a changed setting makes a new object.
 *
 * @param raw the settings that were given, by name, without defaults
 * @param segment size and age of a segment and its indexes
 * @param retention when old records are deleted
 * @param compaction when and how the log is compacted
 * @param messages limits and format of batches
 * @param flush when appends are forced to disk
 * @param replication settings that leader and controller use
 * @param tiering remote storage
 */
public record LogSettings(
        Map<String, String> raw,
        Segments segment,
        Retention retention,
        Compaction compaction,
        Messages messages,
        Flush flush,
        Replication replication,
        Tiering tiering) {
    private static final long AS_TOTAL = -2;

    /**
     * Size and age of a segment.
     *
     * @param bytes a segment that would grow above this is rolled ({@code internal.segment.bytes} if set, for tests)
     * @param ms a segment older than this is rolled
     * @param jitterMs a random time up to this is subtracted from {@code ms}, so that partitions do not all roll at
     *     once
     * @param indexBytes size of each index file
     * @param indexIntervalBytes bytes of log between two index entries
     * @param preallocate whether a new segment takes its whole size at once
     */
    public record Segments(
            int bytes, long ms, long jitterMs, int indexBytes, int indexIntervalBytes, boolean preallocate) {
        /** A random part of {@code jitterMs}, at most {@code ms}; drawn once for each segment. */
        public long drawJitterMs() {
            long bound = Math.min(jitterMs, ms);
            return bound <= 0 ? 0 : ThreadLocalRandom.current().nextLong(bound);
        }
    }

    /**
     * When old records are deleted.
     *
     * @param delete whether {@code cleanup.policy} contains delete; without it only segments before the log start
     *     offset are deleted
     * @param ms records older than this are deleted; -1 is unlimited
     * @param bytes size to which the log is reduced; -1 is unlimited
     * @param fileDeleteDelayMs how long a deleted file stays on disk under another name
     */
    public record Retention(boolean delete, long ms, long bytes, long fileDeleteDelayMs) {}

    /**
     * When and how the log is compacted.
     *
     * @param compact whether {@code cleanup.policy} contains compact; every record then needs a key
     * @param tombstoneMs how long a delete marker is kept
     * @param minLagMs younger records are not compacted
     * @param maxLagMs an uncompacted record older than this makes the log due for compaction
     * @param minDirtyRatio the log is compacted when at least this part of it, 0 to 1, is uncompacted
     */
    public record Compaction(boolean compact, long tombstoneMs, long minLagMs, long maxLagMs, double minDirtyRatio) {}

    /**
     * Limits and format of batches.
     *
     * @param maxBytes largest batch in bytes, both as sent and as stored
     * @param maxDecompressedBytes largest single record of a compressed batch, after decompression. Only for writes:
     *     a reader could not tell a stored record above a lowered limit from a corrupt one
     * @param compression codec in which batches are stored; null keeps the producer's
     * @param timestampType the producer's time or the broker's
     * @param timestampBeforeMaxMs how far in the past a record may be
     * @param timestampAfterMaxMs how far in the future a record may be
     * @param deadLetterGroups whether share groups may use this topic as a dead letter queue
     * @param move which clients may write
     */
    public record Messages(
            int maxBytes,
            int maxDecompressedBytes,
            @Nullable Compression compression,
            TimestampType timestampType,
            long timestampBeforeMaxMs,
            long timestampAfterMaxMs,
            boolean deadLetterGroups,
            MoveState move) {}

    /**
     * When records are flushed, in addition to the flushes at a roll and at a shutdown.
     *
     * @param messages after this many unflushed records
     * @param ms after this long
     * @param transactions whether each batch that a transaction depends on is synced; a setting of the broker
     */
    public record Flush(long messages, long ms, boolean transactions) {}

    /**
     * Settings that leader and controller use.
     *
     * @param minInSyncReplicas with fewer, acks=all is refused
     * @param uncleanLeaderElection whether a replica that may lack committed records can become leader
     * @param leaderThrottled {@code partition:broker} pairs whose leader side is slowed, or {@code *}
     * @param followerThrottled {@code partition:broker} pairs whose follower side is slowed, or {@code *}
     */
    public record Replication(
            int minInSyncReplicas,
            boolean uncleanLeaderElection,
            List<String> leaderThrottled,
            List<String> followerThrottled) {}

    /**
     * Remote storage.
     *
     * @param enabled whether old segments go to remote storage
     * @param localBytes size kept on this disk; -2 is {@code retention.bytes}
     * @param localMs age kept on this disk; -2 is {@code retention.ms}
     * @param copyDisabled whether copying is paused
     * @param deleteOnDisable whether remote data goes when remote storage is switched off
     * @param copyLagBytes copy when this much has gathered; -1 is the local limit
     * @param copyLagMs copy when this old; -1 is the local limit
     */
    public record Tiering(
            boolean enabled,
            long localBytes,
            long localMs,
            boolean copyDisabled,
            boolean deleteOnDisable,
            long copyLagBytes,
            long copyLagMs) {
        /** Whether segments are copied, so that the local limits apply. */
        public boolean copies() {
            return enabled && !copyDisabled;
        }
    }

    /**
     * Parses the settings of a topic. Missing ones get Kafka's default; unknown ones are only in {@link #raw}.
     *
     * @param definition Kafka's, which is in a server module that the log does not depend on
     * @throws org.apache.kafka.common.config.ConfigException naming the setting, its value and what is allowed
     */
    public static LogSettings of(ConfigDef definition, Map<String, String> topicConfig) {
        ParsedValues p = new ParsedValues(definition.parse(topicConfig));
        List<String> policies = p.list(TopicConfig.CLEANUP_POLICY_CONFIG).stream()
                .map(policy -> policy.toLowerCase(Locale.ROOT))
                .toList();
        return new LogSettings(
                Map.copyOf(topicConfig),
                segments(p),
                new Retention(
                        policies.contains(TopicConfig.CLEANUP_POLICY_DELETE),
                        p.number(TopicConfig.RETENTION_MS_CONFIG),
                        p.number(TopicConfig.RETENTION_BYTES_CONFIG),
                        p.number(TopicConfig.FILE_DELETE_DELAY_MS_CONFIG)),
                new Compaction(
                        policies.contains(TopicConfig.CLEANUP_POLICY_COMPACT),
                        p.number(TopicConfig.DELETE_RETENTION_MS_CONFIG),
                        p.number(TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG),
                        p.number(TopicConfig.MAX_COMPACTION_LAG_MS_CONFIG),
                        p.ratio(TopicConfig.MIN_CLEANABLE_DIRTY_RATIO_CONFIG)),
                messages(p, MoveState.of(topicConfig.get(MoveState.SETTING))),
                new Flush(
                        p.number(TopicConfig.FLUSH_MESSAGES_INTERVAL_CONFIG),
                        p.number(TopicConfig.FLUSH_MS_CONFIG),
                        false),
                new Replication(
                        p.integer(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG),
                        p.flag(TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG),
                        p.list("leader.replication.throttled.replicas"),
                        p.list("follower.replication.throttled.replicas")),
                tiering(p));
    }

    /** The same, with {@link Flush#transactions}. */
    public LogSettings flushingTransactions() {
        Flush with = new Flush(flush.messages, flush.ms, true);
        return new LogSettings(raw, segment, retention, compaction, messages, with, replication, tiering);
    }

    /**
     * Age at which a segment is rolled: a compacted topic may not keep a record uncleaned longer than its maximal lag.
     */
    public long rollMs() {
        return compaction.compact() && compaction.maxLagMs() > 0
                ? Math.min(compaction.maxLagMs(), segment.ms())
                : segment.ms();
    }

    /** The limits for the segments on this disk. */
    public Retention localRetention() {
        return !tiering.copies()
                ? retention
                : new Retention(
                        retention.delete() || !compaction.compact(), // also if the log as a whole is kept for ever
                        tiering.localMs() == AS_TOTAL ? retention.ms() : tiering.localMs(),
                        tiering.localBytes() == AS_TOTAL ? retention.bytes() : tiering.localBytes(),
                        retention.fileDeleteDelayMs());
    }

    private static Segments segments(ParsedValues p) {
        Integer forTests = p.optionalInteger("internal.segment.bytes");
        return new Segments(
                forTests != null ? forTests : p.integer(TopicConfig.SEGMENT_BYTES_CONFIG),
                p.number(TopicConfig.SEGMENT_MS_CONFIG),
                p.number(TopicConfig.SEGMENT_JITTER_MS_CONFIG),
                p.integer(TopicConfig.SEGMENT_INDEX_BYTES_CONFIG),
                p.integer(TopicConfig.INDEX_INTERVAL_BYTES_CONFIG),
                p.flag(TopicConfig.PREALLOCATE_CONFIG));
    }

    private static Messages messages(ParsedValues p, MoveState move) {
        return new Messages(
                p.integer(TopicConfig.MAX_MESSAGE_BYTES_CONFIG),
                p.integer(TopicConfig.MAX_DECOMPRESSED_MESSAGE_BYTES_CONFIG),
                compression(p),
                TimestampType.forName(p.text(TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG)),
                p.number(TopicConfig.MESSAGE_TIMESTAMP_BEFORE_MAX_MS_CONFIG),
                p.number(TopicConfig.MESSAGE_TIMESTAMP_AFTER_MAX_MS_CONFIG),
                p.flag(TopicConfig.ERRORS_DEADLETTERQUEUE_GROUP_ENABLE_CONFIG),
                move);
    }

    private static @Nullable Compression compression(ParsedValues p) {
        return switch (p.text(TopicConfig.COMPRESSION_TYPE_CONFIG)) {
            case "producer" -> null;
            case "uncompressed" -> Compression.NONE;
            case "gzip" ->
                Compression.gzip()
                        .level(p.integer(TopicConfig.COMPRESSION_GZIP_LEVEL_CONFIG))
                        .build();
            case "snappy" -> Compression.snappy().build();
            case "lz4" ->
                Compression.lz4()
                        .level(p.integer(TopicConfig.COMPRESSION_LZ4_LEVEL_CONFIG))
                        .build();
            case "zstd" ->
                Compression.zstd()
                        .level(p.integer(TopicConfig.COMPRESSION_ZSTD_LEVEL_CONFIG))
                        .build();
            default -> throw new IllegalStateException("unknown compression.type");
        };
    }

    private static Tiering tiering(ParsedValues p) {
        return new Tiering(
                p.flag(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG),
                p.number(TopicConfig.LOCAL_LOG_RETENTION_BYTES_CONFIG),
                p.number(TopicConfig.LOCAL_LOG_RETENTION_MS_CONFIG),
                p.flag(TopicConfig.REMOTE_LOG_COPY_DISABLE_CONFIG),
                p.flag(TopicConfig.REMOTE_LOG_DELETE_ON_DISABLE_CONFIG),
                p.number(TopicConfig.REMOTE_COPY_LAG_BYTES_CONFIG),
                p.number(TopicConfig.REMOTE_COPY_LAG_MS_CONFIG));
    }

    /** Typed access to the parsed values; every name must be in the definition. */
    private record ParsedValues(Map<String, Object> values) {
        int integer(String name) {
            return (Integer) get(name);
        }

        @Nullable
        Integer optionalInteger(String name) {
            return (Integer) values.get(name);
        }

        long number(String name) {
            return (Long) get(name);
        }

        double ratio(String name) {
            return (Double) get(name);
        }

        boolean flag(String name) {
            return (Boolean) get(name);
        }

        String text(String name) {
            return (String) get(name);
        }

        List<String> list(String name) {
            return ((List<?>) get(name)).stream().map(String.class::cast).toList();
        }

        private Object get(String name) {
            Object value = values.get(name);
            if (value == null) {
                throw new IllegalStateException("no value for topic setting " + name);
            }
            return value;
        }
    }
}
