package io.highwater.broker.interleaving.scenario;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;

/** The files below a folder, in memory. Equal if names and bytes are. */
record FolderCopy(Map<Path, ByteBuffer> files) {
    static FolderCopy of(Path folder) throws IOException {
        Map<Path, ByteBuffer> files = new TreeMap<>();
        try (Stream<Path> found = Files.find(folder, Integer.MAX_VALUE, (path, kind) -> kind.isRegularFile())) {
            for (Path file : found.toList()) {
                files.put(folder.relativize(file), ByteBuffer.wrap(Files.readAllBytes(file)));
            }
        }
        return new FolderCopy(files);
    }

    /** Of all segments, in the order of their names. */
    List<MutableRecordBatch> batches() {
        List<MutableRecordBatch> batches = new ArrayList<>();
        files.forEach((name, bytes) -> {
            if (name.toString().endsWith(".log")) {
                MemoryRecords.readableRecords(bytes.duplicate()).batches().forEach(batches::add);
            }
        });
        return batches;
    }

    void writeTo(Path folder) throws IOException {
        Set<Path> created = new HashSet<>();
        for (Map.Entry<Path, ByteBuffer> file : files.entrySet()) {
            Path path = folder.resolve(file.getKey());
            if (created.add(path.getParent())) {
                Files.createDirectories(path.getParent());
            }
            Files.write(path, file.getValue().array());
        }
    }
}
