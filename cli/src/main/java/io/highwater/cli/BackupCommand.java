package io.highwater.cli;

import io.highwater.broker.backup.BackupStep;
import io.highwater.broker.backup.store.Manifest;
import io.highwater.cli.backup.BackupConsole;
import io.highwater.cli.backup.BackupRun;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** {@code highwater backup}: makes one as a client of the cluster; lists, verifies and expires them in their store. */
final class BackupCommand extends CommandGroup {
    BackupCommand() {
        super(
                Jvm.CLIENT,
                "ERROR",
                "backup",
                "[list | verify [ID] | expire [ID] | delete ID]",
                "copy a running cluster to the brokers' highwater.backup.store; or list, verify, expire or delete the backups there",
                "0 if it is done, 1 if not, or if an object is missing or altered",
                new Make(),
                new StoredBackups.Listing(),
                new StoredBackups.Verify(),
                new StoredBackups.Expire(),
                new StoredBackups.Delete());
    }

    @Override
    Command choose(CommandLine line) throws WrongUsageException {
        return partNamed(
                line, "backup takes nothing, list, verify, expire or delete; the brokers' settings name its store");
    }

    @Override
    String refusal(Command part, String option) {
        return part.name + " does not take " + option
                + (part instanceof Make
                        ? "; the brokers' settings name its store"
                        : "; it reads the store that -c FILE names");
    }

    private static final class Make extends StoreCommand {
        /** The list travels to the brokers and back in strings of at most 32,767 bytes. */
        private static final int MAX_EXCLUDED_CHARS = 8_000;

        private final ClusterOptions cluster = new ClusterOptions(this, ClusterOptions.LOCAL);
        private final Option<String> exclude =
                text("--exclude-topics LIST", "leave out these topics, with commas; a name may end in *");

        Make() {
            super("backup", "", "copy a running cluster to the store");
        }

        @Override
        void check() throws WrongUsageException {
            List<String> names = Values.items(exclude);
            refuseIf(
                    !names.stream().allMatch(topic -> topic.matches("[\\w.-]+\\*?"))
                            || String.join(",", names).length() > MAX_EXCLUDED_CHARS,
                    "--exclude-topics takes names with commas, each of which may end in *, and at most "
                            + MAX_EXCLUDED_CHARS + " characters");
        }

        @Override
        int work() throws WrongUsageException, IOException, InterruptedException {
            BackupStep.Options wanted = new BackupStep.Options(waitMs(), Values.items(exclude));
            Manifest made = new BackupRun(cluster.namedOrLocal(false, Map.of()), console, wanted).run();
            String line = "The backup " + made.id() + " is complete: " + BackupConsole.describe(made) + ".";
            console.result(BackupConsole.fieldsOf(made), List.of(line));
            return 0;
        }
    }
}
