package io.highwater.tiering.store;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;

/** Exactly so many bytes of another stream. An early end is an error, so that a cut object is not taken as whole. */
final class RangeStream extends InputStream {
    /** A longer range gets its memory as its bytes arrive: the length may come from a damaged manifest. */
    private static final int MAX_BELIEVED_BYTES = 1 << 20;

    private final InputStream source;
    private final String location;
    private long remaining;

    RangeStream(InputStream source, long length, String location) {
        this.source = source;
        this.remaining = length;
        this.location = location;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, into.length);
        if (length == 0) {
            return 0;
        }
        if (remaining == 0) {
            return -1;
        }
        int count = source.read(into, offset, (int) Math.min(length, remaining));
        if (count < 0) {
            throw new EOFException(location + " ends " + remaining + " bytes too early");
        }
        remaining -= count;
        return count;
    }

    @Override
    public byte[] readAllBytes() throws IOException {
        return readNBytes(Integer.MAX_VALUE);
    }

    /** Fills one array if it can; the inherited method collects small ones and copies them. */
    @Override
    public byte[] readNBytes(int maxLength) throws IOException {
        int length = (int) Math.min(maxLength, remaining);
        if (length > MAX_BELIEVED_BYTES) {
            return super.readNBytes(length);
        }
        byte[] bytes = new byte[length];
        int filled = 0;
        while (filled < bytes.length) {
            filled += read(bytes, filled, bytes.length - filled);
        }
        return bytes;
    }

    @Override
    public void close() throws IOException {
        source.close();
    }
}
