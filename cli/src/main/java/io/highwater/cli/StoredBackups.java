package io.highwater.cli;

import io.highwater.broker.backup.store.BackupCheck;
import io.highwater.broker.backup.store.BackupExpiry;
import io.highwater.broker.backup.store.BackupHistories;
import io.highwater.broker.backup.store.BackupHistory;
import io.highwater.broker.backup.store.BackupId;
import io.highwater.broker.backup.store.BackupLease;
import io.highwater.broker.backup.store.BackupStore;
import io.highwater.broker.backup.store.Manifest;
import io.highwater.broker.boot.Reason;
import io.highwater.cli.backup.BackupConsole;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The subcommands of {@code highwater backup} that work on the store, and need no cluster. */
abstract class StoredBackups extends StoreCommand {
    private static final String DRY_RUN = "for expire and delete: say what would be deleted, and change nothing";

    private final NodeOptions node = new NodeOptions(
            this, "for list, verify, expire and delete, which need no cluster: a broker's file, with the store");

    StoredBackups(String verb, String operandUsage, String summary) {
        super("backup " + verb, operandUsage, summary);
    }

    abstract int runOn(BackupStore store) throws IOException;

    @Override
    final int work() throws IOException {
        try (BackupStore store = storeOf(node.configOfStore())) {
            return runOn(store);
        }
    }

    final int report(BackupExpiry.Result result, boolean isDryRun) {
        result.warnings().forEach(warning -> console.note("Warning: " + warning));
        List<String> lines = new ArrayList<>(result.expired());
        lines.add("%s %d backups and %d objects."
                .formatted(
                        isDryRun ? "Would delete" : "Deleted", result.expired().size(), result.deletedObjects()));
        console.result(result, lines);
        return 0;
    }

    static final class Listing extends StoredBackups {
        Listing() {
            super("list", "", "list the complete backups");
        }

        @Override
        int runOn(BackupStore store) throws IOException {
            List<Map<String, Object>> backups = new ArrayList<>();
            List<String> lines = new ArrayList<>();
            int exitCode = 0;
            BackupHistories histories = new BackupHistories(store);
            Map<String, Set<String>> namesByCluster = new TreeMap<>();
            for (BackupId id : histories.backups()) {
                try {
                    Manifest manifest = store.manifest(id);
                    String history = manifest.history() != null
                            ? manifest.history()
                            : histories.of(id).name().toString();
                    Map<String, Object> fields = BackupConsole.fieldsOf(manifest);
                    fields.put("history", history);
                    backups.add(fields);
                    lines.add(id + "  " + BackupConsole.describe(manifest) + ", history " + history);
                    namesByCluster
                            .computeIfAbsent(manifest.clusterId(), unused -> new TreeSet<>())
                            .add(history);
                } catch (IOException e) {
                    backups.add(Map.of("id", id.toString(), "error", Reason.of(e)));
                    lines.add(id + "  cannot be used: " + Reason.of(e));
                    exitCode = 1;
                }
                console.progress("backups read: " + backups.size());
            }
            namesByCluster.forEach((cluster, names) -> {
                if (names.size() > 1) {
                    console.note(
                            "Cluster " + cluster + " has " + names.size()
                                    + " histories, as after a new installation with the same id. The newest may lack the records of the others.");
                }
            });
            console.result(
                    Map.of("backups", backups),
                    lines.isEmpty()
                            ? List.of("There is no complete backup in " + store.manifestsLocation() + ".")
                            : lines);
            return exitCode;
        }
    }

    static final class Verify extends StoredBackups {
        Verify() {
            super("verify", "[ID]", "read and check a backup, by default the newest");
        }

        @Override
        int runOn(BackupStore store) throws IOException {
            BackupId id = choose(store, named());
            BackupLease lease = BackupLease.take(store, id, console::note);
            BackupCheck.Result result;
            try (lease) {
                result = BackupCheck.run(store, id, topic -> true, console::onRead);
            }
            List<String> lines = new ArrayList<>(result.sentences());
            lines.add(
                    result.faults().isEmpty()
                            ? "The backup " + id + " is whole: " + Phrases.size(result.bytes()) + " read."
                            : "The backup " + id
                                    + " is not whole"
                                    + (result.restorable()
                                            ? "; restore --skip-corrupt brings back the rest"
                                            : ", and cannot be restored")
                                    + ". Move the altered objects out of the store, and the next backup"
                                    + " uploads those of their records that the cluster still has.");
            console.result(result, lines);
            return result.faults().isEmpty() ? 0 : 1;
        }
    }

    static final class Expire extends StoredBackups {
        private final Option<Integer> keep = option(
                "--keep COUNT",
                "for expire: how many of the newest backups to keep, in the history that contains the backup ID",
                text -> Values.number(text, 1, Integer.MAX_VALUE, "--keep takes a number from 1 on"));
        private final Option<Boolean> dryRun = flag("--dry-run", DRY_RUN);

        Expire() {
            super("expire", "[ID]", "delete the older backups of a cluster");
        }

        @Override
        void check() throws WrongUsageException {
            super.check();
            refuseIf(!keep.isGiven(), "backup expire needs --keep COUNT");
        }

        @Override
        int runOn(BackupStore store) throws IOException {
            BackupHistory history = new BackupHistories(store).of(choose(store, named()));
            int count = Objects.requireNonNull(keep.value());
            return report(
                    BackupExpiry.run(store, history, count, dryRun.isGiven(), console::progress), dryRun.isGiven());
        }
    }

    static final class Delete extends StoredBackups {
        private final Option<Boolean> dryRun = flag("--dry-run", DRY_RUN);

        Delete() {
            super("delete", "ID", "delete one backup");
        }

        @Override
        void check() throws WrongUsageException {
            super.check();
            refuseIf(operands.isEmpty(), "backup delete needs the id of a backup");
        }

        @Override
        int runOn(BackupStore store) throws IOException {
            BackupId id = Objects.requireNonNull(named());
            return report(BackupExpiry.deleteOne(store, id, dryRun.isGiven(), console::progress), dryRun.isGiven());
        }
    }
}
