package io.highwater.broker.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import org.jspecify.annotations.Nullable;

/** Reads lines in UTF-8. Each is decoded by itself, so that a refusal comes at its line. */
public final class Utf8Lines {
    private final BufferedReader undecoded;

    public Utf8Lines(InputStream content) {
        // A terminal reports its end only once.
        InputStream untilFirstEnd = new SequenceInputStream(content, InputStream.nullInputStream());
        undecoded = new BufferedReader(new InputStreamReader(untilFirstEnd, ISO_8859_1));
    }

    /** Null at the end. In files that were joined, a byte order mark can begin any line; it is dropped. */
    public @Nullable String next() throws IOException {
        undecoded.mark(3);
        if (undecoded.read() != 0xef || undecoded.read() != 0xbb || undecoded.read() != 0xbf) {
            undecoded.reset();
        }
        String bytes = undecoded.readLine();
        return bytes == null ? null : decode(bytes.getBytes(ISO_8859_1));
    }

    /** Refuses a zero byte too, because most of UTF-16 is valid UTF-8. */
    public static String decode(byte[] bytes) throws IOException {
        try {
            String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
            if (text.indexOf(0) >= 0) {
                throw new IOException("it has a zero byte, as UTF-16 and binary data do; save it as UTF-8");
            }
            return text;
        } catch (CharacterCodingException e) {
            throw new IOException("it is in another encoding, such as UTF-16 or Latin-1; save it as UTF-8", e);
        }
    }
}
