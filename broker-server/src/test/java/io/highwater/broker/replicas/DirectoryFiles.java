package io.highwater.broker.replicas;

import io.highwater.storage.dir.FileTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The files below a directory at one moment, which is what the death of a process would leave. */
public record DirectoryFiles(Map<Path, ByteBuffer> contents) {
    public static DirectoryFiles of(Path root) {
        Map<Path, ByteBuffer> contents = new TreeMap<>();
        add(root, contents);
        return new DirectoryFiles(contents);
    }

    private static void add(Path path, Map<Path, ByteBuffer> contents) {
        String[] names = path.toFile().list();
        try {
            if (names != null) {
                for (String name : names) {
                    add(path.resolve(name), contents);
                }
            } else if (!path.endsWith(".lock")) {
                contents.put(path, ByteBuffer.wrap(Files.readAllBytes(path)));
            }
        } catch (NoSuchFileException renamedMeanwhile) {
            contents.remove(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public DirectoryFiles only(Predicate<Path> isWanted) {
        Map<Path, ByteBuffer> some = new TreeMap<>(contents);
        some.keySet().removeIf(isWanted.negate());
        return new DirectoryFiles(some);
    }

    /** Replaces all that is below the directory now. */
    public void restore(Path root) throws IOException {
        FileTree.delete(root);
        for (var file : contents.entrySet()) {
            Files.createDirectories(file.getKey().getParent());
            Files.write(file.getKey(), file.getValue().array());
        }
    }
}
