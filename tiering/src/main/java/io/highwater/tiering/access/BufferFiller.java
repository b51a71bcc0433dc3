package io.highwater.tiering.access;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;

/** Lets another thread fill a buffer until this is closed. A download that was given up may go on, and must not write. */
public final class BufferFiller implements AutoCloseable {
    private static final int CHUNK_BYTES = 64 << 10;

    private final ByteBuffer buffer;
    private final int sizeBytes;
    private boolean closed;

    public BufferFiller(ByteBuffer buffer) {
        this.buffer = buffer;
        this.sizeBytes = buffer.limit();
    }

    /** Begins at 0, and ends with the buffer or the stream. Returns the number of bytes. */
    public int fillFrom(InputStream source) throws IOException {
        byte[] chunk = new byte[Math.min(CHUNK_BYTES, sizeBytes)];
        int filled = 0;
        while (filled < sizeBytes) {
            int count = source.read(chunk, 0, Math.min(chunk.length, sizeBytes - filled));
            if (count < 0) {
                break;
            }
            put(filled, chunk, count);
            filled += count;
        }
        return filled;
    }

    @Override
    public synchronized void close() {
        closed = true;
    }

    private synchronized void put(int position, byte[] chunk, int count) throws IOException {
        if (closed) {
            throw new InterruptedIOException("nobody waits for this download any more");
        }
        buffer.put(position, chunk, 0, count);
    }
}
