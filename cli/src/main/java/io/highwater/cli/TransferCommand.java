package io.highwater.cli;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.cli.backup.BackupConsole;
import io.highwater.cli.transfer.ClusterAccess;
import io.highwater.cli.transfer.ClusterRetries;
import io.highwater.cli.transfer.TopicFailure;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.internals.Topic;

/** What {@code copy}, {@code cutover} and {@code redrive} share. Their log is off, because they name each failure themselves. */
abstract class TransferCommand extends Command {
    private static final int DEFAULT_WAIT_SECONDS = 120;

    final ClusterOptions cluster = new ClusterOptions(this, ClusterOptions.LOCAL);
    final Option<Boolean> dryRun = flag("--dry-run", "say what it would do, and change nothing");
    private final Option<Long> waitMs;

    /** @param awaited follows "how long to wait for" */
    TransferCommand(String name, String operandUsage, String summary, String exitCodes, String awaited) {
        super(Jvm.CLIENT, "OFF", name, operandUsage, summary, exitCodes);
        waitMs = option(
                "--wait SECONDS",
                "how long to wait for " + awaited + "; by default " + DEFAULT_WAIT_SECONDS,
                Values::waitMs);
    }

    static void checkNames(Collection<String> topics) throws WrongUsageException {
        for (String topic : topics) {
            refuseIf(!Topic.isValid(topic), "'" + topic + "' is no valid name of a topic");
        }
    }

    /** The cluster of {@code --bootstrap-server}. */
    ClusterAccess open(ClusterRetries retries) throws WrongUsageException, InterruptedException {
        return ClusterAccess.open(cluster.namedOrLocal(true, Map.of()), retries);
    }

    /** Returns the exit code. */
    abstract int transfer(ClusterRetries retries) throws WrongUsageException, IOException, InterruptedException;

    @Override
    final int run() throws WrongUsageException, InterruptedException {
        try {
            return transfer(new ClusterRetries(
                    Duration.ofMillis(waitMs.or(TimeUnit.SECONDS.toMillis(DEFAULT_WAIT_SECONDS))),
                    new BackupConsole(out, err, false)));
        } catch (IOException | TopicFailure e) {
            throw new StartRefusedException(Phrases.printable(Reason.of(e)), e);
        }
    }
}
