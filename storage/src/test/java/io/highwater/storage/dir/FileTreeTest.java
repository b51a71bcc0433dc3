package io.highwater.storage.dir;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class FileTreeTest {
    @TempDir
    Path directory;

    @Test
    void aDirectoryIsDeletedWithItsContent() throws IOException {
        Path tree = Files.createDirectories(directory.resolve("a/b/c"));
        Files.createFile(tree.resolve("file"));
        Files.createFile(directory.resolve("a/file"));

        FileTree.delete(directory.resolve("a"));

        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aMissingPathIsIgnored() throws IOException {
        FileTree.delete(directory.resolve("nothing"));

        assertThat(directory).isEmptyDirectory();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "a link needs a privilege")
    void aLinkIsDeletedAndNotFollowed() throws IOException {
        Path kept = Files.createDirectory(directory.resolve("kept"));
        Files.createFile(kept.resolve("file"));
        Path tree = Files.createDirectory(directory.resolve("tree"));
        Files.createSymbolicLink(tree.resolve("link"), kept);

        FileTree.delete(tree);

        assertThat(tree).doesNotExist();
        assertThat(kept.resolve("file")).exists();
    }
}
