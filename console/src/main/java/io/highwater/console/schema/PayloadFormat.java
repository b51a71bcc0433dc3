package io.highwater.console.schema;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A parsed schema. Immutable. */
interface PayloadFormat {
    /** Of a type or package. The libraries copy it into each name below it, so that a small schema could fill the heap. */
    int MAX_NAME_CHARS = 250;

    static void checkName(int chars) throws IOException {
        if (chars > MAX_NAME_CHARS) {
            throw new IOException("it has a name of over " + MAX_NAME_CHARS + " characters");
        }
    }

    /**
     * Writes one value, and leaves the payload's position behind it.
     *
     * @param frame what follows the schema's id: the payload itself, or the rest of a header
     */
    void write(ByteBuffer frame, ByteBuffer payload, JsonOutput out) throws IOException;
}
