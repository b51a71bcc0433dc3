package io.highwater.broker.net;

import io.highwater.broker.limits.quota.ClientRates;
import io.highwater.broker.metrics.NetworkMetrics;
import io.highwater.broker.time.Clock;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.quota.ClientQuotas;

/**
 * Objects that all listeners of a broker share.
 *
 * @param sockets the settings of connections
 * @param memory limits the memory of requests
 * @param costs limits the heap that they become
 * @param nodeCosts the same for the requests of other nodes, so that clients cannot stop replication
 * @param turns limits how many responses of unknown size are made at once
 * @param connections limits the number of connections
 * @param clientRates what clients with a quota use
 * @param metrics the network metrics
 * @param authorizer decides what clients may do
 * @param clock measures the timeouts and delays of connections
 */
public record NetworkContext(
        SocketSettings sockets,
        MemoryBudget memory,
        CostAccount costs,
        CostAccount nodeCosts,
        AnswerTurns turns,
        ConnectionLimits connections,
        ClientRates clientRates,
        NetworkMetrics metrics,
        Authorizer authorizer,
        Clock clock) {

    /** Adds the memory budget to the metrics. */
    public NetworkContext {
        metrics.watchMemory(memory::usedBytes, memory::limitBytes);
        metrics.watchCosts(
                () -> costs.usedBytes() + nodeCosts.usedBytes(), () -> costs.limitBytes() + nodeCosts.limitBytes());
    }

    /** Uses these quotas from now on. */
    public void follow(ClientQuotas quotas) {
        clientRates.follow(quotas);
        connections.addressRates().follow(quotas);
    }
}
