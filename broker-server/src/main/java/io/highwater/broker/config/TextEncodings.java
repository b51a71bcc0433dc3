package io.highwater.broker.config;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads text as editors and shells save it: in UTF-8 or UTF-16, with or without a byte order mark. */
public final class TextEncodings {
    private TextEncodings() {}

    /** For {@link BufferedReader#readLine}, which refuses other encodings. Only UTF-16 is held in memory as a whole. */
    public static BufferedReader lines(InputStream content) throws IOException {
        byte[] head = content.readNBytes(4);
        InputStream all = new SequenceInputStream(new ByteArrayInputStream(head), content);
        // Four zeros begin no text, but a record with a schema id.
        if (head.length >= 2 && !Arrays.equals(head, new byte[4]) && utf16(head[0], head[1]) != null) {
            all = new ByteArrayInputStream(withoutUtf16(all.readAllBytes()));
        }
        return new BufferedReader(new InputStreamReader(all, StandardCharsets.UTF_8.newDecoder())) {
            @Override
            public @Nullable String readLine() throws IOException {
                try {
                    // In files that were joined, a byte order mark can begin any line.
                    mark(3);
                    if (read() != '\ufeff') {
                        reset();
                    }
                    return super.readLine();
                } catch (CharacterCodingException e) {
                    throw new IOException("it is neither UTF-8 nor UTF-16; save it as UTF-8", e);
                }
            }
        };
    }

    /** Converts UTF-16 to UTF-8, and leaves other bytes as they are. */
    static byte[] withoutUtf16(byte[] bytes) throws IOException {
        Charset wide = bytes.length < 2 ? null : utf16(bytes[0], bytes[1]);
        if (wide == null) {
            return bytes;
        }
        String text = decode(bytes, wide)
                .filter(decoded -> decoded.indexOf('\0') < 0)
                .orElseThrow(() -> new IOException("it begins like UTF-16, but is not; save it as UTF-8"));
        // Lines that were appended with one byte for each character would become one line of nonsense.
        if (!text.endsWith("\n") && bytes[bytes.length - 1] == '\n') {
            throw new IOException("it begins as UTF-16 and ends in another encoding; save it as UTF-8");
        }
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** By the byte order mark, or by the empty half of a first ASCII character. */
    private static @Nullable Charset utf16(byte first, byte second) {
        if (first == 0 || (first == (byte) 0xfe && second == (byte) 0xff)) {
            return StandardCharsets.UTF_16BE;
        }
        return second == 0 || (first == (byte) 0xff && second == (byte) 0xfe) ? StandardCharsets.UTF_16LE : null;
    }

    static Optional<String> decode(byte[] bytes, Charset charset) {
        try {
            return Optional.of(
                    charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
        } catch (CharacterCodingException e) {
            return Optional.empty();
        }
    }
}
