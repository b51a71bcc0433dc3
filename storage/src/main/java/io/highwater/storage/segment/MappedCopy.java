package io.highwater.storage.segment;

import io.highwater.storage.system.FileBytes;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;

/**
 * For Windows, where a mapped file cannot be cut or deleted: maps a temporary copy instead. The copy needs disk space
 * but no heap, and the system deletes it, also after a crash. Writers keep it equal to the file, through {@link
 * MappedRegion}.
 */
final class MappedCopy {
    private MappedCopy() {}

    /** An empty file, which is deleted when it is closed. */
    static FileChannel newFile() throws IOException {
        return FileChannel.open(
                Path.of(System.getProperty("java.io.tmpdir", ""), "highwater-" + UUID.randomUUID() + ".map"),
                StandardOpenOption.CREATE_NEW,
                StandardOpenOption.SPARSE,
                StandardOpenOption.DELETE_ON_CLOSE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE);
    }

    /** Maps {@code copy}, and fills it with the first bytes of {@code file}. */
    static MemorySegment map(FileChannel file, FileChannel copy, MapMode mode, int sizeBytes, Arena arena)
            throws IOException {
        int filledBytes = (int) Math.min(file.size(), sizeBytes);
        if (mode.equals(MapMode.READ_WRITE) && filledBytes < sizeBytes) {
            try (Arena brief = Arena.ofConfined()) {
                file.map(mode, 0, sizeBytes, brief); // extends the file without writing zeros
            }
        }
        MemorySegment memory = copy.map(MapMode.READ_WRITE, 0, sizeBytes, arena);
        ByteBuffer target = memory.asByteBuffer().limit(filledBytes);
        while (target.hasRemaining()) {
            if (FileBytes.read(file, target, target.position()) < 0) {
                break; // something else has cut the file, which checks find
            }
        }
        return memory;
    }
}
