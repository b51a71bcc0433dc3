package io.highwater.broker.api.telemetry.store;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The clients that have sent telemetry requests lately. To forget one does no harm, because its subscription id can be
 * computed again. No Caffeine: every client comes here, and loading it would hold up an event loop. Any thread.
 */
final class ClientInstances {
    /** As in Kafka. One more pushes out the one that has been silent longest. */
    static final int MAX_INSTANCES = 16_384;

    private final Map<Uuid, ClientInstance> byId = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Uuid, ClientInstance> eldest) {
            return size() > MAX_INSTANCES;
        }
    };

    /** The newest instance of each open connection; it is forgotten when the connection ends. */
    private final Map<String, Uuid> byConnection = new HashMap<>();

    /** Of all instances. */
    private Subscriptions source = new Subscriptions();

    /** Null if it is unknown, has expired, or is from other subscriptions. */
    synchronized @Nullable ClientInstance find(Uuid id, Subscriptions current, long nowMs) {
        ClientInstance found = byId.get(id);
        return found != null && found.isFrom(current) && !found.isExpired(nowMs) ? found : null;
    }

    void put(Uuid id, ClientInstance instance, TelemetryClient client) {
        String connection = client.connectionId();
        boolean isNewConnection;
        synchronized (this) {
            if (!instance.isFrom(source)) {
                byId.clear(); // they are of no use any more, and would keep their subscriptions
                source = instance.source();
            }
            byId.put(id, instance);
            isNewConnection = byConnection.put(connection, id) == null;
        }
        if (isNewConnection) {
            client.closed().onComplete(closed -> onClosed(connection));
        }
    }

    private synchronized void onClosed(String connection) {
        byId.remove(byConnection.remove(connection));
    }

    synchronized int count(long nowMs) {
        byId.values().removeIf(instance -> instance.isExpired(nowMs));
        return byId.size();
    }
}
