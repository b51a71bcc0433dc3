package io.highwater.cli;

import io.highwater.cli.copy.ChosenTopics;
import io.highwater.cli.copy.CopyRequest;
import io.highwater.cli.copy.Cutover;
import io.highwater.cli.copy.MoveLocks;
import io.highwater.cli.transfer.ClusterAccess;
import io.highwater.cli.transfer.ClusterRetries;
import java.io.IOException;
import java.util.Objects;

/** {@code highwater cutover}. */
final class CutoverCommand extends TransferCommand {
    private final TargetOptions target = new TargetOptions(this);
    private final Option<Boolean> compareAll = flag(
            "--compare-all",
            "compare all records, and not only the newest; with --dry-run, the source can stay in use");
    private final Option<Boolean> sourceLost =
            flag("--source-lost", "open the targets as they are, without asking the source");
    private final Option<Boolean> force =
            flag("--force", "go on although the two sides differ, or a group has members on either");

    CutoverCommand() {
        super(
                "cutover",
                "[SOURCE] [TARGET]",
                "end a move: copy the last records and offsets, compare, and open the targets",
                "0 if the targets are open and whole, 3 if they are opened with a shortfall that it prints, 1 if none is opened",
                "the source to come to rest, and for a partition that is unavailable");
    }

    @Override
    void check() throws WrongUsageException {
        target.check(!sourceLost.isGiven());
        exclude(sourceLost, compareAll);
    }

    @Override
    int transfer(ClusterRetries retries) throws WrongUsageException, IOException, InterruptedException {
        ChosenTopics chosen = target.chosen(CopyRequest.whole(target.source(), target.target(), force.isGiven()));
        try (ClusterAccess other = target.open(retries);
                ClusterAccess first = sourceLost.isGiven() && other != null ? null : open(retries)) {
            ClusterAccess to = Objects.requireNonNullElse(other, first);
            if (first == null || sourceLost.isGiven()) {
                MoveLocks.openWithoutSource(to, chosen, dryRun.isGiven());
                return 0;
            }
            return new Cutover(first, to, chosen, compareAll.isGiven(), dryRun.isGiven()).run();
        }
    }
}
