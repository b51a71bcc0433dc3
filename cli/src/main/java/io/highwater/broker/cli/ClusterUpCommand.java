package io.highwater.broker.cli;

import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.cli.local.ClusterAuthority;
import io.highwater.broker.cli.local.ClusterFolder;
import io.highwater.broker.cli.local.ClusterStart;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** {@code highwater cluster up}. */
final class ClusterUpCommand extends ClusterStep {
    private final Option<String> set =
            option("--set NAME=VALUE", "for a new cluster: a setting of all nodes; can be repeated", Values::setting);
    private final Option<Boolean> secure = flag(
            "--secure",
            "for a new cluster: use mutual TLS and ACLs, so each client needs a certificate and permissions");

    ClusterUpCommand() {
        super("up", "[N]", "start N nodes (default 1) and wait until all are ready");
    }

    @Override
    void check() throws WrongUsageException {
        super.check();
        refuseIf(
                !operand().matches("([1-9]\\d?)?"),
                "cluster up takes a number of nodes, 1 to 99, not '" + operand() + "'");
    }

    @Override
    int runLocally() throws WrongUsageException, IOException, InterruptedException {
        ClusterFolder folder = folder();
        String givenPort = port.or("").isEmpty() ? null : port.value();
        if (folder.nodes() > 0) {
            checkFits(folder, givenPort);
        } else {
            int count = operands.isEmpty() ? 1 : Integer.parseInt(operand());
            int basePort = basePort(givenPort, DefaultCluster.PORT, count, " for this number of nodes");
            folder =
                    ClusterFolder.create(folder.path(), count, basePort, secure.isGiven() ? "secure=yes" : "secure=no");
        }
        new ClusterStart(folder, MAX_START, err).all(id -> set.values());
        printStatus(folder);
        if (folder.isSecure()) {
            new ClusterAuthority(folder).printUser(ClusterAuthority.ADMIN, out);
        }
        return 0;
    }

    /** Refuses to start another cluster than the existing one. */
    private void checkFits(ClusterFolder folder, @Nullable String givenPort) {
        Path path = folder.path();
        if (!operands.isEmpty() && !operand().equals(Integer.toString(folder.nodes()))) {
            throw new StartRefusedException(
                    path + " contains a cluster of " + folder.nodes() + " nodes: use another --dir");
        }
        if (givenPort != null && !givenPort.equals(Integer.toString(folder.basePort()))) {
            throw new StartRefusedException("the cluster in " + path + " uses base port " + folder.basePort()
                    + ": use another --dir, or stop it and delete " + path);
        }
        if (set.isGiven()) {
            throw new StartRefusedException("--set is only for a new cluster: edit " + path
                    + "/node-*/server.properties, or use another --dir");
        }
        if (secure.isGiven() && !folder.isSecure()) {
            throw new StartRefusedException(
                    "the cluster in " + path + " is not secure: --secure is only for a new one, in another --dir");
        }
    }
}
