package io.highwater.cli;

import io.highwater.cli.copy.Redrive;
import io.highwater.cli.copy.RedriveRequest;
import io.highwater.cli.transfer.ClusterAccess;
import io.highwater.cli.transfer.ClusterRetries;
import java.io.IOException;
import java.util.Set;

/** {@code highwater redrive}. */
final class RedriveCommand extends TransferCommand {
    private final TimeOptions times = new TimeOptions(this);
    private final Option<String> groups =
            text("--group NAME", "only the letters of this group or connector; can be repeated");
    private final Option<String> topics =
            text("--topic NAME", "only the letters for records of this topic; can be repeated");
    private final Option<Boolean> useCopies =
            flag("--use-copies", "if retention has deleted an original, send the key and value that its letter has");
    private final Option<Boolean> again = flag("--again", "also send the originals that an earlier run has sent");
    private final Option<Boolean> force = flag(
            "--force",
            "also send a record that replaces a newer value in a compacted topic, or that is newer than its letter");

    RedriveCommand() {
        super(
                "redrive",
                "DEAD_LETTER_TOPIC",
                "send the original record of each dead letter to its partition again, once",
                "0 if all are sent, 3 if some are gone or held back, 1 after a failure",
                "a partition that is unavailable");
    }

    @Override
    void check() throws WrongUsageException {
        refuseIf(operands.isEmpty(), "redrive needs a topic");
        checkNames(operands);
        var unused = times.range();
    }

    @Override
    int transfer(ClusterRetries retries) throws WrongUsageException, IOException, InterruptedException {
        RedriveRequest request = new RedriveRequest(
                operands.get(0),
                Set.copyOf(groups.values()),
                Set.copyOf(topics.values()),
                times.range(),
                useCopies.isGiven(),
                again.isGiven(),
                force.isGiven());
        try (ClusterAccess access = open(retries)) {
            return new Redrive(access, request).run(dryRun.isGiven());
        }
    }
}
