package io.highwater.storage.log;

import io.highwater.storage.damage.Damage;
import io.highwater.storage.damage.SegmentReader;
import io.highwater.storage.epoch.LeaderEpoch;
import io.highwater.storage.epoch.LeaderEpochHistory;
import io.highwater.storage.segment.BatchHeader;
import io.highwater.storage.segment.Segment;
import io.highwater.storage.segment.SegmentLease;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.LegacyRecord;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * The records of a log below an offset, as they were at one moment. It leases their segments, so retention, compaction
 * and the deletion of the log go on and change nothing here. For one thread, without the partition's lock.
 */
public final class LogSnapshot implements AutoCloseable {
    private final LogState state;
    private final long startOffset;
    private final long localStartOffset;
    private final long endOffset;
    private final long firstDirtyOffset;
    private final long gapsBelow;
    private final int truncations;
    private final List<LeaderEpoch> epochs;

    /** By base offset. Other threads may look. */
    private final NavigableMap<Long, Leased> segments = new ConcurrentSkipListMap<>();

    /** Where the last read has ended. */
    private long cursorOffset = -1;

    private long cursorSegment = -1;
    private int cursorPosition;

    /** @param wasOpen whether its files were open for others */
    private record Leased(SegmentLease lease, int sizeBytes, long endOffset, boolean wasOpen) {
        void release() {
            if (!wasOpen) {
                lease.closeFiles();
            }
            lease.close();
        }
    }

    LogSnapshot(LogState state, long endOffset) {
        this.state = state;
        this.endOffset = endOffset;
        this.startOffset = Math.min(state.logStartOffset, endOffset);
        this.localStartOffset = Math.min(state.localStartOffset, endOffset);
        this.firstDirtyOffset = state.firstDirtyOffset;
        this.gapsBelow = state.checks.gapsBelow();
        this.truncations = state.truncations();
        this.epochs = state.epochs.entries();
        for (Segment segment : state.segments.from(localStartOffset)) {
            SegmentLease lease = segment.baseOffset() < endOffset ? segment.lease() : null;
            if (lease != null) {
                segments.put(
                        segment.baseOffset(),
                        new Leased(lease, segment.sizeBytes(), segment.endOffset(), lease.isOpen()));
            }
        }
    }

    /** The log start offset. */
    public long startOffset() {
        return startOffset;
    }

    /** The first offset that {@link #read} finds. Those before it are in the remote store. */
    public long localStartOffset() {
        return localStartOffset;
    }

    /** The end (exclusive). */
    public long endOffset() {
        return endOffset;
    }

    /** See {@link PartitionLog#firstDirtyOffset}. */
    public long firstDirtyOffset() {
        return firstDirtyOffset;
    }

    /** Of the segments that are still leased. Any thread. */
    public long sizeBytes() {
        return segments.values().stream().mapToLong(Leased::sizeBytes).sum();
    }

    /** The part of {@link #sizeBytes} that the log has given up, so that only this keeps it on the disk. Any thread. */
    public long keptBytes() {
        long bytes = 0;
        for (Map.Entry<Long, Leased> each : segments.entrySet()) {
            Segment present = state.segments.floor(each.getKey());
            if (state.closed || present == null || !each.getValue().lease.isOf(present)) {
                bytes += each.getValue().sizeBytes;
            }
        }
        return bytes;
    }

    /**
     * Reads and checks the next whole batches whose last offsets are in [from, to). Waits for the disk.
     *
     * @param buffer receives them, unless the first is larger
     * @return empty if there are none
     * @throws IOException if a batch is damaged or missing; the log then checks that segment, which leads to its repair
     */
    public ByteBuffer read(long from, long to, ByteBuffer buffer) throws IOException {
        if (from >= to) {
            return ByteBuffer.allocate(0);
        }
        Long first = segments.floorKey(from);
        long base = first == null ? from : first;
        try {
            for (Leased segment : segments.subMap(base, to).values()) {
                base = segment.lease.baseOffset();
                ByteBuffer batches = read(segment, from, to, buffer);
                if (batches != null) {
                    return batches;
                }
            }
            requireNoGap(from, to);
            return ByteBuffer.allocate(0);
        } catch (CorruptRecordException | InvalidRecordException e) {
            requireSameRecords();
            state.checks.check(base, SegmentReader.throughCache(SegmentReader.Pace.FREE));
            throw new IOException("it is damaged at offset " + from + " or behind: " + e.getMessage(), e);
        }
    }

    /** Returns the leases of the segments that end at or below an offset. */
    public void releaseBelow(long offset) {
        Long needed = offset >= endOffset ? Long.valueOf(Long.MAX_VALUE) : segments.floorKey(offset);
        if (needed != null) {
            Map<Long, Leased> done = segments.headMap(needed);
            List<Leased> released = List.copyOf(done.values());
            done.clear();
            released.forEach(Leased::release);
        }
    }

    @Override
    public void close() {
        releaseBelow(endOffset);
    }

    /** Null if the segment has no batch from that offset on. */
    private @Nullable ByteBuffer read(Leased segment, long from, long to, ByteBuffer buffer) throws IOException {
        SegmentLease lease = segment.lease;
        boolean goesOn = from == cursorOffset && lease.baseOffset() == cursorSegment;
        int position = goesOn ? cursorPosition : from <= lease.baseOffset() ? 0 : lease.positionBefore(from);
        long lowest = goesOn ? from : lease.baseOffset();
        while (position < segment.sizeBytes) {
            ByteBuffer bytes = wholeBatches(segment, position, buffer);
            int start = 0;
            for (; start < bytes.limit(); start += BatchHeader.sizeInBytes(bytes, start)) {
                long last = BatchHeader.lastOffset(bytes, start);
                if (last < lowest || last >= segment.endOffset) {
                    throw new CorruptRecordException("offset " + last + " is out of place in its " + lease);
                }
                if (last >= from) {
                    break;
                }
                lowest = last + 1;
            }
            if (start < bytes.limit()) {
                ByteBuffer batches = checked(bytes.slice(start, bytes.limit() - start), from, to);
                requireSameRecords();
                cursorSegment = lease.baseOffset();
                cursorPosition = position + start + batches.limit();
                return batches;
            }
            position += start;
        }
        return null;
    }

    /** At least one. */
    private static ByteBuffer wholeBatches(Leased segment, int position, ByteBuffer buffer) throws IOException {
        int left = segment.sizeBytes - position;
        segment.lease.readExisting(buffer.clear().limit(Math.min(left, buffer.capacity())), position);
        int read = buffer.position();
        int end = 0;
        int size = -1;
        while (read - end >= BatchHeader.LENGTH_OVERHEAD) {
            size = BatchHeader.sizeInBytes(buffer, end);
            if (size < 0 || size > read - end || !hasHeader(buffer, end, size)) {
                break;
            }
            end += size;
        }
        if (end > 0) {
            return buffer.slice(0, end);
        }
        if (size > buffer.capacity() && size <= left && hasChecksum(segment, position, size, buffer)) {
            return wholeBatches(segment, position, ByteBuffer.allocate(size));
        }
        throw new CorruptRecordException("there is no whole batch at byte " + position + " of its " + segment.lease);
    }

    private static boolean hasHeader(ByteBuffer buffer, int position, int size) {
        return size >= BatchHeader.SIZE || BatchHeader.magic(buffer, position) < RecordBatch.MAGIC_VALUE_V2;
    }

    /** A damaged length must not decide how much memory is taken. The buffer has the beginning of the batch. */
    private static boolean hasChecksum(Leased segment, int position, int size, ByteBuffer buffer) throws IOException {
        boolean isOld = BatchHeader.magic(buffer, 0) < RecordBatch.MAGIC_VALUE_V2;
        int checksumAt = isOld ? LegacyRecord.CRC_OFFSET + BatchHeader.LENGTH_OVERHEAD : DefaultRecordBatch.CRC_OFFSET;
        int expected = buffer.getInt(checksumAt);
        Checksum checksum = isOld ? new CRC32() : new CRC32C();
        for (int at = checksumAt + Integer.BYTES; at < size; at += buffer.limit()) {
            segment.lease.readExisting(buffer.clear().limit(Math.min(size - at, buffer.capacity())), position + at);
            checksum.update(buffer.rewind());
        }
        return (int) checksum.getValue() == expected;
    }

    /** The batches below {@code to}. No checksum covers offsets and epochs, so they are compared with the log's. */
    private ByteBuffer checked(ByteBuffer bytes, long from, long to) {
        long next = from;
        int size = 0;
        for (RecordBatch batch : MemoryRecords.readableRecords(bytes).batches()) {
            boolean isOld = batch.magic() < RecordBatch.MAGIC_VALUE_V2;
            long base = FetchedRecords.baseOffset(batch);
            if (batch.lastOffset() >= to && size > 0) {
                break;
            }
            batch.ensureValid();
            if (batch.lastOffset() >= to) {
                requireNoGap(next, isOld ? next : Math.min(base, to));
                break;
            }
            if (size > 0 && base < next) {
                throw new CorruptRecordException("offset " + base + " follows " + (next - 1));
            }
            requireNoGap(next, isOld ? next : base);
            int epoch = LeaderEpochHistory.epochAt(epochs, batch.lastOffset());
            if (epoch >= 0 && batch.partitionLeaderEpoch() >= 0 && batch.partitionLeaderEpoch() != epoch) {
                throw new CorruptRecordException("offset " + base + " is not of leader epoch " + epoch);
            }
            next = batch.nextOffset();
            size += batch.sizeInBytes();
        }
        cursorOffset = next;
        return bytes.slice(0, size);
    }

    /** The offsets in [from, to) have no batch. */
    private void requireNoGap(long from, long to) {
        Damage known = from < to ? state.damage.from(from, Damage.Kind.RECORDS) : null;
        if (from < to && (to > gapsBelow || (known != null && known.firstOffset() < to))) {
            throw new CorruptRecordException("offsets " + from + " to " + (to - 1) + " are missing");
        }
    }

    /** A lease does not protect against a truncation, which removes committed records after an unclean election. */
    private void requireSameRecords() throws IOException {
        long last = endOffset - 1;
        if (state.truncations() != truncations
                && (state.logEndOffset <= last
                        || state.epochs.epochAt(last) != LeaderEpochHistory.epochAt(epochs, last))) {
            throw new IOException("it was truncated below offset " + endOffset);
        }
    }
}
