package io.highwater.cli;

import io.highwater.broker.boot.StartRefusedException;
import io.highwater.cli.local.BackgroundNodes;
import io.highwater.cli.local.ClusterAuthority;
import io.highwater.cli.local.ClusterFolder;
import io.highwater.cli.local.ClusterStart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;

/** A subcommand of {@code highwater cluster}. */
class ClusterStep extends LocalCommand {
    static final Duration MAX_START = Duration.ofSeconds(60);

    private final Option<String> dir =
            text("--dir DIR", "for settings, data and logs; by default HIGHWATER_CLUSTER_DIR, or highwater-cluster");
    final Option<String> port = text(
            "--base-port PORT",
            name.equals("cluster up") ? "for a new cluster: the first port; by default " + DefaultCluster.PORT : "");

    ClusterStep(String verb, String operandUsage, String summary) {
        super(jvmOf(verb), "cluster " + verb, operandUsage, summary, "");
    }

    private static Jvm jvmOf(String verb) {
        return switch (verb) {
            case "up", "start" -> Jvm.STARTER;
            case "user" -> Jvm.CONTROL;
            default -> Jvm.URGENT;
        };
    }

    /** Released versions accept an operand and {@code --base-port} in each subcommand. */
    @Override
    final int maxOperands() {
        return 1;
    }

    @Override
    void check() throws WrongUsageException {
        refuseIf(operand().startsWith("-"), "unknown option " + operand());
        refuseIf(!port.or("").matches("\\d*"), "--base-port is a number, not '" + port.value() + "'");
    }

    @Override
    int runLocally() throws WrongUsageException, IOException, InterruptedException {
        if (port.help.isEmpty() && !port.or("").isEmpty()) {
            shell.note("--base-port is ignored: it is for cluster up");
        }
        if (operandUsage.isEmpty() && !operands.isEmpty()) {
            shell.note("'" + operand() + "' is ignored: " + name + " is for all nodes");
        }
        ClusterFolder folder = folder();
        BackgroundNodes nodes = new BackgroundNodes(folder);
        switch (name) {
            case "cluster user" -> addUser(folder, operand());
            case "cluster status" -> printStatus(folder);
            case "cluster bootstrap" -> out.println(folder.bootstrapServers());
            case "cluster pids" ->
                out.println(nodes.running().values().stream()
                        .map(process -> Long.toString(process.pid()))
                        .collect(Collectors.joining(",")));
            case "cluster stop" -> nodes.stop(idIn(folder));
            case "cluster kill" -> nodes.kill(idIn(folder));
            case "cluster pause" -> nodes.setPaused(idIn(folder), true);
            case "cluster resume" -> nodes.setPaused(idIn(folder), false);
            case "cluster start" -> new ClusterStart(folder, MAX_START, err).one(idIn(folder));
            case "cluster down" -> nodes.stopAll();
            default -> throw new IllegalStateException(name + " has no action");
        }
        return 0;
    }

    final String operand() {
        return operands.isEmpty() ? "" : operands.get(0);
    }

    final ClusterFolder folder() throws IOException {
        return ClusterFolder.read(Path.of(dir.or(DefaultCluster.clusterDir())));
    }

    private void addUser(ClusterFolder folder, String user) throws WrongUsageException, IOException {
        if (!folder.isSecure()) {
            throw new StartRefusedException("users are for secure clusters: highwater cluster up --secure");
        }
        refuseIf(!user.matches("[\\w.-]+"), "a user has a name of letters, digits, dots, dashes, not '" + user + "'");
        ClusterAuthority authority = new ClusterAuthority(folder);
        authority.addUser(user);
        authority.printUser(user, out);
    }

    /** The node that the operand names. */
    private int idIn(ClusterFolder folder) throws WrongUsageException {
        if (folder.nodes() == 0) {
            throw new StartRefusedException(noCluster(folder) + ": start one with highwater cluster up");
        }
        refuseIf(
                operands.isEmpty(),
                "which node? Its id is missing: the nodes in " + folder.path() + " are 1 to " + folder.nodes());
        if (!operand().matches("\\d{1,9}") || !folder.ids().contains(Integer.valueOf(operand()))) {
            throw new StartRefusedException(
                    "no node '" + operand() + "' in " + folder.path() + ": its nodes are 1 to " + folder.nodes());
        }
        return Integer.parseInt(operand());
    }

    final void printStatus(ClusterFolder folder) throws IOException {
        if (folder.nodes() == 0) {
            err.println("highwater: " + noCluster(folder));
        }
        BackgroundNodes nodes = new BackgroundNodes(folder);
        for (int id : folder.ids()) {
            out.println(nodes.status(id));
        }
    }

    private static String noCluster(ClusterFolder folder) {
        boolean hasDemo = Files.exists(Path.of(DemoCommand.DIR, "cluster"));
        return "no cluster in " + folder.path() + (hasDemo ? " (for the demo, add --dir " + DemoCommand.DIR + ")" : "");
    }
}
