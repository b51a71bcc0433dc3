package io.highwater.cli.copy;

import static org.apache.kafka.common.config.TopicConfig.CLEANUP_POLICY_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.CLEANUP_POLICY_DELETE;
import static org.apache.kafka.common.config.TopicConfig.MESSAGE_TIMESTAMP_BEFORE_MAX_MS_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.RETENTION_BYTES_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.RETENTION_MS_CONFIG;

import io.highwater.cli.records.TimestampRule;
import io.highwater.cli.transfer.Leaders;
import io.highwater.cli.transfer.LogBounds;
import io.highwater.cli.transfer.TargetRules;
import io.highwater.cli.transfer.TargetTopic;
import io.highwater.controlplane.TopicDefinition;
import io.highwater.scheduling.Clock;
import io.highwater.storage.log.MoveState;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.record.TimestampType;
import org.jspecify.annotations.Nullable;

/** Checks that a topic would keep what is copied into it, or creates one that does. */
final class CopyTarget {
    private static final String TIERING = "tiered storage";

    private final CopyRun run;
    private final Leaders writers;
    private final Sides sides;
    private final CopyRequest request;
    private final TopicDescription source;
    private final Config sourceSettings;

    CopyTarget(CopyRun run, Leaders writers, Sides sides) {
        this.run = run;
        this.writers = writers;
        this.sides = sides;
        this.request = sides.request();
        this.source = Objects.requireNonNull(sides.source());
        this.sourceSettings = Objects.requireNonNullElse(sides.sourceSettings(), TargetRules.ASSUMED);
    }

    /** Their values, also those that the topic takes from its brokers. */
    static Map<String, String> essentialOf(@Nullable Config settings) {
        return settings == null
                ? Map.of()
                : TopicDefinition.ESSENTIAL.stream()
                        .map(settings::get)
                        .filter(each -> each != null && each.value() != null)
                        .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
    }

    /** Whether the job's target takes DeleteRecords. */
    static boolean takesDeletions(TopicJob job) {
        Config settings = job.sides.target() == null || job.move != MoveState.NONE
                ? job.sides.sourceSettings()
                : job.sides.targetSettings();
        return settings != null && settings.get(CLEANUP_POLICY_CONFIG).value().contains(CLEANUP_POLICY_DELETE);
    }

    /**
     * Checks the number of partitions. A target that has had as many as its source gets the source's new ones.
     *
     * @param earlierCount how many it had in an earlier run; 0 if there was none
     */
    TopicDescription fit(TopicDescription target, int earlierCount, boolean isDryRun)
            throws IOException, InterruptedException {
        String name = target.name();
        int count = target.partitions().size();
        int wanted = source.partitions().size();
        if (request.repartitions() && earlierCount > 0 && earlierCount != count) {
            throw new IOException(
                    name + " had " + earlierCount
                            + " partitions when the earlier records were copied, so their keys would be split. Copy into a new topic");
        } else if (request.repartitions() || count == wanted) {
            return target;
        } else if (earlierCount == 0 || count > wanted || !writers.may(name, AclOperation.ALTER)) {
            throw new IOException(source.name() + " has " + wanted + " partitions and " + name
                    + " has " + count + ", so later records of a key could go to another partition than the copied"
                    + " ones. Give both the same number, or add --repartition to put each key where Java's"
                    + " producer puts it");
        }
        run.to.topic(name).growTo(wanted, isDryRun);
        run.note(request, name + (isDryRun ? " would get " : " has now ") + wanted + " partitions, like its source.");
        return isDryRun ? target : run.to.topic(name).await(wanted);
    }

    /** The settings that give the existing target of a move this state, and make it keep what its source keeps. */
    Map<String, String> changesToLock(MoveState move, boolean isDryRun) {
        Map<String, String> changes = sides.settingsToCarry();
        if (!changes.isEmpty()) {
            run.console.note(request.target() + (isDryRun ? " would get " : " gets ") + changes + ", like its source.");
        }
        if (move != sides.move()) {
            changes.put(MoveState.SETTING, move.text());
        }
        return changes;
    }

    /** Those of the existing target of a move. */
    TargetRules rulesWhenLocked() {
        return TargetRules.taking(Math.max(
                TargetRules.of(sourceSettings).maxBatchBytes(),
                TargetRules.of(Objects.requireNonNull(sides.targetSettings())).maxBatchBytes()));
    }

    /** @param hasOthers whether the target has records that are not from this copy */
    TargetRules check(CopyPlan plan, List<LogBounds> logs, boolean keepsOffsets, boolean hasOthers)
            throws IOException, InterruptedException {
        String name = request.target();
        Config settings = Objects.requireNonNullElse(sides.targetSettings(), TargetRules.ASSUMED);
        TargetRules rules = TargetRules.of(settings);
        TimestampRule timestamps = rules.timestamps();
        if (!keepsOffsets && !timestamps.isReplaced() && beginsOlderThan(plan, timestamps.maxAgeMs())) {
            throw new IOException(name + " refuses timestamps that are older than "
                    + Phrases.duration(timestamps.maxAgeMs()) + ": raise its message.timestamp.before.max.ms");
        }
        checkEarlierRecords(plan, logs);
        List<String> losses = new ArrayList<>();
        if (!keepsOffsets && timestamps.isReplaced()) {
            losses.add("replace the timestamps, because its message.timestamp.type is LogAppendTime");
        } else if (beginsOlderThan(plan, timestamps.retentionMs())) {
            losses.add("delete the oldest records at once, because its retention.ms is " + timestamps.retentionMs());
        }
        int count = request.repartitions() ? logs.size() : source.partitions().size();
        if (sides.sourceSettings() != null
                && settings.get(CLEANUP_POLICY_CONFIG).value().contains(CLEANUP_POLICY_DELETE)
                && retainedBytes(settings, count)
                        < retainedBytes(sourceSettings, source.partitions().size())) {
            losses.add("keep fewer bytes than " + source.name() + ", because of its retention.bytes");
        }
        if (rules.isCompacted() && !TargetRules.of(sourceSettings).isCompacted()) {
            losses.add("keep only the last record of each key, and none without a key, because it is compacted");
        } else if (rules.isCompacted() && hasOthers) {
            losses.add("replace its own values of the same keys, also newer ones, because it is compacted");
        }
        if (sides.targetSettings() == null) {
            String doubt = "this login lacks DescribeConfigs on " + name;
            if (hasOthers && !request.isForced()) {
                throw new IOException(
                        doubt
                                + ", which has records that compaction might replace with the copied ones. Add that right, or --force");
            }
            run.note(
                    request,
                    "Nothing has checked that " + name + " keeps the records and their timestamps, because " + doubt
                            + ".");
        }
        if (!losses.isEmpty() && !request.isForced()) {
            throw new IOException(name + " would " + String.join("; and ", losses) + ". Change that, or add --force");
        }
        losses.forEach(loss -> run.note(request, name + " will " + loss + "."));
        if (hasOthers && !request.isWayBack()) {
            run.note(
                    request, name + " has records that are not from this copy. The copied ones are added behind them.");
        }
        return rules;
    }

    /** A mark outlives the records that it stands for. */
    private void checkEarlierRecords(CopyPlan plan, List<LogBounds> logs) throws IOException {
        Integer only = request.repartitions() ? null : request.partition();
        List<LogBounds> written = only == null || only >= logs.size() ? logs : List.of(logs.get(only));
        if (plan.skipsEarlier()
                && written.stream().allMatch(LogBounds::isEmpty)
                && written.stream().anyMatch(log -> log.start() > 0)) {
            String fact = "records that an earlier run has copied to " + request.target() + " were deleted there";
            if (!request.isForced()) {
                throw new IOException(
                        "the " + fact + ". --again copies the whole range once more, and --force only the rest");
            }
            run.note(request, "The " + fact + ".");
        }
    }

    TargetRules create(CopyPlan plan, boolean keepsOffsets, MoveState move, boolean isDryRun)
            throws IOException, InterruptedException {
        TargetTopic topic = run.to.topic(request.target());
        writers.checkRights("create", topic.name(), AclOperation.DESCRIBE_CONFIGS);
        if (sides.sourceSettings() == null) {
            run.note(
                    request,
                    topic.name() + " gets settings that keep all records, because this login lacks DescribeConfigs on "
                            + source.name() + ".");
        }
        int partitions = source.partitions().size();
        // A partition that is being moved has more.
        int wanted = source.partitions().stream()
                .mapToInt(each -> each.replicas().size())
                .min()
                .orElse(1);
        int replicas = run.to.possibleReplicas(topic.name(), partitions, wanted);
        if (replicas < wanted) {
            run.note(
                    request,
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
        for (var needed : neededSettings(plan, keepsOffsets, move).entrySet()) {
            ConfigEntry otherwise = inherited.get(needed.getKey());
            if (otherwise != null && !needed.getValue().equals(otherwise.value())) {
                settings.put(needed.getKey(), needed.getValue());
            }
        }
        if (move != MoveState.NONE) {
            settings.put(MoveState.SETTING, move.text());
        }
        TargetRules rules = TargetRules.of(topic.settingsIfCreated(partitions, replicas, settings));
        topic.create(partitions, replicas, settings, isDryRun);
        run.console.note((isDryRun ? "Would create " : "Created ") + topic.name() + " with " + partitions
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
        TopicDefinition.ESSENTIAL.stream()
                .map(groups::remove)
                .filter(Objects::nonNull)
                .forEach(accepted::putAll);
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
                run.note(
                        request,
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
                    && !TopicDefinition.TEMPORARY.contains(each.name())) {
                settings.put(each.name(), each.value());
            }
        }
        settings.computeIfPresent(
                MIN_IN_SYNC_REPLICAS_CONFIG,
                (unused, own) -> Integer.toString(Math.min(replicas, Integer.parseInt(own.strip()))));
        return settings;
    }

    /** A leader takes the timestamps of placed batches as they are. A move is to keep records just as long as its source. */
    private Map<String, String> neededSettings(CopyPlan plan, boolean keepsOffsets, MoveState move)
            throws IOException, InterruptedException {
        Map<String, String> needed = new HashMap<>(essentialOf(sourceSettings));
        TimestampRule timestamps = TimestampRule.of(sourceSettings);
        if (!keepsOffsets) {
            needed.put(MESSAGE_TIMESTAMP_TYPE_CONFIG, TimestampType.CREATE_TIME.name);
            needed.put(MESSAGE_TIMESTAMP_BEFORE_MAX_MS_CONFIG, Long.toString(Long.MAX_VALUE));
            if (timestamps.isReplaced()) {
                run.note(
                        request,
                        request.target() + " gets message.timestamp.type=CreateTime, so that it keeps the timestamps.");
            }
        }
        if (move == MoveState.NONE && beginsOlderThan(plan, timestamps.retentionMs())) {
            needed.put(RETENTION_MS_CONFIG, "-1");
            run.note(
                    request,
                    request.target() + " gets retention.ms=-1, because " + timestamps.retentionMs()
                            + " would delete the oldest records at once. Set it when they may go.");
        }
        return needed;
    }

    /** Retention deletes from the beginning, so old records behind a newer one are safe. The way back has only new ones. */
    private boolean beginsOlderThan(CopyPlan plan, long ageMs) throws IOException, InterruptedException {
        long oldestMs = Clock.SYSTEM.wallMs() - ageMs;
        return ageMs >= 0
                && plan.offsets() > 0
                && !request.isWayBack()
                && oldestMs > Math.max(0, plan.times().fromMs())
                && (plan.times().untilMs() < oldestMs
                        || plan.beginsBefore(firstSince(0, plan), firstSince(oldestMs, plan)));
    }

    private Map<TopicIdPartition, Long> firstSince(long timeMs, CopyPlan plan)
            throws IOException, InterruptedException {
        return run.from.offsets(plan.partitions(), OffsetSpec.forTimestamp(timeMs), IsolationLevel.READ_UNCOMMITTED);
    }

    private static double retainedBytes(Config settings, int partitions) {
        double ofEach = Long.parseLong(settings.get(RETENTION_BYTES_CONFIG).value());
        return ofEach < 0 ? Double.POSITIVE_INFINITY : ofEach * partitions;
    }
}
