package io.highwater.itests.backup;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;

/** A copy in memory of all that is in some directories, but their lock files. */
record DiskImage(List<Path> roots, SortedSet<Path> folders, SortedMap<Path, ByteBuffer> files) {
    /** For a node whose directories are copied: an open index has 10 MiB otherwise. */
    static final String SMALL_INDEXES = "log.index.size.max.bytes=4096";

    static DiskImage of(List<Path> roots) throws IOException {
        DiskImage image = new DiskImage(roots, new TreeSet<>(), new TreeMap<>());
        for (Path root : roots.stream().filter(Files::exists).toList()) {
            try (Stream<Path> all = Files.walk(root)) {
                for (Path path : all.toList()) {
                    if (Files.isDirectory(path)) {
                        image.folders.add(path);
                    } else if (!path.endsWith(".lock")) {
                        image.files.put(path, ByteBuffer.wrap(Files.readAllBytes(path)));
                    }
                }
            }
        }
        return image;
    }

    boolean isEmpty() {
        return paths().allMatch(roots::contains);
    }

    /** Replaces what the directories hold now. */
    void putBack() throws IOException {
        for (Path root : roots) {
            Utils.delete(root.toFile());
        }
        for (Path folder : folders) {
            Files.createDirectories(folder);
        }
        for (Map.Entry<Path, ByteBuffer> file : files.entrySet()) {
            Files.write(file.getKey(), file.getValue().array());
        }
    }

    /** The files and folders with this name. */
    List<Path> named(String name) {
        return paths().filter(path -> path.endsWith(name)).toList();
    }

    /** The segments of all topics, by partition and name, whichever directory has them. */
    Map<String, ByteBuffer> segments() {
        Map<String, ByteBuffer> segments = new TreeMap<>();
        files.forEach((file, bytes) -> {
            String name =
                    file.subpath(file.getNameCount() - 2, file.getNameCount()).toString();
            if (name.endsWith(".log") && !name.startsWith("__cluster_metadata")) {
                segments.put(name, bytes);
            }
        });
        return segments;
    }

    @Override
    public String toString() {
        return paths().sorted().toList().toString();
    }

    private Stream<Path> paths() {
        return Stream.concat(folders.stream(), files.keySet().stream());
    }
}
