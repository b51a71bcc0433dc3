package io.highwater.wire.frame;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Reads the fields of a request, and counts the heap that they become: the decoded objects, the work on each, and its
 * part of the response. A frame of tiny elements (100 MB of empty topic names would become gigabytes of objects) is
 * refused half-way. Records are not counted: they stay in the frame. Hot.
 */
final class BoundedReadable implements Readable {
    private static final int OBJECT_COST_BYTES = 256;

    /** Bytes are read, and written again. */
    private static final int COST_PER_BYTE = 2;

    /** Text is also decoded, and copied into keys or errors. */
    private static final int MORE_PER_TEXT_BYTE = 2;

    /** A byte that is not UTF-8 is written as a replacement character of this size. */
    private static final int REPLACEMENT_BYTES = 3;

    private final ByteBuffer bytes;
    private final RequestRoom room;
    private int numberCostBytes = NumberCost.MIN_BYTES;
    private long costBytes;
    private long grantedBytes;
    private long probes;
    private boolean handedOutSlices;

    BoundedReadable(ByteBuffer bytes, RequestRoom room) {
        this.bytes = bytes;
        this.room = room;
    }

    /** What follows is the body of such a request. */
    void beginBody(ApiKeys api, short version) {
        numberCostBytes = NumberCost.bytes(api, version);
    }

    /** Whether anything that was read is a view of the bytes rather than a copy. */
    boolean handedOutSlices() {
        return handedOutSlices;
    }

    long costBytes() {
        return costBytes;
    }

    @Override
    public int remaining() {
        return bytes.remaining();
    }

    @Override
    public byte readByte() {
        spend(numberCostBytes);
        return bytes.get();
    }

    @Override
    public short readShort() {
        spend(numberCostBytes);
        return bytes.getShort();
    }

    @Override
    public int readInt() {
        spend(numberCostBytes);
        return bytes.getInt();
    }

    @Override
    public long readLong() {
        spend(numberCostBytes);
        return bytes.getLong();
    }

    @Override
    public double readDouble() {
        spend(numberCostBytes);
        return bytes.getDouble();
    }

    @Override
    public int readUnsignedVarint() {
        spend(numberCostBytes);
        return ByteUtils.readUnsignedVarint(bytes);
    }

    @Override
    public int readVarint() {
        spend(numberCostBytes);
        return ByteUtils.readVarint(bytes);
    }

    @Override
    public long readVarlong() {
        spend(numberCostBytes);
        return ByteUtils.readVarlong(bytes);
    }

    @Override
    public byte[] readArray(int sizeBytes) {
        requireRemaining(sizeBytes);
        spend(OBJECT_COST_BYTES + (long) COST_PER_BYTE * sizeBytes);
        byte[] array = new byte[sizeBytes];
        bytes.get(array);
        return array;
    }

    /** Refuses text that could not be written again: it would spoil each response and record that contains it. */
    @Override
    public String readString(int sizeBytes) {
        requireRemaining(sizeBytes);
        spend((long) MORE_PER_TEXT_BYTE * sizeBytes);
        String text = new String(readArray(sizeBytes), StandardCharsets.UTF_8);
        if (sizeBytes > Short.MAX_VALUE / REPLACEMENT_BYTES
                && text.getBytes(StandardCharsets.UTF_8).length > Short.MAX_VALUE) {
            throw new IllegalArgumentException("a string of " + sizeBytes + " bytes is not UTF-8");
        }
        return text;
    }

    @Override
    public ByteBuffer readByteBuffer(int sizeBytes) {
        spend(OBJECT_COST_BYTES);
        requireRemaining(sizeBytes);
        handedOutSlices |= sizeBytes > 0;
        ByteBuffer slice = bytes.slice(bytes.position(), sizeBytes);
        bytes.position(bytes.position() + sizeBytes);
        return slice;
    }

    /** Goes past a field. A negative size stands for null. */
    void skip(int sizeBytes) {
        if (sizeBytes > 0) {
            requireRemaining(sizeBytes);
            bytes.position(bytes.position() + sizeBytes);
        }
    }

    @Override
    public Readable slice() {
        return new BoundedReadable(bytes.slice(), cost -> room.growTo(costBytes + cost) - costBytes);
    }

    private void requireRemaining(int sizeBytes) {
        if (sizeBytes < 0 || sizeBytes > bytes.remaining()) {
            throw new IllegalArgumentException(
                    "a field of " + sizeBytes + " bytes where " + bytes.remaining() + " are left");
        }
    }

    /** Adds work on keyed collections, and returns that of the whole request. */
    long spendProbes(long more) {
        probes += more;
        if (probes > HashCrowding.MAX_QUICK_PROBES) {
            room.takesLong();
        }
        return probes;
    }

    /** @throws LimitException if the request may not cost so much more */
    void spend(long moreBytes) {
        costBytes += moreBytes;
        if (costBytes > grantedBytes) {
            if (costBytes > RequestReader.MAX_COST_BYTES) {
                throw new LimitException("its fields would become over " + (RequestReader.MAX_COST_BYTES >> 20)
                        + " MiB of heap, the limit for one request");
            }
            grantedBytes = Math.min(RequestReader.MAX_COST_BYTES, room.growTo(costBytes));
        }
    }
}
