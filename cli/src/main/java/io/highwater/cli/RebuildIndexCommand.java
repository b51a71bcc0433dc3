package io.highwater.cli;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.cli.client.ClusterConnection;
import io.highwater.tiering.rebuild.IndexRebuild;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.KafkaException;

/**
 * {@code highwater rebuild-index}: adds the segments in the tiered store to an index that has lost them. Unlike other
 * commands, it takes the settings of a node, for the store, and those of a client.
 */
final class RebuildIndexCommand extends Command {
    private static final int INCOMPLETE = 3;

    private final NodeOptions node = new NodeOptions(this, "the settings of a broker, which name the store");
    private final ClusterOptions running = new ClusterOptions(this, "the running cluster");
    private final Option<Boolean> execute = flag("--execute", "restore; without it, only show what would be restored");

    RebuildIndexCommand() {
        super(
                Jvm.PLAIN,
                "WARN",
                "rebuild-index",
                "",
                "restore the index of tiered storage, __remote_log_metadata, from its store",
                "0 on success, 1 if it has stopped, 3 if the store lacks records or something stays unchecked");
    }

    @Override
    void check() throws WrongUsageException {
        refuseIf(
                !node.isGiven() || !running.isGiven(),
                name + " needs --bootstrap-server HOST:PORT, and -c FILE of a broker");
    }

    @Override
    int run() throws WrongUsageException, InterruptedException {
        BrokerConfig config = node.config();
        ClusterConnection cluster = running.named();
        boolean writes = execute.isGiven();
        var unused = cluster.confirm(out::println);
        IndexRebuild.Result result;
        try {
            result = IndexRebuild.run(cluster.settings(), config.raw(), config.nodeId(), writes, out::println);
        } catch (IOException | ExecutionException | KafkaException e) {
            throw new StartRefusedException("rebuild-index has stopped, and can be repeated: " + Reason.of(e), e);
        }
        out.printf(
                "Partitions: %d, segments %s: %d, faults: %d%n",
                result.partitions(), writes ? "restored" : "to restore", result.segments(), result.faults());
        if (!writes && result.segments() > 0) {
            out.println("Nothing was changed. Add --execute to restore them.");
        }
        return result.faults() > 0 ? INCOMPLETE : 0;
    }
}
