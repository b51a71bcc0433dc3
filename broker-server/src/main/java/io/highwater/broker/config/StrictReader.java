package io.highwater.broker.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import org.jspecify.annotations.Nullable;

/** Decodes a stream. Unlike the JDK's reader, it first hands out all text before a fault, so that its line is known. */
final class StrictReader extends Reader {
    private final InputStream content;
    private final CharsetDecoder decoder;
    private final boolean isUtf16;
    private final long maxLineChars;
    private final ByteBuffer bytes = ByteBuffer.allocate(64 << 10).flip();
    private final CharBuffer chars = CharBuffer.allocate(64 << 10).flip();

    private long lineChars;
    private byte lastByte;
    private boolean hasEnded;

    /** What follows the text in {@link #chars}. */
    private @Nullable String fault;

    StrictReader(InputStream content, Charset charset, long maxLineChars) {
        this.content = content;
        this.decoder = charset.newDecoder();
        this.isUtf16 = !charset.equals(UTF_8);
        this.maxLineChars = maxLineChars;
    }

    @Override
    public int read(char[] target, int offset, int length) throws IOException {
        while (!chars.hasRemaining()) {
            if (fault != null) {
                throw new IOException(fault);
            }
            if (hasEnded) {
                return -1;
            }
            decodeMore();
            checkLines();
        }
        int count = Math.min(length, chars.remaining());
        chars.get(target, offset, count);
        return count;
    }

    @Override
    public void close() throws IOException {
        content.close();
    }

    private void decodeMore() throws IOException {
        bytes.compact();
        int count = content.read(bytes.array(), bytes.position(), bytes.remaining());
        hasEnded = count < 0;
        bytes.position(bytes.position() + Math.max(0, count)).flip();
        if (count > 0) {
            lastByte = bytes.get(bytes.limit() - 1);
        }
        if (decoder.decode(bytes, chars.clear(), hasEnded).isError()) {
            fault = isUtf16 ? TextEncodings.NOT_UTF_16 : "it is neither UTF-8 nor UTF-16; save it as UTF-8";
        } else if (hasEnded && isUtf16 && lineChars > 0 && lastByte == '\n') {
            fault = TextEncodings.MIXED;
        }
        chars.flip();
    }

    private void checkLines() {
        for (int at = 0; at < chars.limit(); at++) {
            char each = chars.get(at);
            lineChars = each == '\n' || each == '\r' ? 0 : lineChars + 1;
            if (lineChars > maxLineChars) {
                fault = "it has no line end within " + maxLineChars + " characters";
                chars.limit(at);
            } else if (isUtf16 && each == 0) {
                fault = TextEncodings.NOT_UTF_16;
                chars.limit(at);
            } else if (isWideLineEnd(at)) {
                fault = "it begins as UTF-8 and goes on as UTF-16; save it as UTF-8";
                chars.limit(at);
            }
        }
    }

    /** The {@code >>} of Windows PowerShell appends UTF-16, which is often valid UTF-8 too. */
    private boolean isWideLineEnd(int at) {
        return chars.get(at) == '\r' && at + 2 < chars.limit() && chars.get(at + 1) == 0 && chars.get(at + 2) == '\n';
    }
}
