package io.highwater.cli;

import io.highwater.broker.boot.Broker;
import io.highwater.broker.boot.NodeFormatting;
import io.highwater.broker.boot.NodeHost;
import io.highwater.broker.boot.Preparation;
import io.highwater.broker.boot.StopRequest;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.cli.apply.ClusterFile;
import io.highwater.cli.image.PreparingFiles;
import io.highwater.cli.prepare.FilePreparation;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** {@code highwater start}: runs one broker in the foreground until a signal or a fatal error. */
final class StartCommand extends Command {
    final NodeOptions node = new NodeOptions(this, NodeOptions.FILE);
    final Option<Boolean> format = flag(
            "--format",
            "format empty log directories first, for the cluster that highwater.cluster.id names. Only for a"
                    + " node's first start: later, an empty directory may be a disk that is not mounted");
    final VoterOptions voters = new VoterOptions(this, meaning -> "with --format: " + meaning);

    private final Option<Path> apply = applyOption(this);

    StartCommand() {
        super(
                Jvm.NODE,
                "INFO",
                "start",
                "",
                "run one node in the foreground; a single node formats its log directories at its first start",
                "0 after a clean stop, 1 if it cannot start or has failed");
        node.set.alias("--override");
    }

    /** The same for each command that starts brokers. */
    static Option<Path> applyOption(Command command) {
        return command.option(
                "--apply FILE",
                "create the topics, ACLs and quotas of this YAML file that the cluster has never had, before it is ready",
                Values::path);
    }

    /** The file of that option; null without one. */
    static @Nullable Path fileOf(Option<Path> apply) throws WrongUsageException {
        refuseIf(apply.values().size() > 1, apply + " takes one file");
        return apply.value();
    }

    @Override
    void prepareProcess(List<String> words) {
        ForegroundNode.prepareProcess();
    }

    @Override
    void check() throws WrongUsageException {
        refuseIf(voters.value != null && !format.isGiven(), name + " takes initial controllers only with --format");
    }

    @Override
    int run() throws InterruptedException, WrongUsageException {
        Path file = fileOf(apply);
        return ForegroundNode.run(stop -> start(file, stop));
    }

    private Broker start(@Nullable Path file, StopRequest stop) {
        BrokerConfig config = node.config();
        ClusterFile files = PreparingFiles.of(file, Container.IS_ENTRY ? System.getenv() : Map.of());
        Preparation preparation = files == null ? null : FilePreparation.ofNode(files, config);
        if (format.isGiven()) {
            NodeFormatting.format(config, voters.value);
        }
        Broker broker = Broker.start(config, node.origin(), stop, NodeHost.ofProcess(null, preparation));
        // A container does not know the addresses at which a person reaches it.
        if (broker.isNew() && config.isBroker() && !Container.IS_ENTRY) {
            err.print(FirstSteps.of(config, broker.ports()));
        }
        return broker;
    }
}
