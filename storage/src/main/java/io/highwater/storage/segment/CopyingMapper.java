package io.highwater.storage.segment;

import io.highwater.storage.system.FileBytes;
import java.io.IOException;
import java.io.UncheckedIOException;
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
final class CopyingMapper extends FileMapper {
    private final FileMapper direct;

    private record Copy(FileChannel file, Mapping mapping) {}

    CopyingMapper(FileMapper direct) {
        this.direct = direct;
    }

    @Override
    Mapping map(FileChannel channel, MapMode mode, int sizeBytes) throws IOException {
        int filledBytes = (int) Math.min(channel.size(), sizeBytes);
        if (mode.equals(MapMode.READ_WRITE) && filledBytes < sizeBytes) {
            direct.unmap(direct.map(channel, mode, sizeBytes)); // extends the file without writing zeros
        }
        Copy copy = emptyCopy(sizeBytes);
        Mapping mapping = new Mapping(copy.mapping.bytes(), copy);
        try {
            ByteBuffer target = mapping.bytes().slice(0, filledBytes);
            while (target.hasRemaining()) {
                if (FileBytes.read(channel, target, target.position()) < 0) {
                    break; // something else has cut the file, which checks find
                }
            }
            return mapping;
        } catch (IOException | RuntimeException e) {
            unmap(mapping);
            throw e;
        }
    }

    @Override
    void unmap(Mapping mapping) {
        Copy copy = (Copy) mapping.owner();
        direct.unmap(copy.mapping);
        try {
            copy.file.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Copy emptyCopy(int sizeBytes) throws IOException {
        FileChannel file = FileChannel.open(
                Path.of(System.getProperty("java.io.tmpdir", ""), "highwater-" + UUID.randomUUID() + ".map"),
                StandardOpenOption.CREATE_NEW,
                StandardOpenOption.SPARSE,
                StandardOpenOption.DELETE_ON_CLOSE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE);
        try {
            return new Copy(file, direct.map(file, MapMode.READ_WRITE, sizeBytes));
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }
}
