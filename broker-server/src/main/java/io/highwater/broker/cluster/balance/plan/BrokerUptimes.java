package io.highwater.broker.cluster.balance.plan;

import java.util.HashMap;
import java.util.Map;

/**
 * For how long brokers have been down, and for how long none has started or stopped. The metadata have no such times, so
 * they count from the start of this process at the earliest. Any thread.
 */
public final class BrokerUptimes {
    private final Map<Integer, Long> downSinceMs = new HashMap<>();
    private Map<Integer, Long> active = Map.of();
    private long changedMs;

    /** No broker has been seen yet. */
    public BrokerUptimes(long nowMs) {
        changedMs = nowMs;
    }

    /** These brokers can lead now. The map has their broker epochs, by id. */
    public synchronized void onBrokers(Map<Integer, Long> epochs, long nowMs) {
        if (!epochs.equals(active)) {
            active = Map.copyOf(epochs);
            changedMs = nowMs;
            downSinceMs.keySet().removeAll(epochs.keySet());
        }
    }

    /** For a broker that is down. It counts from the first question since the broker was last seen up. */
    public synchronized long downMs(int broker, long nowMs) {
        return active.containsKey(broker) ? 0 : nowMs - downSinceMs.computeIfAbsent(broker, id -> nowMs);
    }

    /** The time since the last change. */
    public synchronized long steadyMs(long nowMs) {
        return nowMs - changedMs;
    }
}
