package io.highwater.itests.lifecycle;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** The model of one topic with its logs. For one thread. */
final class ExpectedTopic {
    private static final String NEVER = "-1";

    private final String name;
    private final List<ExpectedLog> logs = new ArrayList<>();
    private final Map<String, String> settings = new HashMap<>();

    ExpectedTopic(String name, int partitions, Map<String, String> settings) {
        this.name = name;
        this.settings.putAll(settings);
        addPartitions(partitions);
    }

    String name() {
        return name;
    }

    List<ExpectedLog> logs() {
        return logs;
    }

    void addPartitions(int count) {
        for (int i = 0; i < count; i++) {
            logs.add(new ExpectedLog(new TopicPartition(name, logs.size())));
        }
    }

    void configure(Map<String, String> changed) {
        settings.putAll(changed);
    }

    /** Whether retention and DeleteRecords apply. */
    boolean deletes() {
        return policy().contains("delete");
    }

    boolean isTiered() {
        return Boolean.parseBoolean(settings.get(TieredTopics.TOPIC_SWITCH));
    }

    private String policy() {
        return settings.getOrDefault("cleanup.policy", "delete");
    }

    /** Retention and compaction may have run. Called after each change, before the next one. */
    void onTimePassed() {
        long ms = Long.parseLong(settings.getOrDefault("retention.ms", NEVER));
        long bytes = Long.parseLong(settings.getOrDefault("retention.bytes", NEVER));
        for (ExpectedLog log : logs) {
            if (policy().contains("compact")) {
                // The default of delete.retention.ms is longer than any history.
                log.onCompaction(settings.containsKey("delete.retention.ms"));
            }
            if (deletes() && bytes >= 0) {
                log.onSizeRetention(bytes);
            }
            // Last, because the records that remain after the others may be expired.
            if (deletes() && ms >= 0) {
                log.onTimeRetention(System.currentTimeMillis() - ms);
            }
        }
    }
}
