package io.highwater.cli.records;

import io.highwater.scheduling.Clock;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/**
 * What a topic does to a record with a timestamp of its own.
 *
 * @param retentionMs negative if age deletes nothing
 * @param maxAgeMs of a timestamp that the topic accepts
 * @param maxLeadMs how far such a timestamp may be in the future
 * @param isAssumed whether these are Kafka's defaults, because this user cannot read the topic's settings
 */
public record TimestampRule(boolean isReplaced, long retentionMs, long maxAgeMs, long maxLeadMs, boolean isAssumed) {
    static TimestampRule of(ChosenTopic topic) {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
        try (Admin admin = topic.cluster().impatientAdmin()) {
            Config found =
                    ChosenTopic.orNull(admin.describeConfigs(List.of(resource)).all(), resource);
            return found == null
                    ? new TimestampRule(
                            false,
                            Duration.ofDays(7).toMillis(),
                            Long.MAX_VALUE,
                            Duration.ofHours(1).toMillis(),
                            true)
                    : of(found);
        }
    }

    /** From all settings of a topic. */
    public static TimestampRule of(Config found) {
        return new TimestampRule(
                found.get("message.timestamp.type").value().equals("LogAppendTime"),
                found.get("cleanup.policy").value().contains("delete")
                        ? Long.parseLong(found.get("retention.ms").value())
                        : -1,
                limit(found, "message.timestamp.before.max.ms"),
                limit(found, "message.timestamp.after.max.ms"),
                false);
    }

    /** Kafka before 3.6 does not have these settings. */
    private static long limit(Config config, String name) {
        return config.get(name) == null
                ? Long.MAX_VALUE
                : Long.parseLong(config.get(name).value());
    }

    /** Whether the broker will refuse it, if its clock agrees with this one. */
    public boolean refuses(long timestamp) {
        long ageMs = Clock.SYSTEM.wallMs() - timestamp;
        return !isReplaced && (ageMs > maxAgeMs || -ageMs > maxLeadMs);
    }

    /** Whether it is older than the retention. */
    public boolean expires(long timestamp) {
        return retentionMs >= 0 && timestamp < Clock.SYSTEM.wallMs() - retentionMs;
    }

    /** What to say of it, or null. Fails if the record would be lost only because its unit is wrong. */
    @Nullable
    String doubt(long timestamp, boolean isCopy) throws IOException {
        if (isReplaced) {
            return "the topic replaces its timestamp, because its message.timestamp.type is LogAppendTime";
        }
        // Seconds have 10 digits from 2001 to 2286, and milliseconds have no more than 14 until the year 5138.
        boolean isSeconds = timestamp >= 1_000_000_000L && timestamp < 10_000_000_000L;
        if (!isCopy && (isSeconds || timestamp >= 100_000_000_000_000L)) {
            String unit = "its timestamp counts milliseconds, and so means " + Instant.ofEpochMilli(timestamp)
                    + (isSeconds ? "; append 000 to seconds" : "; cut it to 13 digits");
            if (expires(timestamp)) {
                throw new IOException(unit + ", or " + retentionInWords() + " would delete the record");
            }
            return unit;
        }
        return null;
    }

    String retentionInWords() {
        return (isAssumed ? "the default retention of " : "the retention of ") + Phrases.duration(retentionMs);
    }
}
