package io.highwater.cli.copy;

import io.highwater.cli.transfer.BatchReader;
import io.highwater.cli.transfer.Leaders;
import io.highwater.cli.transfer.LogBounds;
import io.highwater.cli.transfer.RawRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.UUID;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.utils.Utils;

/** Follows one compacted partition, for records that have the keys of some originals, and so are newer values. */
final class NewerValues {
    private static final UUID NO_KEY = new UUID(0, 0);

    private final Leaders leaders;
    private final BatchReader reader;
    private final TopicIdPartition partition;
    private final Set<Long> ownProducers;

    /** The offsets of the originals whose keys are taken when it comes to them. */
    private final Set<Long> expected = new HashSet<>();

    private final Set<Long> found = new HashSet<>();

    /** By the hash of a key, the offset of the newest value. A run can have many long keys. */
    private final Map<UUID, Long> newest = new HashMap<>();

    /** The same when the original was written again. */
    private final Map<UUID, Long> beforeOwn = new HashMap<>();

    private long next;

    /**
     * @param originals of one partition
     * @param ownProducers what these write is no newer value, but one of the originals
     */
    NewerValues(Leaders leaders, BatchReader reader, SortedSet<Place> originals, Set<Long> ownProducers) {
        this.leaders = leaders;
        this.reader = reader;
        this.partition = originals.first().partition();
        this.ownProducers = ownProducers;
        this.next = originals.first().offset();
        originals.forEach(place -> expected.add(place.offset()));
    }

    /** Before the first {@link #catchUp}, for an original that may not be in the log any more. */
    void watch(Place original, RawRecord record) {
        newest.merge(hashOf(record), original.offset(), Math::max);
    }

    /** Whether it has come to this original, and so has followed its key since. */
    boolean hasFound(Place original) {
        return found.contains(original.offset());
    }

    /** Reads on to the present end. A record of an open transaction counts. */
    void catchUp() throws IOException, InterruptedException {
        LogBounds log = leaders.cluster().bounds(List.of(partition)).get(0);
        long stable = Math.max(next, log.stable());
        reader.forEach(partition, next, stable, IsolationLevel.READ_COMMITTED, this::onRecord);
        reader.forEach(partition, stable, log.highWatermark(), IsolationLevel.READ_UNCOMMITTED, this::onRecord);
        next = Math.max(stable, log.highWatermark());
    }

    boolean isOutdated(Place original, RawRecord record) {
        return newest.getOrDefault(hashOf(record), 0L) > original.offset();
    }

    /** Whether a newer value came between the last look and the write of this original. */
    boolean hasReplaced(Place original, RawRecord record) {
        return beforeOwn.getOrDefault(hashOf(record), 0L) > original.offset();
    }

    private void onRecord(RawRecord record, long producerId) {
        UUID key = hashOf(record);
        if (expected.remove(record.offset())) {
            found.add(record.offset());
            newest.putIfAbsent(key, record.offset());
        }
        Long offset = newest.get(key);
        if (offset != null && ownProducers.contains(producerId)) {
            beforeOwn.put(key, offset);
        } else if (offset != null) {
            newest.put(key, Math.max(offset, record.offset()));
        }
        leaders.console().progress("Looking for newer values in " + partition.topicPartition());
    }

    private static UUID hashOf(RawRecord record) {
        ByteBuffer key = record.key();
        return key == null ? NO_KEY : UUID.nameUUIDFromBytes(Utils.toArray(key));
    }
}
