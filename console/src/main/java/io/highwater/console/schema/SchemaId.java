package io.highwater.console.schema;

import java.nio.ByteBuffer;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Names a schema: by a number, or in a header also by a GUID. */
record SchemaId(int number, @Nullable UUID guid) {
    private static final int WITH_NUMBER = 1 + Integer.BYTES;
    private static final int WITH_GUID = 1 + 2 * Long.BYTES;

    /** Null unless the bytes begin with an id. Otherwise it moves their position behind it. */
    static @Nullable SchemaId read(ByteBuffer bytes, boolean isHeader) {
        int at = bytes.position();
        if (bytes.remaining() >= WITH_NUMBER && bytes.get(at) == 0 && bytes.getInt(at + 1) > 0) {
            return new SchemaId(bytes.position(at + 1).getInt(), null);
        } else if (isHeader && bytes.remaining() >= WITH_GUID && bytes.get(at) == 1) {
            return new SchemaId(0, new UUID(bytes.position(at + 1).getLong(), bytes.getLong()));
        }
        return null;
    }

    String path() {
        return guid == null ? "/schemas/ids/" + number : "/schemas/guids/" + guid;
    }

    @Override
    public String toString() {
        return guid == null ? "schema id " + number : "schema " + guid;
    }
}
