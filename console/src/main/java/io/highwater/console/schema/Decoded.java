package io.highwater.console.schema;

import org.jspecify.annotations.Nullable;

/**
 * A key or value that has a schema.
 *
 * @param json one line in UTF-8; null if it cannot be decoded
 * @param failure a clause that says why not; otherwise null
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Decoded(byte @Nullable [] json, @Nullable String failure) {}
