package io.highwater.console.records;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.highwater.broker.peer.FetchedBatch.Outcome;
import io.highwater.storage.validation.RecordPreview;
import io.highwater.storage.validation.RecordPreviews;
import io.highwater.text.Phrases;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * One record as text. Its key and value are null if it has none.
 *
 * @param transaction null unless it is {@code transactional}
 * @param decodedKey null without a schema registry, or if the key has no schema; as {@code decodedValue}
 * @param decodedField for the page, which saves it
 * @param headers the first ones of {@code headerCount}
 * @param match null if no text was looked for
 */
public record ShownRecord(
        int partition,
        long offset,
        long timestamp,
        boolean transactional,
        @Nullable Outcome transaction,
        @Nullable Part key,
        @Nullable Part value,
        @JsonInclude(JsonInclude.Include.NON_NULL) Decodings.@Nullable Part decodedKey,
        @JsonInclude(JsonInclude.Include.NON_NULL) Decodings.@Nullable Part decodedValue,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String decodedField,
        List<Header> headers,
        int headerCount,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Match match) {
    /** One header. */
    public record Header(@Nullable Part key, @Nullable Part value) {}

    /**
     * The first place that has matched, with some text on each side.
     *
     * @param header its index; null in the key and the value
     */
    public record Match(RecordPreviews.Field in, @Nullable Integer header, String before, String text, String after) {}

    /** The beginning of a key, a value, or the name or value of a header. */
    public sealed interface Part {
        String text();

        /** The size of the whole. */
        int bytes();

        boolean cut();
    }

    /** As UTF-8 on one line. Other bytes appear as {@code \xff}, control characters by their numbers. */
    public record Text(String text, int bytes, boolean cut) implements Part {}

    /**
     * As {@link PartText} has it.
     *
     * @param text in hex if it is {@code binary}
     * @param base64 the same bytes, unchanged
     */
    public record Shown(String text, int bytes, boolean cut, boolean binary, String note, String base64)
            implements Part {}

    /** Whether a part or a header is left out. */
    @JsonProperty("cut")
    public boolean lacksParts() {
        return headerCount > headers.size()
                || Stream.concat(
                                Stream.of(key, value),
                                headers.stream().flatMap(each -> Stream.of(each.key, each.value)))
                        .anyMatch(part -> part != null && part.cut());
    }

    static ShownRecord of(FoundRecord found, RecordQuery.Matching form) {
        RecordPreview read = found.preview();
        return new ShownRecord(
                found.partition(),
                read.offset(),
                read.timestampMs(),
                read.isTransactional(),
                found.outcome(),
                part(read.key(), form),
                part(read.value(), form),
                found.decodings().key(),
                found.decodings().value(),
                form == RecordQuery.Matching.STORED ? null : found.decodings().field(),
                read.headers().stream()
                        .map(header -> new Header(part(header.key(), form), part(header.value(), form)))
                        .toList(),
                read.headerCount(),
                match(read.match()));
    }

    private static @Nullable Match match(RecordPreview.@Nullable Match found) {
        if (found == null) {
            return null;
        }
        RecordPreview.Excerpt place = found.excerpt();
        return new Match(
                found.field(), found.header() < 0 ? null : found.header(), place.before(), place.text(), place.after());
    }

    private static @Nullable Part part(RecordPreview.@Nullable Part part, RecordQuery.Matching form) {
        if (part == null) {
            return null;
        }
        boolean isCut = part.start().remaining() < part.sizeBytes();
        if (form == RecordQuery.Matching.STORED) {
            return new Text(Phrases.printable(PartText.decoded(part.start(), isCut)), part.sizeBytes(), isCut);
        }
        byte[] bytes = Utils.toArray(part.start());
        String base64 = Base64.getEncoder().encodeToString(bytes);
        int idBytes = PartText.bytesBeforeJson(part);
        if (idBytes == 0 && PartText.isBinary(part)) {
            return new Shown(
                    PartText.hex(bytes, bytes.length), part.sizeBytes(), isCut, true, PartText.note(part), base64);
        }
        String text = PartText.decoded(part.start().duplicate().position(idBytes), isCut);
        String shown = PartText.visible(PartText.beginsAsJson(part) ? PartText.respelled(text) : text);
        return new Shown(shown, part.sizeBytes(), isCut, false, idBytes == 0 ? "" : PartText.note(part), base64);
    }
}
