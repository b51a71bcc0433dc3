package io.highwater.cli;

import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.cluster.balance.state.MoveJson;
import io.highwater.cli.balance.BalanceClient;
import io.highwater.cli.balance.BalanceSession;
import io.highwater.text.Phrases;
import java.util.Map;

/** What {@code drain}, {@code balance} and {@code can-stop} share: each chooses a step of a {@link BalanceSession}. */
abstract class BalancerCommand extends Command {
    private final ClusterOptions cluster = new ClusterOptions(this, ClusterOptions.LOCAL);

    BalancerCommand(String name, String operandUsage, String summary, String exitCodes) {
        super(Jvm.PLAIN, "ERROR", name, operandUsage, summary, exitCodes);
    }

    abstract int step(BalanceSession session) throws InterruptedException;

    final int nodeId() throws WrongUsageException {
        refuseIf(operands.isEmpty(), name + " needs a node id");
        return Values.number(operands.get(0), name + " takes a node id");
    }

    final int runStep(boolean changes, boolean json) throws WrongUsageException, InterruptedException {
        try (BalanceClient client = new BalanceClient(cluster.namedOrLocal(changes, Map.of()))) {
            return step(new BalanceSession(client, out, json));
        } catch (BalanceClient.Failure | StartRefusedException e) {
            String reason = String.valueOf(e.getMessage());
            if (json) {
                out.println(Phrases.printable(MoveJson.write(Map.of("error", reason))));
            }
            shell.note(reason);
            return 1;
        }
    }
}
