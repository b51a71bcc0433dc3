package io.highwater.wire.frame;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.util.ReferenceCounted;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Writable;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.UnalignedMemoryRecords;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;

/**
 * Collects the parts of one response: fields go into one buffer, records are put in between. Used once, by one thread.
 */
final class ResponsePartsWriter implements Writable {
    private static final int MAX_STAGED_BYTES = 2 << 10;

    /** The size of the longest number, a varlong. */
    private static final int NUMBER_BYTES = 10;

    private final ByteBuf fields;

    /** The newest fields. Each write to a pooled direct buffer would cost several calls and checks. */
    private final ByteBuffer staged;

    /** Null until the first records: most responses are one part. */
    private @Nullable List<ReferenceCounted> parts;

    private int writtenBytes;

    /** @param fieldBytes the size of all fields */
    ResponsePartsWriter(ByteBufAllocator allocator, int fieldBytes) {
        this.staged = ByteBuffer.allocate(Math.min(fieldBytes, MAX_STAGED_BYTES) + NUMBER_BYTES);
        this.fields = allocator.directBuffer(fieldBytes); // last, so that no failure leaks it
    }

    /**
     * The response. Nothing can be written afterwards.
     *
     * @throws IllegalStateException if its size is not {@code expectedBytes}, which is what its length field says
     */
    EncodedResponse finish(long expectedBytes) {
        unstage();
        int fieldBytes = fields.readableBytes();
        long actualBytes = writtenBytes + (long) fieldBytes;
        if (actualBytes != expectedBytes) {
            throw new IllegalStateException(
                    "a response of " + actualBytes + " bytes was announced as " + expectedBytes);
        }
        if (parts == null) {
            return new EncodedResponse(List.of(fields), actualBytes, fieldBytes);
        }
        cut(parts);
        fields.release();
        return new EncodedResponse(parts, actualBytes, fieldBytes);
    }

    /** Releases everything collected so far. */
    void abandon() {
        fields.release();
        if (parts != null) {
            parts.forEach(ReferenceCounted::release);
        }
    }

    @Override
    public void writeRecords(BaseRecords records) {
        if (records.sizeInBytes() == 0) {
            releaseEmpty(records);
        } else if (records instanceof LeasedRecords leased) {
            insert(leased.toPart(), leased.sizeInBytes());
        } else if (records instanceof MemoryRecords memory) {
            writeByteBuffer(memory.buffer());
        } else if (records instanceof UnalignedMemoryRecords memory) {
            writeByteBuffer(memory.buffer());
        } else {
            throw new IllegalStateException("no way to write records of " + records.getClass());
        }
    }

    @Override
    public void writeByteBuffer(ByteBuffer bytes) {
        insert(Unpooled.wrappedBuffer(bytes), bytes.remaining());
    }

    private static void releaseEmpty(BaseRecords records) {
        if (records instanceof LeasedRecords leased) {
            leased.release();
        }
    }

    private void insert(ReferenceCounted part, int sizeBytes) {
        List<ReferenceCounted> list = parts;
        if (list == null) {
            list = new ArrayList<>();
            parts = list;
        }
        cut(list);
        list.add(part);
        writtenBytes += sizeBytes;
    }

    /** Ends the current piece of fields, if any was written since the last cut. */
    private void cut(List<ReferenceCounted> list) {
        unstage();
        int pieceBytes = fields.readableBytes();
        if (pieceBytes > 0) {
            list.add(fields.readRetainedSlice(pieceBytes));
            writtenBytes += pieceBytes;
        }
    }

    private void unstage() {
        fields.writeBytes(staged.array(), 0, staged.position());
        staged.clear();
    }

    private ByteBuffer forNumber() {
        if (staged.remaining() < NUMBER_BYTES) {
            unstage();
        }
        return staged;
    }

    @Override
    public void writeByte(byte value) {
        forNumber().put(value);
    }

    @Override
    public void writeShort(short value) {
        forNumber().putShort(value);
    }

    @Override
    public void writeInt(int value) {
        forNumber().putInt(value);
    }

    @Override
    public void writeLong(long value) {
        forNumber().putLong(value);
    }

    @Override
    public void writeDouble(double value) {
        forNumber().putDouble(value);
    }

    @Override
    public void writeByteArray(byte[] bytes) {
        if (bytes.length <= staged.remaining()) {
            staged.put(bytes);
        } else {
            unstage();
            fields.writeBytes(bytes);
        }
    }

    @Override
    public void writeUnsignedVarint(int value) {
        ByteUtils.writeUnsignedVarint(value, forNumber());
    }

    @Override
    public void writeVarint(int value) {
        ByteUtils.writeVarint(value, forNumber());
    }

    @Override
    public void writeVarlong(long value) {
        ByteUtils.writeVarlong(value, forNumber());
    }
}
