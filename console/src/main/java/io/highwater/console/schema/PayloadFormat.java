package io.highwater.console.schema;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A parsed schema. Immutable. */
interface PayloadFormat {
    /** The field that names a record or a message, where a schema allows several. */
    String TYPE = "@type";

    /**
     * A value in the bytes of its schema.
     *
     * @param head what follows the id in Confluent's frame; null if the stored frame fits, whose payload then begins at its position
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Encoded(byte @Nullable [] head, byte[] payload) {}

    /** Writes one value, and leaves the payload's position behind it. */
    void write(SchemaFrame frame, JsonOutput out) throws IOException;

    /**
     * The reverse. It fails with a {@link Misfit} if the value does not fit.
     *
     * @param stored the frame of the value that this one replaces, if that has the same schema
     */
    Encoded encode(JsonNode value, @Nullable SchemaFrame stored) throws IOException;

    /** Fails unless the JSON of a stored value says all that it is, so that an edit changes nothing else. */
    default void checkEditable(JsonNode original, SchemaFrame stored) throws IOException {}

    /** The head of a value as the serializer of that frame would write it, in place of Confluent's. */
    default byte[] headLike(SchemaFrame other, JsonNode value, byte[] usual) throws IOException {
        return usual;
    }
}
