package io.highwater.broker.cli;

import io.highwater.broker.boot.Broker;
import io.highwater.broker.boot.NodeFormatting;
import io.highwater.broker.boot.StopRequest;
import io.highwater.broker.config.BrokerConfig;
import java.util.List;

/** {@code highwater start}: runs one broker in the foreground until a signal or a fatal error. */
final class StartCommand extends Command {
    final NodeOptions node = new NodeOptions(this, NodeOptions.FILE);
    final Option<Boolean> format = flag(
            "--format",
            "format empty log directories first, for the cluster that highwater.cluster.id names. Only for a"
                    + " node's first start: later, an empty directory may be a disk that is not mounted");
    final VoterOptions voters = new VoterOptions(this, meaning -> "with --format: " + meaning);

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

    @Override
    void prepareProcess(List<String> words) {
        ForegroundNode.prepareProcess();
    }

    @Override
    void check() throws WrongUsageException {
        refuseIf(voters.value != null && !format.isGiven(), name + " takes initial controllers only with --format");
    }

    @Override
    int run() throws InterruptedException {
        return ForegroundNode.run(this::start);
    }

    private Broker start(StopRequest stop) {
        BrokerConfig config = node.config();
        if (format.isGiven()) {
            NodeFormatting.format(config, voters.value);
        }
        Broker broker = Broker.start(config, node.origin(), stop);
        // A container does not know the addresses at which a person reaches it.
        if (broker.isNew() && config.isBroker() && !Container.IS_ENTRY) {
            err.print(FirstSteps.of(config, broker.ports()));
        }
        return broker;
    }
}
