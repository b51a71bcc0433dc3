package io.highwater.cli;

import io.highwater.cli.apply.Apply;
import io.highwater.cli.apply.ClusterFile;
import io.highwater.cli.apply.ClusterFiles;
import io.highwater.cli.balance.BalanceClient;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;

/** {@code highwater apply}. */
final class ApplyCommand extends Command {
    private final ClusterOptions cluster = new ClusterOptions(this, ClusterOptions.LOCAL);
    private final Option<Boolean> dryRun = flag("--dry-run", "print the differences, and change nothing");
    private final Option<Boolean> prune =
            flag("--prune", "remove the ACLs, quotas and users that the files own, and do not have");
    private final Option<Boolean> dropRecords = flag(
            "--allow-dropping-records",
            "accept changes that delete or endanger records, such as a shorter retention or fewer replicas");
    private final Option<String> lockOut = text(
            "--allow-locking-out PRINCIPAL",
            "accept that it loses what a node or this command would need; can be repeated");
    private final Option<Boolean> moveKeys =
            flag("--allow-moving-keys", "accept more partitions, which send keys to other partitions");
    private final Option<Boolean> open =
            flag("--allow-opening", "accept that a resource loses its last ACL, and may then be open to everyone");
    private final Option<Boolean> noWait = flag("--no-wait", "do not wait for the moves of a new replication factor");

    ApplyCommand() {
        super(
                Jvm.CLIENT, // only the full compiler hashes thousands of passwords in seconds
                "ERROR",
                "apply",
                "FILE...",
                "make a cluster match YAML files, or those in a folder; - is standard input",
                "0 if the cluster matches the files, 1 for a mistake or a failure, 3 if differences remain");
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
        ClusterFiles files = new ClusterFiles();
        for (String name : operands) {
            files = name.equals("-")
                    ? files.add(shell.in(), "standard input", Path.of(""))
                    : files.add(Values.path(name));
        }
        ClusterFile file = files.result();
        Apply.Options options = new Apply.Options(
                dryRun.isGiven(),
                !noWait.isGiven(),
                prune.isGiven(),
                dropRecords.isGiven(),
                moveKeys.isGiven(),
                open.isGiven(),
                Set.copyOf(lockOut.values()));
        try {
            return Apply.run(file, options, cluster.namedOrLocal(!dryRun.isGiven(), Map.of()), out, err);
        } catch (BalanceClient.Failure e) {
            shell.note(String.valueOf(e.getMessage()));
            return 1;
        }
    }
}
