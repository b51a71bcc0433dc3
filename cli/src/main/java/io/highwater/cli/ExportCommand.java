package io.highwater.cli;

import io.highwater.broker.boot.StartRefusedException;
import io.highwater.cli.apply.Export;
import io.highwater.cli.balance.BalanceClient;
import java.util.Map;

/** {@code highwater export}. */
final class ExportCommand extends Command {
    private final ClusterOptions cluster = new ClusterOptions(this, ClusterOptions.LOCAL);

    ExportCommand() {
        super(
                Jvm.BRIEF,
                "ERROR",
                "export",
                "",
                "print the topics, users, ACLs, quotas and defaults of a cluster as a file for apply",
                "0 if the file is whole, 1 if the cluster refuses or does not answer");
    }

    @Override
    int run() throws WrongUsageException, InterruptedException {
        try {
            out.writeBytes(Export.of(cluster.namedOrLocal(false, Map.of()), shell::note));
        } catch (BalanceClient.Failure e) {
            shell.note(String.valueOf(e.getMessage()));
            return 1;
        }
        if (out.checkError()) {
            throw new StartRefusedException("cannot write to standard output");
        }
        return 0;
    }
}
