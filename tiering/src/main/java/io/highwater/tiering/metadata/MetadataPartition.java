package io.highwater.tiering.metadata;

import io.highwater.storage.codec.Codecs;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.log.remote.metadata.storage.serialization.RemoteLogMetadataSerde;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One partition of the metadata topic. It is read when asked to, and only what concerns this broker is kept. For the
 * threads of tiering: each call may wait for the network.
 */
public final class MetadataPartition {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataPartition.class);

    private final MetadataTopic topic;
    private final int index;
    private final RemoteLogMetadataSerde serde = new RemoteLogMetadataSerde();

    private Catalog catalog = new Catalog();
    private Set<TopicIdPartition> kept = Set.of();
    private boolean keepsAll;

    /** The next record to read; -1 if all have to be read again. */
    private long position = -1;

    private long startOffset;
    private boolean hasMetFinishedCopy;

    /** Reads nothing yet. */
    public MetadataPartition(MetadataTopic topic, int index) {
        this.topic = topic;
        this.index = index;
    }

    /**
     * Reads up to the high watermark; from the start if a partition is new here.
     *
     * @param wanted the partitions with a replica here
     * @param all whether the others are wanted too
     */
    public synchronized void follow(Set<TopicIdPartition> wanted, boolean all) throws IOException {
        if (!keepsAll && (all || !kept.containsAll(wanted))) {
            position = -1;
        }
        kept = Set.copyOf(wanted);
        keepsAll = all;
        catchUp();
        catalog.retain(kept, keepsAll);
    }

    /** What was last read about a partition. */
    public synchronized StoredSegments segmentsOf(TopicIdPartition partition) throws IOException {
        checkRead(partition);
        return catalog.of(partition);
    }

    /** Reads up to the high watermark first; null if the partition is not followed yet. */
    public synchronized @Nullable StoredSegments latest(TopicIdPartition partition) throws IOException {
        if (!keepsAll && !kept.contains(partition)) {
            return null;
        }
        catchUp();
        return catalog.of(partition);
    }

    /** As {@link Catalog#stateOf}. */
    public synchronized @Nullable RemoteLogSegmentState stateOf(RemoteLogSegmentId id) throws IOException {
        checkRead(id.topicIdPartition());
        return catalog.stateOf(id);
    }

    /** The known partitions that have segments. */
    public synchronized List<TopicIdPartition> partitions() {
        return catalog.partitions();
    }

    /** Whether it has read of a finished copy of any partition, or may have missed one because records are deleted. */
    synchronized boolean showsPastCopies() {
        return hasMetFinishedCopy || startOffset > 0;
    }

    /** Writes a record, and reads until it has been applied. After a failure it may be written or not. */
    public void write(RemoteLogMetadata record) throws IOException {
        long offset = topic.append(index, serde.serialize(record));
        synchronized (this) {
            if (position <= offset) {
                catchUp();
            }
            if (position <= offset) {
                throw new IOException("the new leader of " + this + " does not serve offset " + offset + " yet");
            }
        }
    }

    /** Deletes the records from before a time that no segment needs any more. Only if all partitions are followed. */
    public void trim(long beforeMs) throws IOException {
        long needed;
        synchronized (this) {
            needed = Math.min(position, catalog.firstNeededOffset());
            if (!keepsAll || needed <= startOffset) {
                return;
            }
        }
        long firstRecent = topic.offsetFor(index, beforeMs);
        long start = firstRecent < 0 ? needed : Math.min(needed, firstRecent);
        if (raiseStart(start)) {
            topic.deleteBefore(index, start);
        }
    }

    private synchronized boolean raiseStart(long offset) {
        long before = startOffset;
        startOffset = Math.max(before, offset);
        return offset > before;
    }

    private void checkRead(TopicIdPartition partition) throws IOException {
        if (position < 0 || !(keepsAll || kept.contains(partition))) {
            throw new IOException(this + " has not been read yet");
        }
    }

    private void catchUp() throws IOException {
        if (position >= 0) {
            position = readInto(catalog, position);
        }
        if (position < 0) {
            Catalog fresh = new Catalog();
            startOffset = topic.offsetFor(index, ListOffsetsRequest.EARLIEST_TIMESTAMP);
            position = readInto(fresh, startOffset);
            catalog = fresh;
        }
        if (position < 0) {
            throw new IOException("the start of " + this + " has moved while it was read");
        }
    }

    /** Returns the next offset; -1 if records are gone. Applying records again after a failure gives the same result. */
    private long readInto(Catalog target, long from) throws IOException {
        long next = from;
        while (true) {
            MetadataTopic.Read read = topic.read(index, next);
            if (read == null) {
                return -1;
            }
            long before = next;
            for (RecordBatch batch : read.records().batches()) {
                batch.ensureValid();
                Codecs.requireForRecords(batch);
                for (Record record : batch) {
                    if (record.offset() >= before && !batch.isControlBatch()) {
                        apply(record, target);
                    }
                }
                next = batch.nextOffset();
            }
            if (next >= read.highWatermark()) {
                return next;
            }
            if (next == before) {
                throw new IOException(this + " has returned no records at offset " + next);
            }
        }
    }

    private void apply(Record record, Catalog target) {
        RemoteLogMetadata parsed;
        try {
            parsed = serde.deserialize(Utils.toArray(record.value()));
        } catch (RuntimeException e) {
            LOG.warn(
                    "Skips offset {} of {}, which is not about remote segments: {}",
                    record.offset(),
                    this,
                    e.toString());
            return;
        }
        hasMetFinishedCopy |= parsed instanceof RemoteLogSegmentMetadataUpdate update
                && update.state() == RemoteLogSegmentState.COPY_SEGMENT_FINISHED;
        if (keepsAll || kept.contains(parsed.topicIdPartition())) {
            target.apply(parsed, record.offset());
        }
    }

    @Override
    public String toString() {
        return MetadataTopic.NAME + "-" + index;
    }
}
