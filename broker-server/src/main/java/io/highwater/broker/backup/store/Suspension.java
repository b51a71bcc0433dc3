package io.highwater.broker.backup.store;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.TopicConfig;

/** The settings by which a restored topic removes no record until its restore is finished. Kafka obeys them too. */
public final class Suspension {
    /** No limit of retention. */
    public static final String UNLIMITED = "-1";

    /** They are {@link #UNLIMITED}. */
    public static final List<String> OF_RETENTION =
            List.of(TopicConfig.RETENTION_MS_CONFIG, TopicConfig.RETENTION_BYTES_CONFIG);

    /**
     * The minimum stops compaction, and must not exceed the maximum. A longer {@code delete.retention.ms} would not do:
     * a batch that was compacted once has the time at which its tombstones go in its header.
     */
    public static final List<String> OF_COMPACTION =
            List.of(TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG, TopicConfig.MAX_COMPACTION_LAG_MS_CONFIG);

    /** Not the default of the maximum, which a user may have set. */
    private static final String ENDLESS_LAG = Long.toString(Long.MAX_VALUE - 1);

    private Suspension() {}

    /** The value of one of these settings until the restore is finished. */
    public static String valueOf(String name) {
        return OF_COMPACTION.contains(name) ? ENDLESS_LAG : UNLIMITED;
    }

    /** Whether a setting is still as a restore has left it, and had another value before. */
    public static boolean isPending(String name, Map<String, String> now, Map<String, String> original) {
        return valueOf(name).equals(now.get(name)) && !valueOf(name).equals(original.get(name));
    }
}
