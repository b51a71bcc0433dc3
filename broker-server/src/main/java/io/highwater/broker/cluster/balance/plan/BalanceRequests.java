package io.highwater.broker.cluster.balance.plan;

import java.util.HashMap;
import java.util.Map;

/**
 * What operators have asked for.
 *
 * @param drains by broker. A drain stays when its broker is empty, to keep new replicas away
 * @param balance whether replicas and leaders are to be evened out once
 * @param factors the replication factors that topics are to get, by name
 */
public record BalanceRequests(Map<Integer, Drain> drains, boolean balance, Map<String, Integer> factors) {
    /** Nothing was asked for. */
    public static final BalanceRequests NONE = new BalanceRequests(Map.of(), false, Map.of());

    /**
     * The options of one drain.
     *
     * @param unregister whether the broker is unregistered once it is empty and down
     * @param fewerRacks whether a partition may end up in fewer racks
     */
    public record Drain(boolean unregister, boolean fewerRacks) {}

    /** These requests and one more drain. One that stands keeps its options, and gains the new ones. */
    public BalanceRequests withDrain(int broker, Drain drain) {
        Map<Integer, Drain> more = new HashMap<>(drains);
        more.merge(
                broker,
                drain,
                (old, asked) -> new Drain(old.unregister || asked.unregister, old.fewerRacks || asked.fewerRacks));
        return new BalanceRequests(more, balance, factors);
    }

    /** These requests and the one to balance. */
    public BalanceRequests withBalance() {
        return new BalanceRequests(drains, true, factors);
    }
}
