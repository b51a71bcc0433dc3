package io.highwater.cli;

import io.highwater.cli.copy.ChosenTopics;
import io.highwater.cli.copy.CopyRequest;
import io.highwater.cli.copy.Follow;
import io.highwater.cli.copy.TopicCopy;
import io.highwater.cli.transfer.ClusterAccess;
import io.highwater.cli.transfer.ClusterRetries;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;

/** {@code highwater copy}. */
final class CopyCommand extends TransferCommand {
    private final TargetOptions target = new TargetOptions(this);
    private final Option<Boolean> follow =
            flag("--follow", "keep copying, with the offsets of groups, and lock the targets until highwater cutover");
    private final Option<InetSocketAddress> metrics = option(
            "--metrics HOST:PORT", "with --follow: serve the lag to Prometheus at /metrics", CopyCommand::addressOf);
    private final TimeOptions times = new TimeOptions(this);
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
    private final Option<Boolean> wayBack =
            flag("--way-back", "leave out the records that were copied from the target");
    private final Option<Boolean> force = flag(
            "--force",
            "copy although the target would delete records, replace their timestamps, or differ from the source");

    CopyCommand() {
        super(
                "copy",
                "[SOURCE] [TARGET]",
                "copy the committed records of topics to another topic or cluster, or go on with that",
                "0 if all committed records are copied, 3 if some are gone or left for the next run, 1 after a failure",
                "a partition that is unavailable");
    }

    @Override
    void check() throws WrongUsageException {
        target.check(true);
        exclude(times.from, offset);
        for (Option<?> other : List.of(times.until, endOffset, again)) {
            exclude(follow, other);
        }
        refuseIf(metrics.isGiven() && !follow.isGiven(), "--metrics needs --follow");
        refuseIf(times.range().fromMs() == Long.MAX_VALUE, "--from end leaves nothing to copy");
        refuseIf(endOffset.or(Long.MAX_VALUE) <= offset.or(0L), "--end-offset must be above the first offset");
    }

    @Override
    int transfer(ClusterRetries retries) throws WrongUsageException, IOException, InterruptedException {
        String choice = Stream.of(times.from, times.until, partition, offset, endOffset, repartition)
                .filter(Option::isGiven)
                .map(option -> " " + option + "=" + option.value())
                .collect(Collectors.joining());
        ChosenTopics chosen = target.chosen(new CopyRequest(
                target.source(),
                target.target(),
                partition.value(),
                offset.value(),
                endOffset.or(Long.MAX_VALUE),
                times.range(),
                repartition.isGiven(),
                choice,
                again.isGiven(),
                force.isGiven(),
                wayBack.isGiven()));
        try (ClusterAccess source = open(retries);
                ClusterAccess other = target.open(retries)) {
            ClusterAccess to = other == null ? source : other;
            return follow.isGiven() && !dryRun.isGiven()
                    ? new Follow(source, to, chosen).run(metrics.value())
                    : new TopicCopy(source, to, chosen).run(dryRun.isGiven(), follow.isGiven());
        }
    }

    private static InetSocketAddress addressOf(String text) throws WrongUsageException {
        String host = Utils.getHost(text);
        Integer port = text.matches(".*:\\d{1,5}") ? Utils.getPort(text) : null;
        if (host == null || host.isEmpty() || port == null || port < 1 || port > 0xffff) {
            throw new WrongUsageException("--metrics takes HOST:PORT, not " + text);
        }
        return new InetSocketAddress(host, port);
    }

    private static long offsetOf(String option, String text, String pattern) throws WrongUsageException {
        refuseIf(!text.matches(pattern), option + " takes a number, not " + text);
        return Long.parseLong(text);
    }
}
