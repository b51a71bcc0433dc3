package io.highwater.broker.backup.store;

import static org.apache.kafka.common.config.TopicConfig.CLEANUP_POLICY_COMPACT;
import static org.apache.kafka.common.config.TopicConfig.MAX_COMPACTION_LAG_MS_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.RETENTION_BYTES_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.RETENTION_MS_CONFIG;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a topic says of its unfinished restore into a running cluster. It is in the topic's own settings, because a
 * restore has no right on the cluster, and so it ends with its topic. A topic can only have settings that Kafka knows,
 * so it is a list of throttled replicas, of partitions that cannot exist.
 *
 * @param isWritten whether all records are there, and the restore has tried to move the groups
 * @param suspended the topic's own retention, lags of compaction and tiering. Absent ones were its brokers'
 * @param fileSettings those of the original's brokers that kept its records
 */
public record TopicRestoreMark(
        BackupId backup, boolean isWritten, Map<String, String> suspended, ProtectiveSettings fileSettings) {
    /** The setting that holds it. */
    public static final String SETTING = "follower.replication.throttled.replicas";

    /** The "partition" is 21000000, the field, and which 31 bits of its value the "broker" has, the lowest first. */
    private static final Pattern ENTRY = Pattern.compile("21000000(\\d)([012]):(\\d{1,10})");

    private static final int PART_BITS = 31;

    /** No backup's id has more seconds since 1970. */
    private static final int MAX_TIME_BITS = 37;

    /** The fields. They are stored, so none may change. */
    private static final int WRITTEN = 0;

    private static final int BACKUP_TIME = 1;
    private static final int BACKUP_TAG = 2;
    private static final int RETENTION_MS = 3;
    private static final int RETENTION_BYTES = 4;
    private static final int TIERED = 5;
    private static final int BROKERS_RETENTION_MS = 6;
    private static final int BROKERS_DELETED_NOTHING = 7;
    private static final int MIN_COMPACTION_LAG = 8;
    private static final int MAX_COMPACTION_LAG = 9;

    /** From the settings of a topic itself; null if they have no whole mark. */
    public static @Nullable TopicRestoreMark in(Map<String, String> own) {
        Map<Integer, Long> fields = new HashMap<>();
        for (Matcher entry : entriesIn(own).map(ENTRY::matcher).toList()) {
            if (entry.matches()) {
                long part = Long.parseLong(entry.group(3)) << (PART_BITS * Integer.parseInt(entry.group(2)));
                fields.merge(Integer.parseInt(entry.group(1)), part, (low, high) -> low | high);
            }
        }
        Long written = fields.get(WRITTEN);
        Long time = fields.get(BACKUP_TIME);
        Long tag = fields.get(BACKUP_TAG);
        if (written == null || time == null || tag == null || (time >>> MAX_TIME_BITS) != 0) {
            return null;
        }
        Map<String, String> suspended = new TreeMap<>();
        Map<String, String> ofBrokers = new TreeMap<>();
        fields.forEach((field, value) -> {
            switch (field) {
                case RETENTION_MS -> suspended.put(RETENTION_MS_CONFIG, value.toString());
                case RETENTION_BYTES -> suspended.put(RETENTION_BYTES_CONFIG, value.toString());
                case MIN_COMPACTION_LAG -> suspended.put(MIN_COMPACTION_LAG_MS_CONFIG, value.toString());
                case MAX_COMPACTION_LAG -> suspended.put(MAX_COMPACTION_LAG_MS_CONFIG, value.toString());
                case TIERED -> suspended.put(REMOTE_LOG_STORAGE_ENABLE_CONFIG, "true");
                case BROKERS_RETENTION_MS -> ofBrokers.put(ProtectiveSettings.RETENTION, value.toString());
                case BROKERS_DELETED_NOTHING -> ofBrokers.put(ProtectiveSettings.POLICY, CLEANUP_POLICY_COMPACT);
                default -> {}
            }
        });
        BackupId backup = new BackupId(time, String.format(Locale.ROOT, "%08x", tag));
        return new TopicRestoreMark(backup, written == 1, suspended, new ProtectiveSettings(ofBrokers));
    }

    /** The real throttles that a tool has added to the {@link #SETTING}. */
    public static String othersIn(Map<String, String> own) {
        return entriesIn(own).filter(entry -> !ENTRY.matcher(entry).matches()).collect(Collectors.joining(","));
    }

    /** The value of the {@link #SETTING}. */
    public String asSetting() {
        List<String> entries = new ArrayList<>();
        add(entries, WRITTEN, isWritten ? "1" : "0");
        add(entries, BACKUP_TIME, Long.toString(backup.epochSecond()));
        add(entries, BACKUP_TAG, Long.toString(Long.parseLong(backup.tag(), 16)));
        add(entries, RETENTION_MS, suspended.get(RETENTION_MS_CONFIG));
        add(entries, RETENTION_BYTES, suspended.get(RETENTION_BYTES_CONFIG));
        add(entries, TIERED, suspended.containsKey(REMOTE_LOG_STORAGE_ENABLE_CONFIG) ? "1" : null);
        add(entries, BROKERS_RETENTION_MS, fileSettings.values().get(ProtectiveSettings.RETENTION));
        add(
                entries,
                BROKERS_DELETED_NOTHING,
                fileSettings.values().containsKey(ProtectiveSettings.POLICY) ? "1" : null);
        add(entries, MIN_COMPACTION_LAG, suspended.get(MIN_COMPACTION_LAG_MS_CONFIG));
        add(entries, MAX_COMPACTION_LAG, suspended.get(MAX_COMPACTION_LAG_MS_CONFIG));
        return String.join(",", entries);
    }

    /** The settings that are still as the restore has left them, and so get their own values back. */
    public List<String> pending(Map<String, String> own) {
        List<String> names = new ArrayList<>(Suspension.OF_RETENTION);
        names.addAll(Suspension.OF_COMPACTION);
        names.removeIf(name -> !Suspension.isPending(name, own, suspended));
        if (suspended.containsKey(REMOTE_LOG_STORAGE_ENABLE_CONFIG)
                && !own.containsKey(REMOTE_LOG_STORAGE_ENABLE_CONFIG)) {
            names.add(REMOTE_LOG_STORAGE_ENABLE_CONFIG);
        }
        return names;
    }

    private static void add(List<String> entries, int field, @Nullable String number) {
        if (number == null) {
            return;
        }
        long rest = Long.parseLong(number.strip());
        for (int part = 0; part == 0 || rest != 0; part++, rest >>>= PART_BITS) {
            entries.add("21000000" + field + part + ":" + (rest & Integer.MAX_VALUE));
        }
    }

    private static Stream<String> entriesIn(Map<String, String> own) {
        String list = own.get(SETTING);
        return list == null ? Stream.empty() : Stream.of(list.split(",", -1)).map(String::strip);
    }
}
