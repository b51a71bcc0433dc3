package io.highwater.broker.cluster.balance;

import io.highwater.broker.cluster.balance.plan.MoveStatus;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The answer to {@link BalanceCommand.Kind#STATUS}.
 *
 * @param balance {@code asked} while a request to balance stands, {@code done} after it was fulfilled, a sentence if it could
 *     not be, or else null
 * @param factors the replication factors that topics have yet to reach
 * @param automatic whether replicas move unasked
 * @param activeController whether there is one. Without it nothing moves, and the rest may be out of date
 * @param brokers the ids of those that are registered or have a replica
 * @param cordoned those of them that get no new replicas
 */
public record BalanceReport(
        List<Draining> drains,
        @Nullable String balance,
        Map<String, Integer> factors,
        boolean automatic,
        boolean activeController,
        List<Integer> brokers,
        List<Integer> cordoned,
        MoveStatus moves) {
    /**
     * A broker that is asked to drain.
     *
     * @param replicas those that it still has
     * @param running whether it is neither fenced nor shutting down
     */
    public record Draining(int broker, int replicas, boolean running, boolean unregister) {}
}
