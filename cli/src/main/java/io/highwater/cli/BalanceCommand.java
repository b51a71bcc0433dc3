package io.highwater.cli;

import io.highwater.cli.balance.BalanceSession;

/** {@code highwater balance}. */
class BalanceCommand extends BalancerCommand {
    final Option<Boolean> dryRun = flag("--dry-run", "print moves, bytes and time, and change nothing");
    final Option<Boolean> noWait = flag("--no-wait", "store the request, and return");
    final Option<Boolean> status = flag(
            "--status",
            "print the requests, and how far the moves are" + (operandUsage.isEmpty() ? "" : "; needs no ID"));
    final Option<Boolean> cancel = flag("--cancel", "delete the request, and cancel its moves");
    private final Option<Boolean> json = flag("--json", "print JSON, one object on each line");

    BalanceCommand() {
        this("balance", "", "even out replicas and leaders over the brokers");
    }

    BalanceCommand(String name, String operandUsage, String summary) {
        super(
                name,
                operandUsage,
                summary,
                "0 if it is done, 1 if the cluster refuses or does not answer, 3 if the work is not done");
    }

    @Override
    void check() throws WrongUsageException {
        exclude(status, cancel, dryRun, noWait);
        exclude(cancel, dryRun, noWait);
        exclude(dryRun, noWait);
    }

    @Override
    final int run() throws WrongUsageException, InterruptedException {
        return runStep(!dryRun.isGiven() && !status.isGiven(), json.isGiven());
    }

    @Override
    final int step(BalanceSession session) throws InterruptedException {
        if (status.isGiven()) {
            return session.status();
        }
        session.nameCluster();
        return move(session);
    }

    int move(BalanceSession session) throws InterruptedException {
        if (cancel.isGiven()) {
            return session.cancel(null);
        }
        return dryRun.isGiven() ? session.dryRun(0, null) : session.balance(!noWait.isGiven());
    }
}
