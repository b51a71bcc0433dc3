package io.highwater.broker.observe.http;

import io.netty.buffer.Unpooled;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Collects an answer up to a limit, in pieces: one array that grows would need three times its size. One thread. */
final class AnswerBytes extends OutputStream {
    private final List<byte[]> pieces = new ArrayList<>();
    private long roomBytes;

    AnswerBytes(long mostBytes) {
        this.roomBytes = mostBytes;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        roomBytes -= length;
        if (isTooLong()) {
            throw new IOException("the answer is too long");
        }
        pieces.add(Arrays.copyOfRange(bytes, offset, offset + length));
    }

    boolean isTooLong() {
        return roomBytes < 0;
    }

    Buffer toBuffer() {
        return BufferInternal.buffer(Unpooled.wrappedBuffer(pieces.toArray(new byte[0][])));
    }
}
