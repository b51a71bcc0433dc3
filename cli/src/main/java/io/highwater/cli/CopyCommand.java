package io.highwater.cli;

import io.highwater.cli.client.ClusterConnection;
import io.highwater.cli.client.InternalTopics;
import io.highwater.cli.copy.ClusterAccess;
import io.highwater.cli.copy.CopyRequest;
import io.highwater.cli.copy.TopicCopy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code highwater copy}. */
final class CopyCommand extends TransferCommand {
    private final Option<String> toServers =
            text("--to-bootstrap-server HOST:PORT", "the cluster of the target; by default that of the source");
    private final Option<Path> toFile = option(
            "--to-command-config FILE",
            "a client's settings for the target; another cluster gets none of --command-config",
            Values::path);
    private final Option<Integer> partition = option(
            "--partition NUMBER", "only this partition", text -> Values.number(text, "--partition takes a number"));
    private final Option<Long> offset = option(
            "--offset NUMBER",
            "begin at this offset in each partition; a negative number counts from the end",
            text -> offsetOf("--offset", text, "\\d{1,18}|-[1-9]\\d{0,17}"));
    private final Option<Long> endOffset = option(
            "--end-offset NUMBER",
            "stop before this offset in each partition",
            text -> offsetOf("--end-offset", text, "\\d{1,18}"));
    private final Option<Boolean> repartition = flag(
            "--repartition", "put each key where Java's producer puts it, as another number of partitions requires");
    private final Option<Boolean> again =
            flag("--again", "also copy what an earlier run with these options has copied");
    private final Option<Boolean> force =
            flag("--force", "copy although the target would delete records or replace their timestamps");

    CopyCommand() {
        super(
                "copy",
                "SOURCE [TARGET]",
                "copy the committed records of a topic to another topic or cluster, or go on with that",
                "0 if all committed records are copied, 3 if some are gone or left for the next run, 1 after a failure");
    }

    @Override
    void check() throws WrongUsageException {
        super.check();
        exclude(from, offset);
        refuseIf(operands.size() == 1 && !hasOtherCluster(), "copy needs a target topic, or --to-bootstrap-server");
        refuseIf(InternalTopics.contains(target()), target() + " is internal, and cannot be the target");
        refuseIf(times().fromMs() == Long.MAX_VALUE, "--from end leaves nothing to copy");
        refuseIf(endOffset.or(Long.MAX_VALUE) <= offset.or(0L), "--end-offset must be above the first offset");
    }

    @Override
    int transfer(ClusterAccess source) throws WrongUsageException, IOException, InterruptedException {
        String choice = Stream.of(from, until, partition, offset, endOffset, repartition)
                .filter(Option::isGiven)
                .map(option -> " " + option + "=" + option.value())
                .collect(Collectors.joining());
        CopyRequest request = new CopyRequest(
                operands.get(0),
                target(),
                partition.value(),
                offset.value(),
                endOffset.or(Long.MAX_VALUE),
                times(),
                repartition.isGiven(),
                choice,
                again.isGiven(),
                force.isGiven());
        try (ClusterAccess other = hasOtherCluster() ? ClusterAccess.open(otherCluster(), source.retries()) : null) {
            return new TopicCopy(source, other == null ? source : other, request).run(dryRun.isGiven());
        }
    }

    private ClusterConnection otherCluster() throws WrongUsageException {
        ClusterConnection named = ClusterConnection.of(toServers.value(), toFile.value());
        refuseIf(
                !named.namesCluster(),
                "copy needs --to-bootstrap-server, because " + toFile.value() + " has no bootstrap.servers");
        return named;
    }

    private boolean hasOtherCluster() {
        return toServers.isGiven() || toFile.isGiven();
    }

    private String target() {
        return operands.get(operands.size() - 1);
    }

    private static long offsetOf(String option, String text, String pattern) throws WrongUsageException {
        refuseIf(!text.matches(pattern), option + " takes a number, not " + text);
        return Long.parseLong(text);
    }
}
