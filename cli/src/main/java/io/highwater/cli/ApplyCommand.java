package io.highwater.cli;

import io.highwater.cli.apply.Apply;
import io.highwater.cli.apply.ClusterFile;
import io.highwater.cli.balance.BalanceClient;
import java.util.Map;

/** {@code highwater apply}. */
final class ApplyCommand extends Command {
    private final ClusterOptions cluster = new ClusterOptions(this, ClusterOptions.LOCAL);
    private final Option<Boolean> dryRun = flag("--dry-run", "print the differences, and change nothing");
    private final Option<Boolean> dropRecords =
            flag("--allow-dropping-records", "accept settings that delete records, such as a shorter retention");
    private final Option<Boolean> moveKeys =
            flag("--allow-moving-keys", "accept more partitions, which send keys to other partitions");
    private final Option<Boolean> noWait = flag("--no-wait", "do not wait for the moves of a new replication factor");

    ApplyCommand() {
        super(
                Jvm.BRIEF,
                "ERROR",
                "apply",
                "FILE",
                "make topics, ACLs and quotas match a YAML file; - is standard input",
                "0 if the cluster matches the file, 1 for a mistake or a failure, 3 if differences remain");
    }

    @Override
    boolean takesStandardInput() {
        return true;
    }

    @Override
    void check() throws WrongUsageException {
        refuseIf(operands.isEmpty(), "apply needs a file, or - for standard input");
        exclude(dryRun, noWait);
    }

    @Override
    int run() throws WrongUsageException, InterruptedException {
        String name = operands.get(0);
        ClusterFile file =
                name.equals("-") ? ClusterFile.read(shell.in(), "standard input") : ClusterFile.read(Values.path(name));
        Apply.Options options =
                new Apply.Options(dryRun.isGiven(), !noWait.isGiven(), dropRecords.isGiven(), moveKeys.isGiven());
        try {
            return Apply.run(file, options, cluster.namedOrLocal(!dryRun.isGiven(), Map.of()), out, err);
        } catch (BalanceClient.Failure e) {
            shell.note(String.valueOf(e.getMessage()));
            return 1;
        }
    }
}
