package io.highwater.coordination.group;

import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/**
 * Writes the same bytes as the library. That makes two hash maps for each key and each value, which are half of what it
 * allocates for a commit. Here several offsets share them. Any thread. Hot.
 */
final class GroupSerializer extends GroupCoordinatorRecordSerde {
    /** The maps cannot be cleared, and keep the texts of so many keys and values. They hold 21 without growing. */
    private static final int USES_OF_CACHE = 32;

    private final ThreadLocal<Cache> caches = ThreadLocal.withInitial(Cache::new);

    private static final class Cache {
        ObjectSerializationCache texts = new ObjectSerializationCache();
        int uses;
    }

    @Override
    public byte[] serializeKey(CoordinatorRecord record) {
        return record.key() instanceof OffsetCommitKey key
                ? serialize(key.apiKey(), key, key.lowestSupportedVersion())
                : super.serializeKey(record);
    }

    @Override
    public byte[] serializeValue(CoordinatorRecord record) {
        ApiMessageAndVersion value = record.value();
        return value != null && value.message() instanceof OffsetCommitValue offset
                ? serialize(value.version(), offset, value.version())
                : super.serializeValue(record);
    }

    private byte[] serialize(short prefix, ApiMessage message, short version) {
        Cache cache = caches.get();
        if (++cache.uses > USES_OF_CACHE) {
            cache.texts = new ObjectSerializationCache();
            cache.uses = 1;
        }
        ByteBuffer bytes = ByteBuffer.allocate(Short.BYTES + message.size(cache.texts, version));
        message.write(new ByteBufferAccessor(bytes.putShort(prefix)), cache.texts, version);
        return bytes.array();
    }
}
