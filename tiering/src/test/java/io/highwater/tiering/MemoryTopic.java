package io.highwater.tiering;

import io.highwater.tiering.metadata.MetadataTopic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/** A metadata topic with one partition, which is led here and keeps all records. */
class MemoryTopic implements MetadataTopic {
    private final List<byte[]> values = new ArrayList<>();

    @Override
    public Description describe() {
        return new Description(Uuid.ONE_UUID, 1, Set.of(0));
    }

    @Override
    public void create() {}

    @Override
    public void mendSettings() {}

    @Override
    public synchronized long append(int partition, byte[] value) throws IOException {
        values.add(value);
        return values.size() - 1L;
    }

    @Override
    public synchronized @Nullable Read read(int partition, long offset) {
        SimpleRecord[] records =
                values.stream().skip(offset).map(SimpleRecord::new).toArray(SimpleRecord[]::new);
        return new Read(MemoryRecords.withRecords(offset, Compression.NONE, records), values.size());
    }

    @Override
    public long offsetFor(int partition, long timestampMs) {
        return 0;
    }

    @Override
    public void deleteBefore(int partition, long offset) {}
}
