package io.highwater.controlplane.quorum;

import io.highwater.storage.dir.FileTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;

/** The files of a metadata log at one moment, without those that the library writes again at a start. */
record StoredFiles(Map<String, ByteBuffer> byName) {
    static StoredFiles of(Path directory) {
        Map<String, ByteBuffer> byName = new TreeMap<>();
        try (Stream<Path> all = Files.list(directory)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                if (!file.getFileName().toString().matches(".*(index|\\.tmp)|partition\\.metadata")) {
                    byName.put(file.getFileName().toString(), ByteBuffer.wrap(Files.readAllBytes(file)));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new StoredFiles(byName);
    }

    StoredFiles without(String name) {
        Map<String, ByteBuffer> rest = new TreeMap<>(byName);
        rest.remove(name);
        return new StoredFiles(rest);
    }

    /** Makes them the only content of this directory. */
    void replace(Path directory) {
        try {
            FileTree.delete(directory);
            Files.createDirectories(directory);
            for (var file : byName.entrySet()) {
                Files.write(directory.resolve(file.getKey()), Utils.toArray(file.getValue()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
