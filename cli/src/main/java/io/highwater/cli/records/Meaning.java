package io.highwater.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import org.jspecify.annotations.Nullable;

/**
 * What a line means by a key or a value, where a topic has a schema.
 *
 * @param json to be encoded; only in the form {@link Form#JSON}
 * @param schema that the line names for it; null if it names none
 */
record Meaning(Form form, @Nullable JsonNode json, @Nullable String schema) {
    static final Meaning TYPED = new Meaning(Form.TYPED, null, null);
    static final Meaning ROUNDED = new Meaning(Form.ROUNDED, null, null);
    static final Meaning BYTES = new Meaning(Form.BYTES, null, null);

    enum Form {
        /** The text of a plain line or an option. */
        TYPED,
        /** A string in a line of JSON, which stands for its exact bytes. */
        SAVED_TEXT,
        /** In Base64, or absent. */
        BYTES,
        /** The same, although the field {@code decoded} has a number with fewer digits than these bytes have. */
        ROUNDED,
        /** The record's bytes, if it has any, are only what this was decoded from. */
        JSON
    }

    boolean isText() {
        return form == Form.TYPED || form == Form.SAVED_TEXT;
    }
}
