package io.highwater.cli;

import io.highwater.broker.cluster.balance.plan.BalanceRequests.Drain;
import io.highwater.cli.balance.BalanceSession;

/** {@code highwater drain}, which has the options of {@code balance}, and two more. */
final class DrainCommand extends BalanceCommand {
    private final Option<Boolean> unregister =
            flag("--unregister", "unregister the broker once it is empty and stopped");
    private final Option<Boolean> fewerRacks =
            flag("--allow-fewer-racks", "accept that partitions end up in fewer racks");
    private int node;

    DrainCommand() {
        super("drain", "ID", "move all replicas off a broker, alive or dead");
    }

    @Override
    void check() throws WrongUsageException {
        node = status.isGiven() && operands.isEmpty() ? 0 : nodeId();
        super.check();
        exclude(status, unregister, fewerRacks);
        exclude(cancel, unregister, fewerRacks);
    }

    @Override
    int move(BalanceSession session) throws InterruptedException {
        if (cancel.isGiven()) {
            return session.cancel(node);
        }
        Drain drain = new Drain(unregister.isGiven(), fewerRacks.isGiven());
        return dryRun.isGiven() ? session.dryRun(node, drain) : session.drain(node, drain, !noWait.isGiven());
    }
}
