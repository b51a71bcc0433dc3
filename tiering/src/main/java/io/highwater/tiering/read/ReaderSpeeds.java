package io.highwater.tiering.read;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicIdPartition;

/**
 * How much each reader has taken lately, which is how much is worth reading ahead for it. A reader is known by the offset
 * at which it will go on. Any thread.
 */
final class ReaderSpeeds {
    /** After this time, bytes count for about a third. What is read ahead is then used long before it seems abandoned. */
    private static final double MEMORY_MS = 3_000;
    /** Beyond so many readers, those that have been silent longest begin again without reading ahead. */
    private static final int MAX_READERS = 4_096;

    private final LongSupplier monotonicMs;
    private final Map<Place, Taken> readers = new LinkedHashMap<>();

    private record Place(TopicIdPartition partition, long offset) {}

    private record Taken(long bytes, long atMs) {}

    ReaderSpeeds(LongSupplier monotonicMs) {
        this.monotonicMs = monotonicMs;
    }

    /** 0 for a reader that is new, or has jumped. */
    synchronized long recentBytes(TopicIdPartition partition, long offset) {
        Taken taken = readers.get(new Place(partition, offset));
        return taken == null
                ? 0
                : (long) ((double) taken.bytes * Math.exp((double) (taken.atMs - monotonicMs.getAsLong()) / MEMORY_MS));
    }

    synchronized void onTaken(TopicIdPartition partition, long offset, long nextOffset, int bytes) {
        long recent = recentBytes(partition, offset);
        readers.remove(new Place(partition, offset));
        readers.put(new Place(partition, nextOffset), new Taken(recent + bytes, monotonicMs.getAsLong()));
        if (readers.size() > MAX_READERS) {
            readers.remove(readers.keySet().iterator().next());
        }
    }
}
