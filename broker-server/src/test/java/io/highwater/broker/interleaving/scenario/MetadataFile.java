package io.highwater.broker.interleaving.scenario;

import io.highwater.broker.interleaving.schedule.Accesses;
import io.highwater.tiering.metadata.MetadataTopic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** The metadata topic of tiered storage as one file, so that it is copied and restarted with the node's folder. */
final class MetadataFile implements MetadataTopic {
    /** While it is set, no segment can be copied or deleted. */
    boolean refusesWrites;

    private final Path file;

    MetadataFile(Path file) {
        this.file = file;
    }

    @Override
    public MetadataTopic.Description describe() {
        return new MetadataTopic.Description(Uuid.ONE_UUID, 1, Set.of(0));
    }

    @Override
    public long append(int partition, byte[] value) throws IOException {
        if (refusesWrites) {
            throw new IOException("no leader");
        }
        Accesses.file(file, "", true, "MetadataFile.append");
        Files.write(
                file, List.of(HexFormat.of().formatHex(value)), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        return lines().size() - 1L;
    }

    @Override
    public MetadataTopic.Read read(int partition, long offset) throws IOException {
        Accesses.file(file, "", false, "MetadataFile.read");
        List<String> lines = lines();
        SimpleRecord[] records = lines.stream()
                .skip(offset)
                .map(line -> new SimpleRecord(HexFormat.of().parseHex(line)))
                .toArray(SimpleRecord[]::new);
        return new MetadataTopic.Read(MemoryRecords.withRecords(offset, Compression.NONE, records), lines.size());
    }

    @Override
    public long offsetFor(int partition, long timestampMs) {
        return 0;
    }

    @Override
    public void create() {}

    @Override
    public void mendSettings() {}

    @Override
    public void deleteBefore(int partition, long offset) {}

    private List<String> lines() throws IOException {
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }
}
