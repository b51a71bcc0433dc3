package io.highwater.cli.transfer;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.apache.kafka.common.utils.internals.Crc32C;
import org.jspecify.annotations.Nullable;

/**
 * A record whose key, value and headers stay as a batch stores them, from {@code bytes[from]} up to {@code bytes[to]}.
 * Only what stands before them depends on the batch.
 *
 * @param codec of its batch
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record RawRecord(long offset, long timestamp, CompressionType codec, byte[] bytes, int from, int to) {
    public static RawRecord of(
            long offset,
            long timestamp,
            CompressionType codec,
            @Nullable ByteBuffer key,
            @Nullable ByteBuffer value,
            Header... headers) {
        ByteBuffer out = ByteBuffer.allocate(DefaultRecord.sizeInBytes(0, 0, key, value, headers));
        write(key, out);
        write(value, out);
        ByteUtils.writeVarint(headers.length, out);
        for (Header header : headers) {
            write(StandardCharsets.UTF_8.encode(header.key()), out);
            write(Utils.wrapNullable(header.value()), out);
        }
        return new RawRecord(offset, timestamp, codec, out.array(), 0, out.position());
    }

    private static void write(@Nullable ByteBuffer field, ByteBuffer out) {
        ByteUtils.writeVarint(field == null ? -1 : field.remaining(), out);
        if (field != null) {
            out.put(field.duplicate());
        }
    }

    public int sizeBytes() {
        return to - from;
    }

    /** The size of a batch with only this record, without compression. */
    public int aloneBytes() {
        int size = 3 + sizeBytes(); // attributes, and deltas of 0 for timestamp and offset
        return DefaultRecordBatch.RECORD_BATCH_OVERHEAD + ByteUtils.sizeOfVarint(size) + size;
    }

    public @Nullable ByteBuffer key() {
        return next(fields());
    }

    public @Nullable ByteBuffer value() {
        ByteBuffer in = fields();
        var unused = next(in);
        return next(in);
    }

    public List<Header> headers() {
        ByteBuffer in = behindValue();
        List<Header> headers = new ArrayList<>();
        for (int count = ByteUtils.readVarint(in); count > 0; count--) {
            headers.add(new RecordHeader(Objects.requireNonNull(next(in)), next(in)));
        }
        return headers;
    }

    /** Of the key and the value. */
    public long checksum() {
        return Crc32C.compute(bytes, from, behindValue().position() - from);
    }

    /** Whether the other one has the same timestamp, key, value and headers. */
    public boolean isLike(RawRecord other) {
        return timestamp == other.timestamp && Arrays.equals(bytes, from, to, other.bytes, other.from, other.to);
    }

    /** One that does not keep its whole batch in memory. */
    public RawRecord detached() {
        return new RawRecord(offset, timestamp, codec, Arrays.copyOfRange(bytes, from, to), 0, sizeBytes());
    }

    private ByteBuffer fields() {
        return ByteBuffer.wrap(bytes, from, sizeBytes());
    }

    private ByteBuffer behindValue() {
        ByteBuffer in = fields();
        var unusedKey = next(in);
        var unusedValue = next(in);
        return in;
    }

    private static @Nullable ByteBuffer next(ByteBuffer in) {
        return Utils.readBytes(in, ByteUtils.readVarint(in));
    }
}
