package io.highwater.console.records;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.highwater.console.schema.Decoded;
import io.highwater.text.Phrases;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What a schema registry makes of a record. A part without a schema is null.
 *
 * @param field what a saved line has as {@link DecodedField}; null if a part is cut
 * @param isCounted whether the search counts the record as one that cannot be decoded
 * @param counted how many the step has counted so far, with this one
 */
public record Decodings(
        @Nullable Part key, @Nullable Part value, @Nullable String field, boolean isCounted, long counted) {
    static final Decodings NONE = new Decodings(null, null, null, false, 0);

    /**
     * Either JSON on one line, or a clause that says why there is none.
     *
     * @param cut whether the text is only its beginning
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Part(
            @Nullable String text, boolean cut, @Nullable String error) {
        static @Nullable Part of(@Nullable Decoded decoded, int maxBytes) {
            byte[] json = decoded == null ? null : decoded.json();
            if (json == null) {
                return decoded == null
                        ? null
                        : new Part(null, false, Phrases.printable(String.valueOf(decoded.failure())));
            }
            boolean isCut = json.length > maxBytes;
            String text = PartText.decoded(ByteBuffer.wrap(json, 0, Math.min(json.length, maxBytes)), isCut);
            return new Part(PartText.visible(text), isCut, null);
        }
    }
}
