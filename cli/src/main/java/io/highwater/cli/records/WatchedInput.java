package io.highwater.cli.records;

import io.highwater.scheduling.Clock;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;

/** The input of {@code produce}. Ctrl-C also ends its writer, and that end can be seen before the signal. */
final class WatchedInput extends FilterInputStream {
    private static final long MAX_SIGNAL_DELAY_MS = 300;

    final CompletableFuture<Boolean> signal = new CompletableFuture<>();

    /** Whether the bytes so far end within a record that is not to be sent yet. */
    volatile boolean awaitsRest;

    final boolean isWhole;
    private final boolean hasWriter;
    private byte last;
    private boolean hasLoneReturn;
    private boolean hasLineFeed;
    private long lineBytes;
    private long maxLineBytes = Long.MAX_VALUE;

    /** @param hasWriter false for a regular file, whose end no signal can cause */
    WatchedInput(InputStream in, boolean hasWriter, boolean isWhole) {
        super(in);
        this.hasWriter = hasWriter;
        this.isWhole = isWhole;
        this.awaitsRest = isWhole;
    }

    /** A longer line fails, so that it cannot fill the heap. */
    void limitLines(long maxBytes) {
        maxLineBytes = maxBytes;
    }

    /** So a reader hands out the lines that it has before it reads on, which may fail. */
    @Override
    public int available() {
        return 0;
    }

    /** Reports an end within a record only after the time that a signal may take. */
    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        if (lineBytes > maxLineBytes) {
            throw new IOException("it has no line end within " + maxLineBytes
                    + " bytes; for so large a record, raise --set max.request.size and the topic's max.message.bytes");
        }
        int count = in.read(bytes, offset, length);
        for (int at = offset; at < offset + count; at++) {
            hasLoneReturn |= last == '\r' && bytes[at] != '\n';
            last = bytes[at];
            hasLineFeed |= last == '\n';
            lineBytes = last == '\n' || last == '\r' ? 0 : lineBytes + 1;
        }
        if (count > 0) {
            awaitsRest = isWhole || last != '\n';
        } else if (count < 0 && awaitsRest) {
            awaitsRest = hasWriter
                    && Clock.SYSTEM
                            .completeOnTimeout(signal, false, MAX_SIGNAL_DELAY_MS)
                            .join();
        }
        return count;
    }

    /** Whether a CR has ended a line, although other lines end in LF. */
    boolean hasStrayReturn() {
        return hasLoneReturn && hasLineFeed;
    }
}
