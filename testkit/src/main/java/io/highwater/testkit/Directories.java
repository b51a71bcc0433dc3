package io.highwater.testkit;

import io.highwater.storage.dir.FileTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Creates and deletes directories of a test. */
final class Directories {
    private Directories() {}

    static Path temporary() {
        try {
            return Files.createTempDirectory("highwater-");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create a directory in java.io.tmpdir: " + e, e);
        }
    }

    /** Deletes a directory with all its content. */
    static void delete(Path directory) {
        try {
            FileTree.delete(directory);
        } catch (IOException e) {
            throw new UncheckedIOException("could not delete " + directory, e);
        }
    }
}
