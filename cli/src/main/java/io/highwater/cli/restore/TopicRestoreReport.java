package io.highwater.cli.restore;

import io.highwater.broker.backup.store.LostRange;
import io.highwater.broker.backup.store.Manifest;
import io.highwater.broker.backup.store.TopicRestoreMark;
import io.highwater.cli.backup.BackupConsole;
import io.highwater.text.Phrases;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Says before a restore of topics what comes back and what does not, and afterwards what is left to do. */
record TopicRestoreReport(
        BackupConsole console,
        ChosenBackup backup,
        TopicRestoreRequest request,
        List<TopicPlan> plans,
        StoredLogs logs) {
    /** The first line of JSON. */
    record Plan(Map<String, Object> backup, List<PlannedTopic> topics, Set<String> groups, List<String> notes) {}

    record PlannedTopic(
            String name,
            String as,
            int partitions,
            int replicas,
            long bytes,
            long records,
            Map<String, String> settings) {}

    /** The last line of JSON. */
    record Result(
            String id,
            Map<String, Long> records,
            List<String> movedGroups,
            List<String> faults,
            List<LostRange> lost,
            List<String> retentionCommands) {}

    /** @param hasBegun whether an earlier run has written records */
    void plan(boolean hasBegun) {
        Manifest manifest = backup.manifest();
        List<String> lines = new ArrayList<>();
        lines.add("The backup %s has cluster %s as it was at %s."
                .formatted(manifest.id(), manifest.clusterId(), BackupConsole.timeOf(manifest)));
        List<PlannedTopic> topics = new ArrayList<>();
        for (TopicPlan plan : plans) {
            String source = plan.source().name();
            long bytes = logs.sizeBytes(source);
            topics.add(new PlannedTopic(
                    source,
                    plan.name(),
                    plan.partitions(),
                    plan.replicas(),
                    bytes,
                    logs.count(source),
                    plan.settingsAfterwards()));
            lines.add("%s comes back%s: %s, partitions: %d, replicas: %d, settings: %s."
                    .formatted(
                            source,
                            source.equals(plan.name()) ? "" : " as " + plan.name(),
                            Phrases.size(bytes),
                            plan.partitions(),
                            plan.replicas(),
                            plan.settingsAfterwards()));
            lines.add("Records of " + source + " that come back: " + logs.count(source));
        }
        List<String> notes = notes(hasBegun);
        lines.addAll(notes);
        console.result(
                Map.of("plan", new Plan(BackupConsole.fieldsOf(manifest), topics, request.groups(), notes)), lines);
    }

    void unfinished(TopicPlan plan) {
        console.note(
                plan.name() + " is not complete, and its retention, compaction and limits may be off. When the cause is"
                        + " mended, run the command again with the backup "
                        + backup.manifest().id()
                        + (request.until() == null ? "" : " and --until " + request.until()) + ".");
    }

    /** @param faults by group */
    void done(Map<String, Long> counts, Map<String, String> faults) {
        List<String> moved = request.groups().stream()
                .filter(group -> !faults.containsKey(group))
                .toList();
        List<String> lines = new ArrayList<>();
        logs.lost().forEach(range -> lines.add(range.sentence()));
        counts.forEach((topic, count) -> lines.add(topic + " is restored. Records: " + count));
        moved.forEach(group -> lines.add("The group " + group + " is moved."));
        faults.values().forEach(fault -> lines.add("Not done: " + fault));
        List<String> commands = plans.stream()
                .filter(plan -> !plan.suspendedSettings().isEmpty())
                .map(TopicRestoreReport::retentionCommand)
                .toList();
        if (!commands.isEmpty()) {
            lines.add(
                    "Retention, compaction and tiering are off. This switches them on, and records older than the retention are then deleted:");
            if (plans.stream().allMatch(plan -> plan.mark() != null)) {
                lines.add("  highwater restore --finish --topics "
                        + String.join(",", plans.stream().map(TopicPlan::name).toList())
                        + " --bootstrap-server HOST:PORT");
                lines.add("For one topic, Kafka's tool does the same:");
            }
            commands.forEach(command -> lines.add("  " + command));
        }
        console.result(
                new Result(backup.manifest().id(), counts, moved, List.copyOf(faults.values()), logs.lost(), commands),
                lines);
    }

    private List<String> notes(boolean hasBegun) {
        List<String> notes = new ArrayList<>();
        for (TopicPlan plan : plans) {
            if (plan.exists()) {
                notes.add(
                        plan.name()
                                + " exists and has no other records. It keeps its replicas, and gets these partitions and settings.");
            }
            if (plan.mark() == null) {
                notes.add("The cluster's policy refuses " + TopicRestoreMark.SETTING + " for " + plan.name()
                        + ", where a restore leaves its mark. So neither why nor --finish will know of this restore.");
            }
            if (plan.replicas() < TopicPlan.replicasOf(plan.source())) {
                notes.add(plan.name() + " has fewer replicas than the " + TopicPlan.replicasOf(plan.source())
                        + " of the original.");
            }
        }
        if (hasBegun) {
            notes.add("An earlier run has written some records, which are not written again.");
        }
        notes.add("Committed records keep their partitions, order, keys, values, headers and timestamps.");
        for (TopicPlan plan : plans) {
            notes.add(
                    plan.keepsOffsets()
                            ? plan.name() + " keeps its offsets."
                            : "The offsets of " + plan.name()
                                    + " begin at 0 and have no gaps, so offsets that are stored outside the cluster may not fit."
                                    + " To keep them, a restore needs Highwater 0.11 or later, Alter on the topic, and no --until.");
        }
        notes.add(
                "Not restored: records after the backup, aborted and open transactions, topic ids, the placement of replicas,"
                        + " ACLs, and the state of share groups. Settings that a topic took from its brokers now come from this cluster.");
        backup.catalog()
                .fileSettings()
                .missingRetention(Set.of())
                .forEach(sentence -> notes.add(sentence + " Check this cluster's before you switch retention on."));
        if (request.until() != null) {
            notes.add("Transactions that were committed after " + request.until()
                    + ", and other records with later timestamps,"
                    + " are left out. Values that were compacted away before the backup do not come back.");
        }
        notes.add(
                request.groups().isEmpty()
                        ? "No group is moved; --groups does that."
                        : "These groups are moved to the records at which they were in the backup: "
                                + String.join(", ", request.groups()) + ".");
        logs.lost().forEach(range -> notes.add(range.sentence()));
        notes.add("No other client may write to these topics until the restore is done.");
        return notes;
    }

    /** It needs no backup, and Kafka takes it too. */
    private static String retentionCommand(TopicPlan plan) {
        List<String> added = new ArrayList<>();
        List<String> deleted = new ArrayList<>();
        for (String name : plan.suspendedSettings()) {
            String own = plan.source().settings().get(name);
            if (own == null) {
                deleted.add(name);
            } else {
                added.add(name + "=" + own.strip());
            }
        }
        if (plan.mark() != null) {
            deleted.add(TopicRestoreMark.SETTING);
        }
        return "kafka-configs.sh --bootstrap-server HOST:PORT --alter --topic " + plan.name()
                + (added.isEmpty() ? "" : " --add-config " + BackupConsole.withCommas(added))
                + (deleted.isEmpty() ? "" : " --delete-config " + BackupConsole.withCommas(deleted));
    }
}
