package io.highwater.broker.net;

import io.highwater.broker.api.Client;
import java.util.HashMap;
import java.util.Map;

/**
 * A {@link MemoryBudget} for each user and address that has connections. A request needs room there before it may wait for
 * the budget of all, so one client cannot stand first in its queue many times, nor fill it unless it is tiny. Any thread.
 */
final class ClientBudgets {
    /** With what each use may exceed it, this leaves others room even for large requests. */
    private static final int PART_OF_ALL = 3;

    /** However low the limit of all is, one client's ordinary requests do not wait for each other below this. */
    private static final long MIN_BYTES = 16 << 20;

    private final long limitBytes;
    private final Map<Client.Owner, Entry> byOwner = new HashMap<>();

    private record Entry(MemoryBudget budget, int connections) {}

    ClientBudgets(long limitOfAllBytes) {
        this.limitBytes = Math.max(MIN_BYTES, limitOfAllBytes / PART_OF_ALL);
    }

    /** {@link #leave} must be called later. */
    synchronized MemoryBudget join(Client.Owner owner) {
        Entry known = byOwner.get(owner);
        Entry next = known == null
                ? new Entry(new MemoryBudget(limitBytes), 1)
                : new Entry(known.budget, known.connections + 1);
        byOwner.put(owner, next);
        return next.budget;
    }

    synchronized void leave(Client.Owner owner) {
        byOwner.computeIfPresent(
                owner, (same, known) -> known.connections == 1 ? null : new Entry(known.budget, known.connections - 1));
    }
}
