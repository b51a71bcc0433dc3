package io.highwater.cli;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.cli.backup.BackupConsole;
import io.highwater.cli.copy.ClusterAccess;
import io.highwater.cli.copy.TimeRange;
import io.highwater.cli.restore.ClusterRetries;
import io.highwater.text.Phrases;
import io.highwater.text.TimeReader;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.internals.Topic;

/** What {@code copy} and {@code redrive} share. Their log is off, because they name each failure themselves. */
abstract class TransferCommand extends Command {
    private static final int DEFAULT_WAIT_SECONDS = 120;

    final ClusterOptions cluster = new ClusterOptions(this, ClusterOptions.LOCAL);
    final Option<String> from = text("--from TIME", "begin at this time");
    final Option<String> until = text("--until TIME", "leave out what has a later timestamp");
    final Option<Boolean> dryRun = flag("--dry-run", "say what it would do, and change nothing");
    private final Option<Long> waitMs = option(
            "--wait SECONDS",
            "how long to wait for a partition that is unavailable; by default " + DEFAULT_WAIT_SECONDS,
            Values::waitMs);

    TransferCommand(String name, String operandUsage, String summary, String exitCodes) {
        super(Jvm.CLIENT, "OFF", name, operandUsage, summary, exitCodes);
    }

    @Override
    void check() throws WrongUsageException {
        refuseIf(operands.isEmpty(), name + " needs a topic");
        for (String topic : operands) {
            refuseIf(!Topic.isValid(topic), "'" + topic + "' is no valid name of a topic");
        }
        TimeRange times = times();
        refuseIf(
                times.untilMs() == Long.MIN_VALUE || times.untilMs() < times.fromMs(),
                "--until is before the time at which it begins");
    }

    TimeRange times() throws WrongUsageException {
        return TimeRange.of(
                ConsumeCommand.timeOf("--from", from.or("start"), TimeReader::begin),
                ConsumeCommand.timeOf("--until", until.or("end"), TimeReader::end));
    }

    /** Returns the exit code. */
    abstract int transfer(ClusterAccess access) throws WrongUsageException, IOException, InterruptedException;

    @Override
    final int run() throws WrongUsageException, InterruptedException {
        ClusterRetries retries = new ClusterRetries(
                Duration.ofMillis(waitMs.or(TimeUnit.SECONDS.toMillis(DEFAULT_WAIT_SECONDS))),
                new BackupConsole(out, err, false));
        try (ClusterAccess access = ClusterAccess.open(cluster.namedOrLocal(true, Map.of()), retries)) {
            return transfer(access);
        } catch (IOException e) {
            throw new StartRefusedException(Phrases.printable(Reason.of(e)), e);
        }
    }
}
