package io.highwater.broker.net;

import io.highwater.broker.api.LongWork;
import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.limits.quota.ClientRates;
import io.highwater.broker.metrics.NetworkMetrics;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.quota.ClientQuotas;
import io.highwater.scheduling.Clock;

/**
 * Objects that all listeners of a broker share.
 *
 * @param sockets the settings of connections
 * @param memory the budget of the node
 * @param longWork the queue for work that must not run on an event loop
 * @param connections limits the number of connections
 * @param clientRates what clients with a quota use
 * @param metrics the network metrics
 * @param refusals counts what clients are refused
 * @param authorizer decides what clients may do
 * @param clock measures the timeouts and delays of connections
 */
public record NetworkContext(
        SocketSettings sockets,
        MemoryBudget memory,
        LongWork longWork,
        ConnectionLimits connections,
        ClientRates clientRates,
        NetworkMetrics metrics,
        ClientRefusals refusals,
        Authorizer authorizer,
        Clock clock) {

    /** Adds the memory budget to the metrics. */
    public NetworkContext {
        MemoryPool frames = memory.pool(Pool.FRAMES);
        MemoryPool requests = memory.pool(Pool.REQUESTS);
        metrics.watchMemory(frames::usedBytes, frames::maxBytes);
        metrics.watchCosts(requests::usedBytes, requests::maxBytes);
    }

    /** Uses these quotas from now on. */
    public void follow(ClientQuotas quotas) {
        clientRates.follow(quotas);
        connections.addressRates().follow(quotas);
    }
}
