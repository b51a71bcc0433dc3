package io.highwater.storage.validation;

import io.highwater.storage.codec.Codecs;
import io.highwater.storage.segment.BatchHeader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.ByteBufferInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the records of a batch that contain a text, and keeps their beginnings. It needs bounded memory and time whatever
 * a batch inflates to. One thread. Hot: a record that {@link Finder#mayFind} rules out allocates nothing.
 */
public final class RecordPreviews {
    /** So much is kept of each header, however long the others are. */
    public static final int MIN_KEPT_BYTES = 256;

    /** Of one batch, after decompression. */
    public static final int MAX_BATCH_BYTES = 32 << 20;

    private static final int WINDOW_BYTES = 64 << 10;

    /** A match can be so long and still lie in one window. */
    private static final int OVERLAP_BYTES = 8 << 10;

    private static final RecordDecompressor DECOMPRESSOR = new RecordDecompressor();

    /** Where a text is looked for. A header is its name and its value. */
    public enum Field {
        KEY,
        VALUE,
        HEADER
    }

    /** Looks for a text. It gets a long part in windows that overlap. */
    public interface Finder {
        /** Must allocate nothing. */
        boolean mayFind(byte[] window, int length);

        Optional<RecordPreview.Excerpt> find(RecordPreview.Part part, byte[] window, int length);

        /** The one for the value of the header whose name ends with this window. Must allocate nothing. */
        default Finder afterName(byte[] window, int length) {
            return this;
        }
    }

    /**
     * Which records are wanted.
     *
     * @param finder null for any text
     * @param sinceMs the earliest timestamp
     * @param untilMs the latest timestamp
     */
    public record Filter(@Nullable Finder finder, Set<Field> fields, long sinceMs, long untilMs) {
        boolean hasTime(long timestampMs) {
            return timestampMs >= sinceMs && timestampMs <= untilMs;
        }
    }

    /**
     * How much of a record is kept.
     *
     * @param headerBytes of all headers together
     * @param isUndivided whether the key, the value and the headers are kept as one value, as the log has them
     */
    public record Limits(int keyBytes, int valueBytes, int headers, int headerBytes, boolean isUndivided) {
        public Limits(int keyBytes, int valueBytes, int headers, int headerBytes) {
            this(keyBytes, valueBytes, headers, headerBytes, false);
        }
    }

    private final Filter filter;
    private final Limits limits;
    private final PartReader key;
    private final PartReader value;

    /** Names and values in turn. The last one reads all that are not kept. */
    private final PartReader[] headers;

    private final byte[] readAhead = new byte[8_192];
    private final byte[] window = new byte[WINDOW_BYTES];
    private RecordPreview.@Nullable Match match;
    private long readBytes;

    /** Reads nothing yet. */
    public RecordPreviews(Filter filter, Limits limits) {
        this.filter = filter;
        this.limits = limits;
        key = new PartReader(Field.KEY);
        value = new PartReader(Field.VALUE);
        headers = new PartReader[2 * limits.headers + 1];
        Arrays.setAll(headers, i -> new PartReader(Field.HEADER));
    }

    /** Of all batches so far, after decompression. */
    public long readBytes() {
        return readBytes;
    }

    /**
     * Reads the records of a batch from {@code fromOffset} to {@code endOffset} (exclusive). Markers are left out.
     *
     * @param bytes exactly one batch
     * @param found gets each match, the oldest first, and returns whether it wants more
     * @throws IOException or a {@link RuntimeException} if the batch cannot be read; the message says why
     */
    public void read(ByteBuffer bytes, long fromOffset, long endOffset, Predicate<RecordPreview> found)
            throws IOException {
        read(bytes, fromOffset, endOffset, filter.finder == null, found);
    }

    /** The same, but {@code found} also gets the records that lack the text. */
    public void readAll(ByteBuffer bytes, long fromOffset, long endOffset, Predicate<RecordPreview> found)
            throws IOException {
        read(bytes, fromOffset, endOffset, true, found);
    }

    /** Looks for the text in another form of a key or value, such as its decoded one. */
    public Optional<RecordPreview.Match> find(Field field, byte[] form) {
        Finder finder = filter.fields.contains(field) ? filter.finder : null;
        var part = new RecordPreview.Part(ByteBuffer.wrap(form), form.length);
        Optional<RecordPreview.Excerpt> found = Optional.empty();
        for (int from = 0;
                finder != null && found.isEmpty() && from < form.length;
                from += WINDOW_BYTES - OVERLAP_BYTES) {
            int length = Math.min(WINDOW_BYTES, form.length - from);
            System.arraycopy(form, from, window, 0, length);
            found = finder.mayFind(window, length) ? finder.find(part, window, length) : Optional.empty();
        }
        return found.map(excerpt -> new RecordPreview.Match(field, -1, excerpt));
    }

    private void read(
            ByteBuffer bytes, long fromOffset, long endOffset, boolean wantsAll, Predicate<RecordPreview> found)
            throws IOException {
        RecordBatch batch = MemoryRecords.readableRecords(bytes).firstBatch();
        if (batch.magic() < RecordBatch.MAGIC_VALUE_V2) {
            throw new IOException("the batch has a format from before Kafka 0.11");
        }
        batch.ensureValid();
        if (batch.isControlBatch()) {
            return;
        }
        long firstTimestamp = BatchHeader.baseTimestamp(bytes, 0);
        long baseOffset = batch.baseOffset();
        boolean isStampedByBroker = batch.timestampType() == TimestampType.LOG_APPEND_TIME;
        try (RecordInput input = open(bytes, batch.compressionType())) {
            for (int left = Objects.requireNonNullElse(batch.countOrNull(), 0); left > 0; left--) {
                int bodyBytes = input.varint();
                long end = input.consumed() + bodyBytes;
                if (end > MAX_BATCH_BYTES) {
                    throw new IOException("the batch has over " + (MAX_BATCH_BYTES >> 20) + " MiB after decompression");
                }
                readBytes += Math.max(1, bodyBytes);
                int unusedAttributes = input.next();
                long createdMs = firstTimestamp + input.varlong();
                long timestampMs = isStampedByBroker ? batch.maxTimestamp() : createdMs;
                long offset = baseOffset + input.varint();
                if (offset >= fromOffset && offset < endOffset && filter.hasTime(timestampMs)) {
                    int headerCount = readParts(input, end);
                    boolean isMatch = wantsAll || match != null;
                    if (isMatch && !found.test(preview(batch, offset, timestampMs, headerCount))) {
                        return;
                    }
                }
                if (offset + 1 >= endOffset) {
                    return;
                }
                requireWithin(input, 0, end);
                input.skip((int) (end - input.consumed()));
            }
        }
    }

    private RecordInput open(ByteBuffer batch, CompressionType codec) throws IOException {
        Codecs.require(codec);
        // As a stream, because copying from a buffer would allocate for each part.
        return codec == CompressionType.NONE
                ? RecordInput.of(new ByteBufferInputStream(batch.duplicate().position(BatchHeader.SIZE)), readAhead)
                : DECOMPRESSOR.open(batch, codec);
    }

    /** Returns the number of headers. */
    private int readParts(RecordInput input, long end) throws IOException {
        match = null;
        if (limits.isUndivided) {
            var unused = value.read(input, end, (int) (end - input.consumed()), limits.valueBytes, -1);
            return 0;
        }
        key.read(input, end, limits.keyBytes, -1);
        value.read(input, end, limits.valueBytes, -1);
        int headerCount = input.varint();
        int room = limits.headerBytes;
        int nameBytes = 0;
        for (long i = 0; i < 2L * headerCount; i++) {
            PartReader reader = headers[(int) Math.min(i, headers.length - 1)];
            reader.finder =
                    i % 2 == 0 || reader.ofField == null ? reader.ofField : reader.ofField.afterName(window, nameBytes);
            room = Math.max(0, room - reader.read(input, end, Math.max(MIN_KEPT_BYTES, room), (int) (i / 2)));
            nameBytes = reader.filled;
        }
        return headerCount;
    }

    private RecordPreview preview(RecordBatch batch, long offset, long timestampMs, int headerCount) {
        List<RecordPreview.Header> kept = new ArrayList<>();
        for (int i = 0; i < Math.min(headerCount, limits.headers); i++) {
            kept.add(new RecordPreview.Header(headers[2 * i].take(), headers[2 * i + 1].take()));
        }
        return new RecordPreview(
                offset, timestampMs, batch.isTransactional(), key.take(), value.take(), kept, headerCount, match);
    }

    private static void requireWithin(RecordInput input, int sizeBytes, long end) {
        if (sizeBytes > end - input.consumed()) {
            throw new InvalidRecordException("a part of a record is longer than the record");
        }
    }

    /** Searches all of one part of each record, and keeps its beginning until the next record. */
    private final class PartReader extends OutputStream {
        private final Field field;
        private final @Nullable Finder ofField;
        private @Nullable Finder finder;
        private ByteBuffer start = ByteBuffer.allocate(0);

        /** Negative for null. */
        private int sizeBytes;

        private int header;

        /** Of the window. */
        private int filled;

        PartReader(Field field) {
            this.field = field;
            this.ofField = filter.fields.contains(field) ? filter.finder : null;
            this.finder = ofField;
        }

        /** Returns how many bytes it has kept. */
        int read(RecordInput input, long end, int maxBytes, int headerIndex) throws IOException {
            return read(input, end, input.varint(), maxBytes, headerIndex);
        }

        int read(RecordInput input, long end, int storedBytes, int maxBytes, int headerIndex) throws IOException {
            sizeBytes = storedBytes;
            int length = Math.max(0, sizeBytes);
            requireWithin(input, length, end);
            int keptBytes = Math.min(length, maxBytes);
            start = start.capacity() < keptBytes
                    ? ByteBuffer.allocate(keptBytes)
                    : start.clear().limit(keptBytes);
            header = headerIndex;
            filled = 0;
            input.copyTo(this, length);
            search();
            return keptBytes;
        }

        private void search() {
            if (finder != null && match == null && finder.mayFind(window, filled)) {
                match = finder.find(new RecordPreview.Part(start.slice(0, start.position()), sizeBytes), window, filled)
                        .map(excerpt -> new RecordPreview.Match(field, header, excerpt))
                        .orElse(null);
            }
        }

        RecordPreview.@Nullable Part take() {
            ByteBuffer taken = start.flip();
            start = ByteBuffer.allocate(0);
            return sizeBytes < 0 ? null : new RecordPreview.Part(taken, sizeBytes);
        }

        @Override
        public void write(byte[] piece, int from, int length) {
            start.put(piece, from, Math.min(length, start.remaining()));
            for (int done = 0; finder != null && match == null && done < length; ) {
                if (filled == WINDOW_BYTES) {
                    search();
                    System.arraycopy(window, WINDOW_BYTES - OVERLAP_BYTES, window, 0, OVERLAP_BYTES);
                    filled = OVERLAP_BYTES;
                }
                int count = Math.min(length - done, WINDOW_BYTES - filled);
                System.arraycopy(piece, from + done, window, filled, count);
                filled += count;
                done += count;
            }
        }

        @Override
        public void write(int one) {
            write(new byte[] {(byte) one}, 0, 1);
        }
    }
}
