package io.highwater.storage.validation;

import io.highwater.storage.codec.WholeRecords;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.InvalidRecordException;

/**
 * Reads the bytes of a batch's records once from start to end, from a buffer or from a decompressor. Reading beyond the
 * end throws an {@link InvalidRecordException}. Hot: nothing is allocated while reading.
 */
abstract class RecordInput implements Closeable {
    private static final int MAX_VARINT_SHIFT = 28;
    private static final int MAX_VARLONG_SHIFT = 63;
    private static final int COPY_CHUNK_BYTES = 8192;

    static RecordInput of(ByteBuffer records) {
        return new InBuffer(records);
    }

    /** Reads from a decompressor; the array is used until this is closed. */
    static RecordInput of(InputStream records, byte[] readAhead) {
        return new InStream(records, readAhead, 0);
    }

    /** Reads the records in place, and closes them when this is closed. */
    static RecordInput of(WholeRecords records) {
        // All was read ahead. A third subclass would stop the JIT from inlining next().
        return new InStream(new AfterWholeRecords(records), records.bytes(), records.size());
    }

    /** Bytes read or skipped so far. */
    abstract long consumed();

    /** The next byte, 0 to 255. */
    abstract int next() throws IOException;

    abstract void skip(int count) throws IOException;

    abstract void copyTo(OutputStream target, int count) throws IOException;

    abstract boolean atEnd() throws IOException;

    /** Releases the decompressor's memory. */
    @Override
    public abstract void close() throws IOException;

    final int varint() throws IOException {
        int part = next();
        if (part < 0x80) {
            return (part >>> 1) ^ -(part & 1); // the usual case: lengths and deltas below 64
        }
        int raw = part & 0x7f;
        for (int shift = 7; shift <= MAX_VARINT_SHIFT; shift += 7) {
            part = next();
            raw |= (part & 0x7f) << shift;
            if (part < 0x80) {
                return (raw >>> 1) ^ -(raw & 1);
            }
        }
        throw new InvalidRecordException("a variable-length int has more than five bytes");
    }

    final long varlong() throws IOException {
        int part = next();
        if (part < 0x80) {
            return (long) (part >>> 1) ^ -(long) (part & 1);
        }
        long raw = part & 0x7f;
        for (int shift = 7; shift <= MAX_VARLONG_SHIFT; shift += 7) {
            part = next();
            raw |= (long) (part & 0x7f) << shift;
            if (part < 0x80) {
                return (raw >>> 1) ^ -(raw & 1);
            }
        }
        throw new InvalidRecordException("a variable-length long has more than ten bytes");
    }

    private static InvalidRecordException tooShort() {
        return new InvalidRecordException("the records end before their declared length");
    }

    private static final class InBuffer extends RecordInput {
        private final ByteBuffer records;
        private final int start;
        private final int end;
        private int at;

        InBuffer(ByteBuffer records) {
            this.records = records;
            this.start = records.position();
            this.end = records.limit();
            this.at = start;
        }

        @Override
        long consumed() {
            return (long) at - start;
        }

        @Override
        int next() {
            if (at == end) {
                throw tooShort();
            }
            return records.get(at++) & 0xff;
        }

        @Override
        void skip(int count) {
            if (count > end - at) {
                throw tooShort();
            }
            at += count;
        }

        @Override
        void copyTo(OutputStream target, int count) throws IOException {
            if (count > end - at) {
                throw tooShort();
            }
            byte[] chunk = new byte[Math.min(count, COPY_CHUNK_BYTES)];
            for (int left = count; left > 0; ) {
                int now = Math.min(left, chunk.length);
                records.get(at, chunk, 0, now);
                target.write(chunk, 0, now);
                at += now;
                left -= now;
            }
        }

        @Override
        boolean atEnd() {
            return at == end;
        }

        @Override
        public void close() {}
    }

    /** The empty rest. */
    private static final class AfterWholeRecords extends InputStream {
        private final WholeRecords records;
        private boolean isClosed;

        AfterWholeRecords(WholeRecords records) {
            this.records = records;
        }

        @Override
        public int read() {
            return -1;
        }

        @Override
        public int read(byte[] target, int offset, int length) {
            return -1;
        }

        @Override
        public void close() {
            if (!isClosed) {
                isClosed = true;
                records.close();
            }
        }
    }

    /** Reads ahead in chunks, because reading single bytes from a decompressor is slow. */
    private static final class InStream extends RecordInput {
        private final InputStream records;
        private final byte[] ahead;
        private int at;
        private int end;

        /** Bytes taken from the stream before those in {@link #ahead}. */
        private long before;

        InStream(InputStream records, byte[] ahead, int filled) {
            this.records = records;
            this.ahead = ahead;
            this.end = filled;
        }

        @Override
        long consumed() {
            return before + at;
        }

        @Override
        int next() throws IOException {
            if (at == end && !refill()) {
                throw tooShort();
            }
            return ahead[at++] & 0xff;
        }

        @Override
        void skip(int count) throws IOException {
            int left = count - takeAhead(count);
            while (left > 0) {
                long skipped = skipSome(left);
                before += skipped;
                left -= (int) skipped;
            }
        }

        @Override
        void copyTo(OutputStream target, int count) throws IOException {
            for (int left = count; left > 0; ) {
                if (at == end && !refill()) {
                    throw tooShort();
                }
                int from = at;
                int now = takeAhead(left);
                target.write(ahead, from, now);
                left -= now;
            }
        }

        @Override
        boolean atEnd() throws IOException {
            return at == end && !refill();
        }

        @Override
        public void close() throws IOException {
            records.close();
        }

        private int takeAhead(int most) {
            int taken = Math.min(most, end - at);
            at += taken;
            return taken;
        }

        private boolean refill() throws IOException {
            before += at;
            at = 0;
            end = 0;
            int read = readSome();
            while (read == 0) {
                read = readSome();
                if (read > 0) {
                    // Only LZ4 can do this. Kafka's consumer takes such a block for the end of the records.
                    throw new IOException("a block that holds no bytes is followed by more records");
                }
            }
            end = Math.max(0, read);
            return read > 0;
        }

        private int readSome() throws IOException {
            try {
                return records.read(ahead, 0, ahead.length);
            } catch (BufferUnderflowException e) {
                throw checksumCutOff(e);
            }
        }

        private long skipSome(int most) throws IOException {
            try {
                // A stream may skip fewer bytes than asked, even none, before its end. Reading a byte shows whether it
                // is the end.
                long skipped = records.skip(most);
                if (skipped <= 0 && records.read() < 0) {
                    throw tooShort();
                }
                return Math.max(1, skipped);
            } catch (BufferUnderflowException e) {
                throw checksumCutOff(e);
            }
        }

        /** Kafka's LZ4 stream reads checksums without looking whether they are there. */
        private static IOException checksumCutOff(BufferUnderflowException cause) {
            return new IOException("they end within a checksum", cause);
        }
    }
}
