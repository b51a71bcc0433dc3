package io.highwater.console.schema;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Names a schema: by a number, or in a header also by a GUID. */
record SchemaId(Kind kind, long number, @Nullable UUID guid) {
    enum Kind {
        /** Of Confluent's interface, which Apicurio calls the content id. */
        USUAL,
        /** Apicurio also numbers the versions of all its artifacts. */
        GLOBAL,
        /** Apicurio's serializers write either into the eight bytes before a payload. */
        EITHER
    }

    static SchemaId of(long number) {
        return new SchemaId(Kind.USUAL, number, null);
    }

    String path() {
        return guid == null ? "/schemas/ids/" + number : "/schemas/guids/" + guid;
    }

    /** As a line of JSON has it. */
    String text() {
        return guid == null ? Long.toString(number) : guid.toString();
    }

    @Override
    public String toString() {
        return (guid != null ? "schema " : kind == Kind.GLOBAL ? "global id " : "schema id ") + text();
    }
}
