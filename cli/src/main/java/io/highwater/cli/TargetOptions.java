package io.highwater.cli;

import io.highwater.cli.client.ClusterConnection;
import io.highwater.cli.client.InternalTopics;
import io.highwater.cli.copy.ChosenTopics;
import io.highwater.cli.copy.CopyRequest;
import io.highwater.cli.transfer.ClusterAccess;
import io.highwater.cli.transfer.ClusterRetries;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The topics and the second cluster of {@code copy} and {@code cutover}. */
final class TargetOptions {
    private final Command command;
    private final Option<String> toServers;
    private final Option<Path> toFile;
    private final Option<String> topics;
    private final Option<Boolean> all;

    TargetOptions(Command command) {
        this.command = command;
        this.toServers = command.text(
                "--to-bootstrap-server HOST:PORT", "the cluster of the target; by default that of the source");
        this.toFile = command.option(
                "--to-command-config FILE",
                "a client's settings for the target; another cluster gets none of --command-config",
                Values::path);
        this.topics = command.text("--topics LIST", "in place of SOURCE: these topics, separated by commas");
        this.all = command.flag("--all", "in place of SOURCE: all topics but the internal ones");
    }

    /** @param needsSource whether the source is used, so that it must differ from the target */
    void check(boolean needsSource) throws WrongUsageException {
        List<String> operands = command.operands;
        Command.exclude(topics, all);
        boolean hasMany = topics.isGiven() || all.isGiven();
        Command.refuseIf(operands.isEmpty() && !hasMany, command.name + " needs a topic, --topics or --all");
        Command.refuseIf(!operands.isEmpty() && hasMany, "name one topic, or use --topics or --all");
        Command.refuseIf(
                needsSource && operands.size() < 2 && !hasOtherCluster(),
                command.name + " needs " + (hasMany ? "" : "a target topic, or ") + "--to-bootstrap-server");
        TransferCommand.checkNames(hasMany ? Values.items(topics) : operands);
        for (String name : hasMany ? Values.items(topics) : List.of(target())) {
            Command.refuseIf(InternalTopics.contains(name), name + " is internal, and cannot be the target");
        }
    }

    /** Empty with several topics. */
    String source() {
        return command.operands.isEmpty() ? "" : command.operands.getFirst();
    }

    String target() {
        return command.operands.isEmpty() ? "" : command.operands.getLast();
    }

    ChosenTopics chosen(CopyRequest request) {
        return new ChosenTopics(request, command.operands.isEmpty() ? new TreeSet<>(Values.items(topics)) : null);
    }

    /** Null if the target is in the cluster of the source. */
    @Nullable
    ClusterAccess open(ClusterRetries retries) throws WrongUsageException, InterruptedException {
        if (!hasOtherCluster()) {
            return null;
        }
        ClusterConnection named = ClusterConnection.of(toServers.value(), toFile.value());
        Command.refuseIf(
                !named.namesCluster(),
                command.name + " needs --to-bootstrap-server, because " + toFile.value() + " has no bootstrap.servers");
        return ClusterAccess.open(named, retries);
    }

    private boolean hasOtherCluster() {
        return toServers.isGiven() || toFile.isGiven();
    }
}
