package io.highwater.storage.dir;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskContentsTest {
    private static final long MIB = 1 << 20;

    @TempDir
    Path directory;

    @Test
    void theLargestPartsAreNamed() throws IOException {
        write("orders-0/0.log", 4);
        write("orders-1/0.log", 5);
        write("orders-1/0.index", 10);
        write("orders-1/1.log.deleted", 3);
        write("old-0.a1-delete/0.log", 4);
        write("old-1.a1-stray/0.log", 6);
        write("old-2.a1-stray/0.log", 6);
        write(AsideFiles.DIRECTORY_NAME + "/replaced/prices-0/0.log", 2);
        write("small-0/0.log", 1);

        assertThat(DiskContents.of(directory, new DiskSpace(MIB, (2_048 + 32) * MIB)))
                .containsExactly(
                        "2.0 GiB of other files on that disk",
                        "12.0 MiB of directories that end in -stray, which only an administrator deletes",
                        "9.0 MiB of topic orders",
                        "7.0 MiB of deleted files that wait for file.delete.delay.ms",
                        "2.0 MiB of records and old logs that are kept aside");
    }

    private void write(String name, long mebibytes) throws IOException {
        Path path = directory.resolve(name);
        Files.createDirectories(path.getParent());
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.setLength(mebibytes * MIB);
        }
    }
}
