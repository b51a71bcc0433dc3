package io.highwater.broker.inspection.journal;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The newest {@link #CAPACITY} missed reads; one that a consumer repeats counts once. Any thread. */
public final class MissedReads {
    /** The number of reads to keep. */
    public static final int CAPACITY = 256;

    private final Map<Key, MissedRead> reads = new LinkedHashMap<>();

    private record Key(String topic, int partition, long offset, String clientId, String host) {}

    /** Adds one. */
    public synchronized void add(MissedRead read) {
        reads.putIfAbsent(new Key(read.topic(), read.partition(), read.offset(), read.clientId(), read.host()), read);
        if (reads.size() > CAPACITY) {
            reads.remove(reads.keySet().iterator().next());
        }
    }

    /** The oldest first. */
    public synchronized List<MissedRead> all() {
        return List.copyOf(reads.values());
    }
}
