package io.highwater.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.highwater.console.schema.Decoded;
import io.highwater.console.schema.DecodedField;
import io.highwater.console.schema.RecordDecoder;
import io.highwater.storage.validation.RecordPreview;
import io.highwater.storage.validation.RecordPreview.Part;
import io.highwater.storage.validation.RecordPreviews;
import io.highwater.storage.validation.RecordPreviews.Field;
import io.highwater.storage.validation.RecordPreviews.Limits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Finds the records of a batch that match as they are stored, or as a schema registry decodes them. For one step. */
final class MatchReader {
    /** As JSON. A step cannot end within a batch. */
    private static final int MAX_DECODED_BATCH_BYTES = 64 << 20;

    /** The id of a schema is looked for in so many. */
    private static final int MAX_HEADERS = 1_000;

    /** The few names that a decoder asks for. */
    private static final Map<String, ByteBuffer> NAMES = new ConcurrentHashMap<>();

    private final RecordPreviews.Filter filter;
    private final Limits limits;
    private final @Nullable RecordDecoder decoder;
    private final RecordPreviews previews;
    private long undecoded;
    private String lastFailure = "";

    /** @param decoder null without a registry */
    MatchReader(RecordPreviews.Filter filter, Limits limits, @Nullable RecordDecoder decoder) {
        this.filter = filter;
        this.limits = limits;
        this.decoder = decoder;
        int whole = decoder == null ? 0 : decoder.maxPartBytes() + 1; // so that it sees which are larger
        previews = new RecordPreviews(
                filter, decoder == null ? limits : new Limits(whole, whole, MAX_HEADERS, limits.headerBytes()));
    }

    /** As {@link RecordPreviews#read}. */
    void read(ByteBuffer batch, long fromOffset, long endOffset, BiPredicate<RecordPreview, Decodings> found)
            throws IOException {
        RecordDecoder schemas = decoder;
        if (schemas == null) {
            previews.read(batch, fromOffset, endOffset, match -> found.test(match, Decodings.NONE));
        } else {
            schemas.beginBatch(MAX_DECODED_BATCH_BYTES);
            previews.readAll(batch, fromOffset, endOffset, record -> offer(record, schemas, found));
        }
    }

    /** After decompression, and as JSON. */
    long readBytes() {
        return previews.readBytes() + (decoder == null ? 0 : decoder.workBytes());
    }

    /** See {@link RecordDecoder#misses}. */
    long misses() {
        return decoder == null ? 0 : decoder.misses();
    }

    /** The records so far in which a part that is searched could not be decoded. */
    long undecoded() {
        return undecoded;
    }

    String lastFailure() {
        return lastFailure;
    }

    private boolean offer(RecordPreview record, RecordDecoder schemas, BiPredicate<RecordPreview, Decodings> found) {
        RecordDecoder.Headers named = name -> header(record, name);
        Decoded key = schemas.decode(true, bytes(record.key()), bytes(record.value()), named);
        Decoded value = schemas.decode(false, bytes(record.value()), bytes(record.key()), named);
        boolean isCounted = hasFailed(Field.VALUE, value) || hasFailed(Field.KEY, key);
        undecoded += isCounted ? 1 : 0;
        RecordPreview.Match match = find(Field.KEY, key)
                .or(() -> find(Field.VALUE, value))
                .or(() -> asStored(record, key, value))
                .orElse(null);
        if (match == null && filter.finder() != null) {
            return true;
        }
        List<RecordPreview.Header> headers = record.headers();
        Decodings.Part keyText = Decodings.Part.of(key, limits.keyBytes());
        Decodings.Part valueText = Decodings.Part.of(value, limits.valueBytes());
        boolean isCut = (keyText != null && keyText.cut()) || (valueText != null && valueText.cut());
        return found.test(
                new RecordPreview(
                        record.offset(),
                        record.timestampMs(),
                        record.isTransactional(),
                        cut(record.key(), limits.keyBytes()),
                        cut(record.value(), limits.valueBytes()),
                        List.copyOf(headers.subList(0, Math.min(headers.size(), limits.headers()))),
                        record.headerCount(),
                        match),
                new Decodings(
                        keyText,
                        valueText,
                        isCut ? null : Objects.toString(DecodedField.of(key, value, false), null),
                        isCounted,
                        undecoded));
    }

    /** A part that is decoded matches only as its JSON. The reader has stopped at the first match, so the search goes on behind it. */
    private Optional<RecordPreview.Match> asStored(
            RecordPreview record, @Nullable Decoded key, @Nullable Decoded value) {
        RecordPreview.Match first = record.match();
        if (first == null || first.field() == Field.HEADER || !hasJson(first.field() == Field.KEY ? key : value)) {
            return Optional.ofNullable(first);
        }
        Optional<RecordPreview.Match> found = hasJson(value) ? Optional.empty() : find(Field.VALUE, record.value());
        for (int at = 0; found.isEmpty() && at < record.headers().size(); at++) {
            RecordPreview.Header header = record.headers().get(at);
            int index = at;
            found = find(Field.HEADER, header.key())
                    .or(() -> find(Field.HEADER, header.value()))
                    .map(match -> new RecordPreview.Match(Field.HEADER, index, match.excerpt()));
        }
        return found;
    }

    private static boolean hasJson(@Nullable Decoded part) {
        return part != null && part.json() != null;
    }

    private Optional<RecordPreview.Match> find(Field field, @Nullable Part part) {
        return part == null ? Optional.empty() : previews.find(field, Utils.toArray(part.start()));
    }

    private boolean hasFailed(Field field, @Nullable Decoded part) {
        if (part == null || part.failure() == null || !filter.fields().contains(field)) {
            return false;
        }
        lastFailure = part.failure();
        return true;
    }

    private Optional<RecordPreview.Match> find(Field field, @Nullable Decoded part) {
        return part == null || part.json() == null ? Optional.empty() : previews.find(field, part.json());
    }

    private static @Nullable ByteBuffer header(RecordPreview record, String name) {
        ByteBuffer last = null;
        for (RecordPreview.Header each : record.headers()) {
            last = NAMES.computeIfAbsent(name, UTF_8::encode).equals(bytes(each.key())) ? bytes(each.value()) : last;
        }
        return last;
    }

    private static @Nullable ByteBuffer bytes(@Nullable Part part) {
        return part == null ? null : part.start();
    }

    private static @Nullable Part cut(@Nullable Part part, int maxBytes) {
        return part == null || part.start().remaining() <= maxBytes
                ? part
                : new Part(ByteBuffer.wrap(Utils.toArray(part.start(), maxBytes)), part.sizeBytes());
    }
}
