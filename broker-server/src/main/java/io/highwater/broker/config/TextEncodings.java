package io.highwater.broker.config;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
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
    static final String NOT_UTF_16 = "it begins like UTF-16, but is not; save it as UTF-8";
    static final String MIXED = "it begins as UTF-16 and ends in another encoding; save it as UTF-8";

    /** Enough to tell UTF-32 from a record that begins with the zeros of a schema id. */
    private static final int HEAD_BYTES = 32;

    /** Unicode has no letters from here on. */
    private static final int END_OF_LETTERS = 0x40000;

    private TextEncodings() {}

    /** For {@link BufferedReader#readLine}, which refuses other encodings at their first line. */
    public static BufferedReader lines(InputStream content) throws IOException {
        return lines(content, Long.MAX_VALUE);
    }

    /** The same, but a longer line is refused too. */
    public static BufferedReader lines(InputStream content, long maxLineChars) throws IOException {
        byte[] head = new byte[HEAD_BYTES];
        int length = content.readNBytes(head, 0, 2); // a typed line may have no more
        Charset charset = StandardCharsets.UTF_8;
        Charset wide = length < 2 ? null : utf16(head[0], head[1]);
        if (wide != null) {
            length += content.readNBytes(head, 2, HEAD_BYTES - 2);
            if (isText(head, length, Charset.forName("UTF-32BE"))
                    || isText(head, length, Charset.forName("UTF-32LE"))) {
                throw new IOException("it is UTF-32; save it as UTF-8");
            }
            // The first two characters. With a schema id, one of them is zero or nearly so.
            if (new String(head, 0, Math.min(length, 4), wide).chars().allMatch(each -> each >= '\t')) {
                charset = wide;
            }
        }
        InputStream all = new SequenceInputStream(
                new ByteArrayInputStream(head, 0, length), length < 2 ? InputStream.nullInputStream() : content);
        return new BufferedReader(new StrictReader(all, charset, maxLineChars)) {
            @Override
            public @Nullable String readLine() throws IOException {
                // In files that were joined, a byte order mark can begin any line.
                mark(3);
                if (read() != '\ufeff') {
                    reset();
                }
                return super.readLine();
            }
        };
    }

    private static boolean isText(byte[] head, int length, Charset charset) {
        return decode(Arrays.copyOf(head, length), charset)
                .filter(text -> text.codePoints().allMatch(each -> each >= '\t' && each < END_OF_LETTERS))
                .isPresent();
    }

    /** Converts UTF-16 to UTF-8, and leaves other bytes as they are. */
    static byte[] withoutUtf16(byte[] bytes) throws IOException {
        Charset wide = bytes.length < 2 ? null : utf16(bytes[0], bytes[1]);
        if (wide == null) {
            return bytes;
        }
        String text = decode(bytes, wide)
                .filter(decoded -> decoded.indexOf('\0') < 0)
                .orElseThrow(() -> new IOException(NOT_UTF_16));
        // Lines that were appended with one byte for each character would become one line of nonsense.
        if (!text.endsWith("\n") && bytes[bytes.length - 1] == '\n') {
            throw new IOException(MIXED);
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
