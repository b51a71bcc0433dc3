package io.highwater.cli;

import io.highwater.cli.balance.BalanceSession;

/** {@code highwater can-stop}. */
final class CanStopCommand extends BalancerCommand {
    private final Option<Long> waitMs =
            option("--wait SECONDS", "wait up to this long until the node can stop", Values::waitMs);
    private final Option<Boolean> json = flag("--json", "print the answer as JSON");
    private int node;

    CanStopCommand() {
        super(
                "can-stop",
                "ID",
                "say whether a node can stop without harm to partitions or the quorum",
                "0 if it can, 3 if it cannot, 1 if the cluster refuses or does not answer");
    }

    @Override
    void check() throws WrongUsageException {
        node = nodeId();
    }

    @Override
    int run() throws WrongUsageException, InterruptedException {
        return runStep(false, json.isGiven());
    }

    @Override
    int step(BalanceSession session) throws InterruptedException {
        return session.canStop(node, waitMs.or(0L));
    }
}
