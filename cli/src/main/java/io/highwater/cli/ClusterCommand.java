package io.highwater.cli;

import java.util.List;

/** {@code highwater cluster}. */
final class ClusterCommand extends CommandGroup {
    ClusterCommand() {
        super(
                Jvm.CONTROL,
                "INFO",
                "cluster",
                "COMMAND",
                "run several nodes on this machine in the background",
                "0 if it is done, 1 if not",
                new ClusterUpCommand(),
                new ClusterStep("user", "NAME", "make a certificate for one more user of a secure cluster"),
                new ClusterStep("status", "", "print id, pid, state, client address and HTTP address of each node"),
                new ClusterStep("bootstrap", "", "print the bootstrap servers for clients"),
                new ClusterStep("pids", "", "print the process ids of the running nodes, separated by commas"),
                new ClusterStep("stop", "ID", "shut a node down cleanly and wait until its process has ended"),
                new ClusterStep("kill", "ID", "end a node with SIGKILL and wait until its process has ended"),
                new ClusterStep("pause", "ID", "send SIGSTOP to a node; not on Windows"),
                new ClusterStep("resume", "ID", "send SIGCONT to a node; not on Windows"),
                new ClusterStep("start", "ID", "start a node again with its data and wait until it is ready"),
                new ClusterStep("down", "", "stop all nodes; the data stays, and the next `up` uses it again"));
    }

    @Override
    String details() {
        return """

        Node I listens for clients on PORT + 10*(I-1), its controller on the next port, and HTTP on the port
        after that. The settings of a node are in DIR/node-I/server.properties, its log in broker.log there.
        By default a topic has three replicas, or one on each node if there are fewer, and a write with
        acks=all needs more than half of them. The certificates of a secure cluster are in DIR/security, with
        a file of client settings for each user. admin.properties is for the user who may do everything.
        """;
    }

    @Override
    Command choose(CommandLine line) throws WrongUsageException {
        List<String> words = line.operands();
        words.removeIf(String::isEmpty);
        if (words.size() > 2) {
            throw new WrongUsageException(
                    "cluster " + words.get(0) + " takes one argument at most: what is '" + words.get(2) + "'?");
        }
        if (words.isEmpty() || words.get(0).equals("help")) {
            boolean asksMore = line.options().stream()
                    .anyMatch(given -> given.name().equals("--base-port")
                            ? words.isEmpty() || !given.value().matches("\\d*")
                            : !given.name().equals("--dir"));
            refuseIf(asksMore, "a command is missing, such as cluster up");
            return this;
        }
        return partNamed(line, "there is no command cluster " + words.get(0));
    }
}
