package io.highwater.console.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.util.Arrays;

/** The JSON of one key or value, with limits on its size and depth. */
final class JsonOutput {
    static final int MAX_DEPTH = 200;

    /** JSON may have so many bytes, and {@link #MAX_GROWTH} for each stored one. Nulls and empty records need none. */
    private static final int BASE_BYTES = 256 << 10;

    private static final int MAX_GROWTH = 256;

    /** A decimal with a larger scale gets an exponent. The time to print its digits grows with their square. */
    private static final int MAX_SCALE = 100;

    private static final int MAX_DECIMAL_BYTES = 400;

    /** What a failure costs, in bytes of JSON. */
    private static final int FAILURE_BYTES = 512;

    static final JsonFactory FACTORY = new JsonFactoryBuilder()
            .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
            .enable(StreamWriteFeature.USE_FAST_DOUBLE_WRITER) // which finds the shortest form
            .disable(StreamWriteFeature.AUTO_CLOSE_CONTENT)
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES) // it would keep the names of all records
            .streamWriteConstraints(
                    StreamWriteConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
            .build();

    final JsonGenerator json;
    private final ByteArrayOutputStream written = new ByteArrayOutputStream(0);
    private final long maxBytes;
    private long workBytes;

    JsonOutput(int storedBytes, int maxBytes) {
        this.maxBytes = Math.min(maxBytes, BASE_BYTES + (long) MAX_GROWTH * storedBytes);
        try {
            json = FACTORY.createGenerator(new OutputStream() {
                @Override
                public void write(byte[] bytes, int from, int length) throws IOException {
                    spend(length);
                    written.write(bytes, from, length);
                }

                @Override
                public void write(int one) throws IOException {
                    write(new byte[] {(byte) one}, 0, 1);
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Only once. */
    byte[] write(PayloadFormat format, SchemaFrame frame) throws UndecodableException {
        try (json) {
            format.write(frame, this);
            if (frame.payload().hasRemaining()) {
                throw new UndecodableException("it has bytes after its end");
            }
            json.flush();
            return written.toByteArray();
        } catch (IOException | RuntimeException e) {
            workBytes += FAILURE_BYTES;
            throw new UndecodableException(reasonOf(e));
        }
    }

    private static String reasonOf(Exception failure) {
        if (failure instanceof UndecodableException) {
            return String.valueOf(failure.getMessage());
        } else if (failure instanceof StreamConstraintsException) {
            return "it has over " + MAX_DEPTH + " levels, or a name or number that is too long";
        }
        return failure instanceof BufferUnderflowException ? "it ends too early" : "its bytes are not valid";
    }

    /** Counts memory or time like so many bytes of JSON. */
    void spend(long bytes) throws UndecodableException {
        workBytes += bytes;
        if (workBytes > maxBytes) {
            throw new UndecodableException("it is too large as JSON");
        }
    }

    long workBytes() {
        return workBytes;
    }

    /** @param unscaled in two's complement, the highest byte first */
    void writeDecimal(byte[] unscaled, int scale) throws IOException {
        if (unscaled.length > MAX_DECIMAL_BYTES) {
            throw new UndecodableException("it has a decimal of over " + MAX_DECIMAL_BYTES + " bytes");
        }
        BigDecimal number = new BigDecimal(unscaled.length == 0 ? BigInteger.ZERO : new BigInteger(unscaled), scale);
        json.writeNumber(Math.abs((long) scale) <= MAX_SCALE ? number.toPlainString() : number.toString());
    }

    static String text(byte[] bytes) throws UndecodableException {
        String text = new String(bytes, UTF_8);
        if (text.indexOf('\ufffd') >= 0 && !Arrays.equals(text.getBytes(UTF_8), bytes)) {
            throw new UndecodableException("it has a string that is not UTF-8");
        }
        return text;
    }
}
