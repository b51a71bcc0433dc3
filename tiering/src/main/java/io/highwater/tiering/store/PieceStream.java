package io.highwater.tiering.store;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;

/**
 * A range of an object, downloaded in whole pieces as they are needed. No connection is held between two reads, so a
 * reader that is slow or stops early costs none.
 */
final class PieceStream extends InputStream {
    static final int MAX_PIECE_BYTES = 4 << 20;

    private static final byte[] NOTHING = new byte[0];

    private final Source source;
    private final String location;
    private final long end;
    private long nextPosition;
    private byte[] piece = NOTHING;
    private int consumed;

    interface Source {
        /** Returns fewer bytes only if the object ends before. */
        byte[] download(long position, int length) throws IOException;
    }

    /** Downloads the first piece, so that a missing object is known at once. */
    PieceStream(Source source, long position, long length, String location) throws IOException {
        this.source = source;
        this.location = location;
        this.nextPosition = position;
        this.end = position + length;
        downloadNext();
    }

    @Override
    public int read() throws IOException {
        return hasMore() ? piece[consumed++] & 0xff : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, into.length);
        if (length == 0) {
            return 0;
        }
        if (!hasMore()) {
            return -1;
        }
        int count = Math.min(length, available());
        System.arraycopy(piece, consumed, into, offset, count);
        consumed += count;
        return count;
    }

    /** Hands over a range of one piece without a copy. {@link #readAllBytes} comes here too. */
    @Override
    public byte[] readNBytes(int maxLength) throws IOException {
        if (consumed > 0 || nextPosition < end || maxLength < piece.length) {
            return super.readNBytes(maxLength);
        }
        byte[] all = piece;
        piece = NOTHING;
        return all;
    }

    @Override
    public int available() {
        return piece.length - consumed;
    }

    private boolean hasMore() throws IOException {
        if (available() == 0 && nextPosition < end) {
            downloadNext();
        }
        return available() > 0;
    }

    private void downloadNext() throws IOException {
        int length = (int) Math.min(MAX_PIECE_BYTES, end - nextPosition);
        byte[] next = source.download(nextPosition, length);
        if (next.length < length) {
            throw new EOFException(location + " ends " + (end - nextPosition - next.length) + " bytes too early");
        }
        piece = next;
        consumed = 0;
        nextPosition += length;
    }
}
