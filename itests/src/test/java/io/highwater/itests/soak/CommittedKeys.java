package io.highwater.itests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What transactions have committed to a compacted topic, and so what a read from its start must get. Any thread. */
final class CommittedKeys {
    private final Set<Entry> committed = new HashSet<>();
    private final Map<String, Entry> lastByKey = new HashMap<>();

    record Entry(int partition, long offset, String key, String value) {}

    /** @param endOffsets by partition, the position at which the consumer has stopped */
    record Read(List<Entry> entries, Map<Integer, Long> endOffsets) {}

    /** Before the commit, which must then succeed: consumers can see it before the producer does. */
    synchronized void beforeCommit(List<Entry> entries) {
        committed.addAll(entries);
        entries.forEach(entry -> lastByKey.put(entry.key, entry));
    }

    /**
     * Returns the number of keys whose last value the read had to get. The others have a value beyond its end, so
     * compaction may have removed all their earlier ones.
     */
    synchronized int check(String client, Read read) {
        assertThat(read.entries.stream().filter(entry -> !committed.contains(entry)))
                .as("records that %s has read, but nobody has committed", client)
                .isEmpty();
        Map<String, Entry> lastRead = new HashMap<>();
        read.entries.forEach(entry -> lastRead.put(entry.key, entry));
        List<Entry> due = lastByKey.values().stream()
                .filter(entry -> entry.offset < read.endOffsets.get(entry.partition))
                .toList();
        assertThat(due.stream().filter(entry -> !entry.equals(lastRead.get(entry.key))))
                .as("last committed values that %s has missed on its way to %s", client, read.endOffsets)
                .isEmpty();
        return due.size();
    }

    synchronized int keyCount() {
        return lastByKey.size();
    }

    synchronized int recordCount() {
        return committed.size();
    }
}
