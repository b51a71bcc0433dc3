package io.highwater.cli.copy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;

/** Follows one compacted partition, for records that have the keys of some originals, and so are newer values. */
final class NewerValues {
    private final Leaders leaders;
    private final BatchReader reader;
    private final TopicIdPartition partition;
    private final Set<Long> ownProducers;

    /** By key, the offset of the newest value. */
    private final Map<ByteBuffer, Long> newest = new HashMap<>();

    /** The same when the original was written again. */
    private final Map<ByteBuffer, Long> beforeOwn = new HashMap<>();

    private long next;

    /**
     * @param originals of one partition, all with keys
     * @param ownProducers what these write is no newer value, but one of the originals
     */
    NewerValues(Leaders leaders, BatchReader reader, SortedMap<Place, RawRecord> originals, Set<Long> ownProducers) {
        this.leaders = leaders;
        this.reader = reader;
        this.partition = originals.firstKey().partition();
        this.ownProducers = ownProducers;
        this.next = originals.firstKey().offset();
        originals.forEach((place, record) -> newest.put(record.key(), place.offset()));
    }

    /** Reads on to the present end. A record of an open transaction counts. */
    void catchUp() throws IOException, InterruptedException {
        LogBounds log = leaders.cluster.bounds(List.of(partition)).get(0);
        long stable = Math.max(next, log.stable());
        reader.forEach(partition, next, stable, IsolationLevel.READ_COMMITTED, this::onRecord);
        reader.forEach(partition, stable, log.highWatermark(), IsolationLevel.READ_UNCOMMITTED, this::onRecord);
        next = Math.max(stable, log.highWatermark());
    }

    boolean isOutdated(Place original, RawRecord record) {
        return newest.getOrDefault(record.key(), 0L) > original.offset();
    }

    /** Whether a newer value came between the last look and the write of this original. */
    boolean hasReplaced(Place original, RawRecord record) {
        return beforeOwn.getOrDefault(record.key(), 0L) > original.offset();
    }

    private void onRecord(RawRecord record, long producerId) {
        ByteBuffer key = record.key();
        Long offset = newest.get(key);
        if (offset != null && ownProducers.contains(producerId)) {
            beforeOwn.put(record.detached().key(), offset);
        } else if (offset != null) {
            newest.put(key, Math.max(offset, record.offset()));
        }
        leaders.cluster.retries().console().progress("Looking for newer values in " + partition.topicPartition());
    }
}
