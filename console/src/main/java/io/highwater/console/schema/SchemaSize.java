package io.highwater.console.schema;

import java.io.IOException;

/** Measures a schema before a library builds it, because a short text can need a lot of heap. One thread. */
final class SchemaSize {
    /** Of a type or package. The libraries copy it into each name below it. */
    private static final int MAX_NAME_CHARS = 250;

    /** Types, fields and symbols. Each needs up to 500 bytes of heap. */
    private static final int MAX_PARTS = 30_000;

    private static final int TEXT_BYTES_OF_PART = 32;

    private int parts;

    static void checkName(int chars) throws IOException {
        if (chars > MAX_NAME_CHARS) {
            throw new IOException("it has a name of over " + MAX_NAME_CHARS + " characters");
        }
    }

    void addParts(int count) throws IOException {
        parts += count;
        if (parts > MAX_PARTS) {
            throw new IOException("it has over " + MAX_PARTS + " types, fields and symbols");
        }
    }

    /** Of an ordinary text with so many parts. */
    int textBytes() {
        return parts * TEXT_BYTES_OF_PART;
    }
}
