package io.highwater.cli;

import io.highwater.cli.client.ClusterConnection;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The options with which a command reaches a running cluster. */
final class ClusterOptions {
    static final String LOCAL = "the cluster; by default the local one";
    static final String CLIENT = "a client's settings, such as TLS, SASL and bootstrap.servers";

    final Option<String> servers;
    final Option<Path> file;

    private final Command command;

    ClusterOptions(Command command, String helpOfServers) {
        this(command, helpOfServers, CLIENT);
    }

    ClusterOptions(Command command, String helpOfServers, String helpOfFile) {
        this.command = command;
        this.servers = command.text("--bootstrap-server HOST:PORT", helpOfServers);
        this.file = command.option("--command-config FILE", helpOfFile, Values::path);
    }

    boolean isGiven() {
        return servers.isGiven() || file.isGiven();
    }

    /** For a command that works either on a node or on a cluster. */
    void exclude(NodeOptions node) throws WrongUsageException {
        for (Option<?> other : List.of(node.file, node.set)) {
            Command.refuseIf(
                    servers.isGiven() && other.isGiven(),
                    servers + " and " + other
                            + " do not go together; the settings of a client go into --command-config FILE");
            Command.exclude(file, other);
        }
    }

    /** What the options and the client's file say, with settings that override the file. They may name no cluster. */
    ClusterConnection client(Map<String, String> settings) {
        return ClusterConnection.of(servers.value(), file.value(), settings);
    }

    /** The cluster that the options or the file name. */
    ClusterConnection named() throws WrongUsageException {
        ClusterConnection client = client(Map.of());
        Command.refuseIf(
                !client.namesCluster(),
                command.name.split(" ", -1)[0] + " needs --bootstrap-server, because " + file.value()
                        + " has no bootstrap.servers");
        return client;
    }

    /** @param changes whether the command changes something, and so must not choose between two local clusters */
    ClusterConnection namedOrLocal(boolean changes, Map<String, String> settings) throws WrongUsageException {
        ClusterConnection client = client(settings);
        return client.namesCluster() ? client : client.at(command.otherwise.choose(changes, file.isGiven()));
    }
}
