package io.highwater.broker.backup.store;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Bytes of an object.
 *
 * @param object its name, which begins with the id of the backup that has uploaded it
 * @param crc32c of these bytes
 */
public record Extent(String object, int position, int size, int crc32c) {
    /** The checksum of the remaining bytes. */
    public static int checksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate());
        return (int) crc.getValue();
    }
}
