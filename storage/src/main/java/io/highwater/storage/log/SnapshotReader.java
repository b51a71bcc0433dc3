package io.highwater.storage.log;

import io.highwater.storage.damage.Damage;
import io.highwater.storage.damage.SegmentBytes;
import io.highwater.storage.epoch.LeaderEpoch;
import io.highwater.storage.epoch.LeaderEpochHistory;
import io.highwater.storage.segment.BatchHeader;
import io.highwater.storage.segment.SegmentLease;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * Reads batches of a {@link LogSnapshot}, and throws a {@link CorruptRecordException} at the first that is not good.
 * Unlike a {@code SegmentWalk}, it reads each byte once, and does not look for the extent of damage. For one thread.
 */
final class SnapshotReader {
    private final LogState state;
    private final List<LeaderEpoch> epochs;
    private long gapsBelow;
    private Cursor cursor = new Cursor(-1, -1, 0);

    /** A segment as it was at the snapshot. */
    record Leased(SegmentLease lease, int sizeBytes, long endOffset, boolean wasOpen) {
        void release() {
            if (!wasOpen) {
                lease.closeFiles();
            }
            lease.close();
        }
    }

    /** Where the last read has ended. */
    private record Cursor(long offset, long segment, int position) {}

    SnapshotReader(LogState state, List<LeaderEpoch> epochs) {
        this.state = state;
        this.epochs = epochs;
        this.gapsBelow = state.checks.gapsBelow();
    }

    /** Whether a check of the log has found that more gaps are those of a compaction. */
    boolean learnsOfGaps() {
        long before = gapsBelow;
        gapsBelow = Math.max(before, state.checks.gapsBelow());
        return gapsBelow > before;
    }

    /** See {@link LogSnapshot#read}. Null if the segment has no batch from that offset on. */
    @Nullable
    ByteBuffer read(Leased segment, long from, long to, ByteBuffer buffer) throws IOException {
        SegmentLease lease = segment.lease;
        boolean goesOn = from == cursor.offset && lease.baseOffset() == cursor.segment;
        long lowest = goesOn ? from : lease.baseOffset();
        int position = goesOn ? cursor.position : from <= lowest ? 0 : positionBefore(lease, from);
        while (position < segment.sizeBytes) {
            ByteBuffer bytes = wholeBatches(segment, position, buffer);
            for (int at = 0; at < bytes.limit(); at += BatchHeader.sizeInBytes(bytes, at)) {
                long last = BatchHeader.lastOffset(bytes, at);
                if (last < lowest || last >= segment.endOffset) {
                    throw new CorruptRecordException("offset " + last + " is out of place in its " + lease);
                }
                if (last >= from) {
                    Cursor start = new Cursor(from, lease.baseOffset(), position + at);
                    cursor = endOfGood(bytes.slice(at, bytes.limit() - at), start, to);
                    return bytes.slice(at, cursor.position - start.position);
                }
                lowest = last + 1;
            }
            position += bytes.limit();
        }
        return null;
    }

    /** A truncation of later records changes the index too. */
    private int positionBefore(SegmentLease segment, long offset) throws IOException {
        return LogView.inOneState(state, view -> segment.positionBefore(offset));
    }

    /** The offsets in [from, to) have no batch. */
    void requireNoGap(long from, long to) {
        Damage known = from < to ? state.damage.from(from, Damage.Kind.RECORDS) : null;
        if (from < to && (to > gapsBelow || (known != null && known.firstOffset() < to))) {
            throw new CorruptRecordException("offsets " + from + " to " + (to - 1) + " are missing");
        }
    }

    /** At least one. */
    private static ByteBuffer wholeBatches(Leased segment, int position, ByteBuffer buffer) throws IOException {
        segment.lease.readExisting(
                buffer.clear().limit(Math.min(segment.sizeBytes - position, buffer.capacity())), position);
        int read = buffer.position();
        int end = 0;
        int size = -1;
        while (read - end >= BatchHeader.LENGTH_OVERHEAD) {
            size = BatchHeader.sizeInBytes(buffer, end);
            if (size < 0
                    || size > read - end
                    || (size < BatchHeader.SIZE && BatchHeader.magic(buffer, end) >= RecordBatch.MAGIC_VALUE_V2)) {
                break;
            }
            end += size;
        }
        if (end > 0) {
            return buffer.slice(0, end);
        }
        // A damaged length must not decide how much memory is taken.
        SegmentBytes all = SegmentBytes.of(segment.lease, segment.sizeBytes);
        if (size > buffer.capacity() && all.hasBatchAt(position)) {
            return all.copy(position, size);
        }
        throw new CorruptRecordException("there is no whole batch at byte " + position + " of its " + segment.lease);
    }

    /** Passes the batches below {@code to}. No checksum covers offsets and epochs, so they are compared with the log's. */
    private Cursor endOfGood(ByteBuffer bytes, Cursor start, long to) {
        long next = start.offset;
        int size = 0;
        for (RecordBatch batch : MemoryRecords.readableRecords(bytes).batches()) {
            if (batch.lastOffset() >= to && size > 0) {
                break;
            }
            batch.ensureValid();
            long base = FetchedRecords.baseOffset(batch);
            if (batch.magic() >= RecordBatch.MAGIC_VALUE_V2) { // an old header has only the last offset
                requireNoGap(next, Math.min(base, to));
            }
            if (batch.lastOffset() >= to) {
                break;
            }
            if (size > 0 && base < next) {
                throw new CorruptRecordException("offset " + base + " follows " + (next - 1));
            }
            int epoch = LeaderEpochHistory.epochAt(epochs, batch.lastOffset());
            if (epoch >= 0 && batch.partitionLeaderEpoch() >= 0 && batch.partitionLeaderEpoch() != epoch) {
                throw new CorruptRecordException("offset " + base + " is not of leader epoch " + epoch);
            }
            next = batch.nextOffset();
            size += batch.sizeInBytes();
        }
        return new Cursor(next, start.segment, start.position + size);
    }
}
