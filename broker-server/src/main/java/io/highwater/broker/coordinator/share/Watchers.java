package io.highwater.broker.coordinator.share;

import io.highwater.coordination.delivery.InFlightRecords;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The fetches that wait for a share partition, each with the offset at which it has found nothing. Not thread-safe. */
final class Watchers {
    private final Map<Runnable, Long> seen = new LinkedHashMap<>();

    /** Whether a fetch can get more now. Records from the offset that it has seen on wake it through the log. */
    static boolean isNews(long seenOffset, long fetchOffset) {
        return fetchOffset != InFlightRecords.NONE && (seenOffset == InFlightRecords.NONE || fetchOffset < seenOffset);
    }

    void add(Runnable watcher, long seenOffset) {
        seen.put(watcher, seenOffset);
    }

    void remove(Runnable watcher) {
        seen.remove(watcher);
    }

    boolean isEmpty() {
        return seen.isEmpty();
    }

    /** Moves those to {@code tasks} for which this is news. */
    void wake(long fetchOffset, List<Runnable> tasks) {
        seen.entrySet().removeIf(each -> isNews(each.getValue(), fetchOffset) && tasks.add(each.getKey()));
    }

    void wakeAll(List<Runnable> tasks) {
        tasks.addAll(seen.keySet());
        seen.clear();
    }
}
