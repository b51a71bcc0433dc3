package io.highwater.tiering.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.tiering.access.ReadsIntoBuffers;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;

/** A store with one segment for each partition. Each batch has one record, and the bytes are made when they are read. */
final class MadeUpStore implements RemoteStorageManager, ReadsIntoBuffers {
    private final byte[] batch;
    private final int batches;
    private final boolean hasIndex;
    private long downloadedBytes;

    MadeUpStore(int recordBytes, int segmentBytes, boolean hasIndex) {
        ByteBuffer made = MemoryRecords.withRecords(0, Compression.NONE, 0, new SimpleRecord(new byte[recordBytes]))
                .buffer();
        this.batch = Utils.toArray(made);
        this.batches = segmentBytes / batch.length;
        this.hasIndex = hasIndex;
    }

    int batchBytes() {
        return batch.length;
    }

    int batches() {
        return batches;
    }

    /** Indexes too. */
    long downloadedBytes() {
        return downloadedBytes;
    }

    RemoteLogSegmentMetadata segment(int partition) {
        return new RemoteLogSegmentMetadata(
                RemoteLogSegmentId.generateNew(new TopicIdPartition(Uuid.ONE_UUID, partition, "t")),
                0,
                batches - 1,
                0,
                1,
                0,
                batches * batch.length,
                Optional.empty(),
                RemoteLogSegmentState.COPY_SEGMENT_FINISHED,
                Map.of(0, 0L));
    }

    @Override
    public void read(RemoteLogSegmentMetadata segment, int position, ByteBuffer into) {
        assertThat(position % batch.length).isZero();
        for (int at = 0; at < into.limit(); at += batch.length) {
            ByteBuffer.wrap(batch).putLong((position + at) / batch.length);
            into.put(at, batch, 0, Math.min(batch.length, into.limit() - at));
        }
        downloadedBytes += into.limit();
    }

    @Override
    public InputStream fetchIndex(RemoteLogSegmentMetadata segment, IndexType type) {
        ByteBuffer index = ByteBuffer.allocate(batches * Long.BYTES);
        int step = 1 + 4096 / batch.length;
        for (int offset = step; hasIndex && offset < batches; offset += step) {
            index.putInt(offset).putInt(offset * batch.length);
        }
        downloadedBytes += index.position();
        return new ByteArrayInputStream(index.array(), 0, index.position());
    }

    @Override
    public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start) {
        throw new UnsupportedOperationException();
    }

    @Override
    public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start, int end) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<CustomMetadata> copyLogSegmentData(RemoteLogSegmentMetadata segment, LogSegmentData files) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void deleteLogSegmentData(RemoteLogSegmentMetadata segment) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void configure(Map<String, ?> settings) {}

    @Override
    public void close() {}
}
