package io.highwater.broker.metrics;

import com.sun.management.GarbageCollectionNotificationInfo;
import com.sun.management.GcInfo;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.openmbean.CompositeData;

/**
 * Counts by how much each memory pool has grown, between collections and during them. One for the JVM, which listens
 * from the first scrape on. Any thread.
 */
final class PoolAllocations {
    static final PoolAllocations OF_JVM = listening();

    private final Map<String, Long> usedBytes = new HashMap<>();
    private final Map<String, Long> allocatedBytes = new TreeMap<>();

    private static PoolAllocations listening() {
        PoolAllocations allocations = new PoolAllocations();
        ManagementFactory.getMemoryPoolMXBeans()
                .forEach(pool ->
                        allocations.onUsed(pool.getName(), pool.getUsage().getUsed()));
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            if (collector instanceof NotificationEmitter emitter) {
                emitter.addNotificationListener((event, unused) -> allocations.onNotified(event), null, null);
            }
        }
        return allocations;
    }

    private void onNotified(Notification event) {
        if (event.getType().equals(GarbageCollectionNotificationInfo.GARBAGE_COLLECTION_NOTIFICATION)) {
            GcInfo collection = GarbageCollectionNotificationInfo.from((CompositeData) event.getUserData())
                    .getGcInfo();
            collection.getMemoryUsageBeforeGc().forEach((pool, usage) -> onUsed(pool, usage.getUsed()));
            collection.getMemoryUsageAfterGc().forEach((pool, usage) -> onUsed(pool, usage.getUsed()));
        }
    }

    synchronized void onUsed(String pool, long bytes) {
        allocatedBytes.merge(pool, Math.max(0, bytes - usedBytes.getOrDefault(pool, 0L)), Long::sum);
        usedBytes.put(pool, bytes);
    }

    synchronized Map<String, Long> bytesByPool() {
        return new TreeMap<>(allocatedBytes);
    }
}
