package io.highwater.tiering.store;

import io.highwater.tiering.store.SegmentManifest.Extent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Indexes have no checksums of their own, and the objects have no place for them. So they are a segment's custom
 * metadata: a CRC-32C for each index, in which a missing one counts as empty. Aiven's plug-in reads custom metadata as
 * Kafka's tagged fields, so this is one field with a tag that it does not know.
 */
final class IndexChecksums {
    private static final Logger LOG = LoggerFactory.getLogger(IndexChecksums.class);
    private static final List<IndexType> ORDER = List.of(
            IndexType.OFFSET,
            IndexType.TIMESTAMP,
            IndexType.PRODUCER_SNAPSHOT,
            IndexType.LEADER_EPOCH,
            IndexType.TRANSACTION);

    /** One field, its tag, and its length. */
    private static final byte[] HEADER = {1, 'H', (byte) (ORDER.size() * Integer.BYTES)};

    private static final int SIZE_BYTES = HEADER.length + ORDER.size() * Integer.BYTES;

    private IndexChecksums() {}

    /** @param indexes the bytes of the object {@code .indexes} */
    static CustomMetadata of(SegmentManifest manifest, byte[] indexes) {
        ByteBuffer checksums = ByteBuffer.allocate(SIZE_BYTES).put(HEADER);
        for (IndexType type : ORDER) {
            Extent extent = manifest.indexes().getOrDefault(type, new Extent(0, 0));
            checksums.putInt(checksum(indexes, extent.position(), extent.size()));
        }
        return new CustomMetadata(checksums.array());
    }

    /**
     * The index, unless it is damaged. Then one that only saves time is empty, and the others fail. A segment that
     * another plug-in has copied has no checksums.
     */
    static byte[] checked(RemoteLogSegmentMetadata segment, IndexType type, byte[] index, String location)
            throws IOException {
        ByteBuffer stored = ByteBuffer.wrap(
                segment.customMetadata().map(CustomMetadata::value).orElse(new byte[0]));
        if (stored.limit() != SIZE_BYTES
                || !stored.slice(0, HEADER.length).equals(ByteBuffer.wrap(HEADER))
                || stored.getInt(HEADER.length + ORDER.indexOf(type) * Integer.BYTES)
                        == checksum(index, 0, index.length)) {
            return index;
        }
        String damage = location + " is damaged: its " + type + " index has the wrong checksum";
        if (type != IndexType.OFFSET && type != IndexType.TIMESTAMP) {
            throw new IOException(damage);
        }
        LOG.warn("{}; the segment is searched from its start", damage);
        return new byte[0];
    }

    private static int checksum(byte[] bytes, int position, int size) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, position, size);
        return (int) crc.getValue();
    }
}
