package io.highwater.console.schema;

import org.jspecify.annotations.Nullable;

/**
 * A key or value that has a schema, or should have one.
 *
 * @param json one line in UTF-8; null if it cannot be decoded
 * @param schema the id of its schema; null likewise
 * @param failure a clause that says why not; otherwise null
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Decoded(
        byte @Nullable [] json,
        @Nullable String schema,
        @Nullable String failure) {
    static Decoded failed(@Nullable String failure) {
        return new Decoded(null, null, failure);
    }
}
