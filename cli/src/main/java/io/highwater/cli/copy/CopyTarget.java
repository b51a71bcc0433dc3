package io.highwater.cli.copy;

import static org.apache.kafka.common.config.TopicConfig.CLEANUP_POLICY_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.CLEANUP_POLICY_DELETE;
import static org.apache.kafka.common.config.TopicConfig.DELETE_RETENTION_MS_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.MAX_MESSAGE_BYTES_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.MESSAGE_TIMESTAMP_AFTER_MAX_MS_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.MESSAGE_TIMESTAMP_BEFORE_MAX_MS_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.RETENTION_BYTES_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.RETENTION_MS_CONFIG;

import io.highwater.cli.backup.BackupConsole;
import io.highwater.cli.records.TimestampRule;
import io.highwater.cli.restore.TargetTopic;
import io.highwater.scheduling.Clock;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.record.TimestampType;

/** Checks that a topic would keep what is copied into it, or creates one that does. */
final class CopyTarget {
    /** These decide what a topic takes and keeps, so the defaults of another cluster must not change them. */
    private static final List<String> ESSENTIAL = List.of(
            CLEANUP_POLICY_CONFIG,
            RETENTION_MS_CONFIG,
            RETENTION_BYTES_CONFIG,
            DELETE_RETENTION_MS_CONFIG,
            MIN_COMPACTION_LAG_MS_CONFIG,
            MAX_MESSAGE_BYTES_CONFIG,
            MESSAGE_TIMESTAMP_AFTER_MAX_MS_CONFIG);

    private static final String TIERING = "tiered storage";

    private final Leaders writers;
    private final ClusterAccess from;
    private final ClusterAccess to;
    private final CopyRequest request;
    private final CopyPlan plan;
    private final Config sourceSettings;
    private final boolean knowsSource;
    private final BackupConsole console;

    CopyTarget(Leaders readers, Leaders writers, CopyRequest request, CopyPlan plan)
            throws IOException, InterruptedException {
        this.writers = writers;
        this.from = readers.cluster;
        this.to = writers.cluster;
        this.request = request;
        this.plan = plan;
        Optional<Config> known = readers.settings(request.source());
        this.sourceSettings = known.orElse(TargetRules.ASSUMED);
        this.knowsSource = known.isPresent();
        this.console = to.retries().console();
    }

    TargetRules check(TopicDescription source, TopicDescription target) throws IOException, InterruptedException {
        String name = target.name();
        int count = target.partitions().size();
        CopyPosition earlier = plan.earlier();
        if (count != source.partitions().size() && !request.repartitions()) {
            throw new IOException(source.name() + " has " + source.partitions().size() + " partitions and " + name
                    + " has " + count + ", so later records of a key could go to another partition than the copied"
                    + " ones. Give both the same number, or add --repartition to put each key where Java's"
                    + " producer puts it");
        } else if (request.repartitions() && earlier != null && earlier.targetPartitions() != count) {
            throw new IOException(name + " had " + earlier.targetPartitions() + " partitions when the earlier records"
                    + " were copied, so their keys would be split. Copy into a new topic");
        }
        Optional<Config> known = writers.settings(name);
        Config settings = known.orElse(TargetRules.ASSUMED);
        TargetRules rules = TargetRules.of(settings);
        TimestampRule timestamps = rules.timestamps();
        if (!timestamps.isReplaced() && beginsOlderThan(timestamps.maxAgeMs())) {
            throw new IOException(name + " refuses timestamps that are older than "
                    + Phrases.duration(timestamps.maxAgeMs()) + ": raise its message.timestamp.before.max.ms");
        }
        List<LogBounds> logs = to.bounds(ClusterAccess.partitionsOf(target));
        checkEarlierRecords(logs);
        boolean hasOthers = earlier == null ? !logs.stream().allMatch(LogBounds::isEmpty) : earlier.isOvertakenIn(logs);
        List<String> losses = new ArrayList<>();
        if (timestamps.isReplaced()) {
            losses.add("replace the timestamps, because its message.timestamp.type is LogAppendTime");
        } else if (beginsOlderThan(timestamps.retentionMs())) {
            losses.add("delete the oldest records at once, because its retention.ms is " + timestamps.retentionMs());
        }
        if (knowsSource
                && settings.get(CLEANUP_POLICY_CONFIG).value().contains(CLEANUP_POLICY_DELETE)
                && retainedBytes(settings, count)
                        < retainedBytes(sourceSettings, source.partitions().size())) {
            losses.add("keep fewer bytes than " + source.name() + ", because of its retention.bytes");
        }
        if (rules.isCompacted() && !TargetRules.of(sourceSettings).isCompacted()) {
            losses.add("keep only the last record of each key, and refuse those without one, because it is compacted");
        } else if (rules.isCompacted() && hasOthers) {
            losses.add("replace its own values of the same keys, also newer ones, because it is compacted");
        }
        if (known.isEmpty()) {
            String doubt = "this login lacks DescribeConfigs on " + name;
            if (hasOthers && !request.isForced()) {
                throw new IOException(
                        doubt
                                + ", which has records that compaction might replace with the copied ones. Add that right, or --force");
            }
            console.note("Nothing has checked that " + name + " keeps the records and their timestamps, because "
                    + doubt + ".");
        }
        if (!losses.isEmpty() && !request.isForced()) {
            throw new IOException(name + " would " + String.join("; and ", losses) + ". Change that, or add --force");
        }
        losses.forEach(loss -> console.note(name + " will " + loss + "."));
        if (hasOthers) {
            console.note(name + " has records that are not from this copy. The copied ones are added behind them.");
        }
        return rules;
    }

    boolean isSourceCompacted() {
        return TargetRules.of(sourceSettings).isCompacted();
    }

    /** For at least so long the source keeps a tombstone. */
    long sourceDeleteRetentionMs() {
        ConfigEntry setting = sourceSettings.get(DELETE_RETENTION_MS_CONFIG);
        return setting == null
                ? Duration.ofDays(1).toMillis()
                : Math.min(Long.MAX_VALUE / 2, Long.parseLong(setting.value()));
    }

    /** A position outlives the records that it stands for. */
    private void checkEarlierRecords(List<LogBounds> logs) throws IOException {
        Integer only = request.repartitions() ? null : request.partition();
        List<LogBounds> written = only == null ? logs : List.of(logs.get(only));
        if (plan.skipsEarlier()
                && written.stream().allMatch(LogBounds::isEmpty)
                && written.stream().anyMatch(log -> log.start() > 0)) {
            String fact = "records that an earlier run has copied to " + request.target() + " were deleted there";
            if (!request.isForced()) {
                throw new IOException(
                        "the " + fact + ". --again copies the whole range once more, and --force only the rest");
            }
            console.note("The " + fact + ".");
        }
    }

    TargetRules create(TopicDescription source, boolean isDryRun) throws IOException, InterruptedException {
        TargetTopic topic = to.topic(request.target());
        topic.checkRights("create", List.of(AclOperation.DESCRIBE_CONFIGS), writers.brokers);
        if (!knowsSource) {
            console.note(
                    topic.name() + " gets settings that keep all records, because this login lacks DescribeConfigs on "
                            + source.name() + ".");
        }
        int partitions = source.partitions().size();
        // A partition that is being moved has more.
        int wanted = source.partitions().stream()
                .mapToInt(each -> each.replicas().size())
                .min()
                .orElse(1);
        int replicas = to.possibleReplicas(topic.name(), partitions, wanted);
        if (replicas < wanted) {
            console.note(
                    topic.name() + " gets " + replicas + " instead of " + wanted + " replicas, one on each broker.");
        }
        Map<String, String> settings = ownSettings(replicas);
        Config inherited;
        try {
            inherited = topic.settingsIfCreated(partitions, replicas, settings);
        } catch (IOException e) {
            if (!(e.getCause() instanceof InvalidConfigurationException)) {
                throw e;
            }
            leaveOutRefused(topic, replicas, settings);
            inherited = topic.settingsIfCreated(partitions, replicas, settings);
        }
        for (var needed : neededSettings().entrySet()) {
            ConfigEntry otherwise = inherited.get(needed.getKey());
            if (otherwise != null && !needed.getValue().equals(otherwise.value())) {
                settings.put(needed.getKey(), needed.getValue());
            }
        }
        TargetRules rules = TargetRules.of(topic.settingsIfCreated(partitions, replicas, settings));
        topic.create(partitions, replicas, settings, isDryRun);
        console.note((isDryRun ? "Would create " : "Created ") + topic.name() + " with " + partitions
                + " partitions, a replication factor of " + replicas
                + (settings.isEmpty() ? "" : ", and " + settings) + ".");
        return rules;
    }

    /** Such as the settings that Kafka 4 has dropped. Those of tiered storage need each other, so they are tried together. */
    private void leaveOutRefused(TargetTopic topic, int replicas, Map<String, String> settings)
            throws IOException, InterruptedException {
        Map<String, Map<String, String>> groups = new TreeMap<>();
        settings.forEach((name, value) -> groups.computeIfAbsent(
                        name.matches("(remote|local\\.retention)\\..*") ? TIERING : name, unused -> new TreeMap<>())
                .put(name, value));
        Map<String, String> accepted = new TreeMap<>();
        // The others are tried beside these, which a copy cannot do without.
        ESSENTIAL.stream().map(groups::remove).filter(Objects::nonNull).forEach(accepted::putAll);
        var unusedOfEssential = topic.settingsIfCreated(1, replicas, accepted);
        for (var group : groups.entrySet()) {
            Map<String, String> tried = new TreeMap<>(accepted);
            tried.putAll(group.getValue());
            try {
                var unused = topic.settingsIfCreated(1, replicas, tried);
                accepted = tried;
            } catch (IOException e) {
                if (!(e.getCause() instanceof InvalidConfigurationException refusal)) {
                    throw e;
                }
                console.note(
                        group.getKey().equals(TIERING)
                                ? topic.name()
                                        + " gets no tiered storage, which its cluster refuses. All its records stay on the brokers' disks."
                                : topic.name() + " does not get " + group.getValue() + ", which its cluster refuses: "
                                        + refusal.getMessage());
            }
        }
        settings.keySet().retainAll(accepted.keySet());
    }

    private Map<String, String> ownSettings(int replicas) {
        Map<String, String> settings = new TreeMap<>();
        for (ConfigEntry each : sourceSettings.entries()) {
            if (each.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG
                    && each.value() != null
                    && !each.name().endsWith(".throttled.replicas")) {
                settings.put(each.name(), each.value());
            }
        }
        settings.computeIfPresent(
                MIN_IN_SYNC_REPLICAS_CONFIG,
                (unused, own) -> Integer.toString(Math.min(replicas, Integer.parseInt(own.strip()))));
        return settings;
    }

    private Map<String, String> neededSettings() throws IOException, InterruptedException {
        Map<String, String> needed = new HashMap<>();
        ESSENTIAL.stream()
                .map(sourceSettings::get)
                .filter(Objects::nonNull)
                .forEach(each -> needed.put(each.name(), each.value()));
        needed.put(MESSAGE_TIMESTAMP_TYPE_CONFIG, TimestampType.CREATE_TIME.name);
        needed.put(MESSAGE_TIMESTAMP_BEFORE_MAX_MS_CONFIG, Long.toString(Long.MAX_VALUE));
        TimestampRule timestamps = TimestampRule.of(sourceSettings);
        if (timestamps.isReplaced()) {
            console.note(
                    request.target() + " gets message.timestamp.type=CreateTime, so that it keeps the timestamps.");
        }
        if (beginsOlderThan(timestamps.retentionMs())) {
            needed.put(RETENTION_MS_CONFIG, "-1");
            console.note(request.target() + " gets retention.ms=-1, because " + timestamps.retentionMs()
                    + " would delete the oldest records at once. Set it when they may go.");
        }
        return needed;
    }

    /** Retention deletes from the beginning, so old records behind a newer one are safe. */
    private boolean beginsOlderThan(long ageMs) throws IOException, InterruptedException {
        long oldestMs = Clock.SYSTEM.wallMs() - ageMs;
        return ageMs >= 0
                && oldestMs > Math.max(0, plan.times().fromMs())
                && (plan.times().untilMs() < oldestMs
                        ? plan.offsets() > 0
                        : plan.beginsBefore(from.offsets(
                                plan.partitions(),
                                OffsetSpec.forTimestamp(oldestMs),
                                IsolationLevel.READ_UNCOMMITTED)));
    }

    private static double retainedBytes(Config settings, int partitions) {
        double ofEach = Long.parseLong(settings.get(RETENTION_BYTES_CONFIG).value());
        return ofEach < 0 ? Double.POSITIVE_INFINITY : ofEach * partitions;
    }
}
