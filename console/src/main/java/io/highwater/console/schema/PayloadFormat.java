package io.highwater.console.schema;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A parsed schema. Immutable. */
interface PayloadFormat {
    /**
     * Writes one value, and leaves the payload's position behind it.
     *
     * @param frame what follows the schema's id: the payload itself, or the rest of a header
     */
    void write(ByteBuffer frame, ByteBuffer payload, JsonOutput out) throws IOException;
}
