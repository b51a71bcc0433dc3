package io.highwater.controlplane.quorum;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import org.apache.kafka.common.utils.internals.ByteBufferUnmapper;
import org.apache.kafka.storage.internals.log.AbstractIndex;

/**
 * Kafka maps an index through a {@code RandomAccessFile}, and Windows refuses to rename such a file (KAFKA-1194). It
 * renames one that was opened as a {@code FileChannel}.
 */
final class RenamableIndexes {
    private RenamableIndexes() {}

    /** Replaces the index's mapping by an equal one, under the locks with which the library resizes it. */
    static void remap(AbstractIndex index) throws IOException {
        try (FileChannel file =
                FileChannel.open(index.file().toPath(), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            Lock writers = (Lock) field("lock").get(index);
            Lock readers = ((ReadWriteLock) field("remapLock").get(index)).writeLock();
            Field mapping = field("mmap");
            writers.lock();
            readers.lock();
            try {
                MappedByteBuffer old = (MappedByteBuffer) mapping.get(index);
                mapping.set(
                        index,
                        file.map(FileChannel.MapMode.READ_WRITE, 0, old.limit()).position(old.position()));
                ByteBufferUnmapper.unmap(index.file().getPath(), old);
            } finally {
                readers.unlock();
                writers.unlock();
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of Kafka's library maps its indexes in another way", e);
        }
    }

    private static Field field(String name) throws NoSuchFieldException {
        Field field = AbstractIndex.class.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
