package io.highwater.storage.segment;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Opens a file for reads that go to the disk, past the page cache. */
final class UncachedFile {
    /** Positions and sizes of reads must be multiples of the file system's block size. This is one of all usual sizes. */
    static final int READ_BYTES = 1 << 20;

    private UncachedFile() {}

    /** @throws IOException also if the system or the file system has no such reads */
    static FileChannel open(Path file) throws IOException {
        try {
            // By name, because the compiler warns of every use of the module jdk.unsupported.
            Object direct = Class.forName("com.sun.nio.file.ExtendedOpenOption")
                    .getField("DIRECT")
                    .get(null);
            return FileChannel.open(file, StandardOpenOption.READ, (OpenOption) direct);
        } catch (ReflectiveOperationException | UnsupportedOperationException e) {
            throw new IOException("cannot read " + file + " past the page cache", e);
        }
    }
}
