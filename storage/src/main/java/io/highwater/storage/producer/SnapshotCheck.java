package io.highwater.storage.producer;

import io.highwater.storage.system.FileBytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Tells whole producer snapshots from damaged or unfinished ones. */
public final class SnapshotCheck {
    private SnapshotCheck() {}

    /** False also if there is no such file. */
    public static boolean isWhole(Path file) throws IOException {
        try {
            return isWhole(ByteBuffer.wrap(FileBytes.readAll(file)));
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /** For the content of a file. */
    public static boolean isWhole(ByteBuffer content) {
        try {
            ProducerSnapshot.parse(Path.of(""), content);
            return true;
        } catch (ProducerSnapshot.CorruptSnapshotException e) {
            return false;
        }
    }
}
