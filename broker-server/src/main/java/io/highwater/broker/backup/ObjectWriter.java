package io.highwater.broker.backup;

import io.highwater.broker.backup.store.BackupStore;
import io.highwater.broker.backup.store.Extent;
import io.highwater.broker.backup.store.LogIndex;
import io.highwater.broker.backup.store.ObjectNames;
import io.highwater.broker.backup.store.StoreCalls;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Locale;
import java.util.zip.CRC32C;

/** Packs batches into objects, and uploads a few of these at once. For the worker. */
final class ObjectWriter implements AutoCloseable {
    /** Each has a buffer of {@link BackupStore#OBJECT_BYTES}, and one more is being filled. */
    static final int UPLOADS = 2;

    private static final byte[] NONE = new byte[0];

    private final BackupStore store;
    private final String prefix;
    private final UploadPace pace;
    private final Deque<Upload> uploads = new ArrayDeque<>();
    private byte[] buffer = NONE;
    private final CRC32C checksum = new CRC32C();
    private int extentStart;
    private int size;
    private int number;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Upload(StoreCalls.Call<Boolean> call, byte[] buffer) {}

    /** @param prefix of the objects' names */
    ObjectWriter(BackupStore store, String prefix, UploadPace pace) {
        this.pace = pace;
        this.store = store;
        this.prefix = prefix;
    }

    /** Whether so many bytes fit into the present object. Anything fits into an empty one. */
    boolean hasRoom(int bytes) {
        return size == 0 || bytes <= BackupStore.OBJECT_BYTES - size;
    }

    void append(ByteBuffer bytes) {
        int needed = size + bytes.remaining();
        if (needed > buffer.length) {
            buffer = Arrays.copyOf(buffer, Math.max(needed, Math.min(BackupStore.OBJECT_BYTES, 4 * needed)));
        }
        bytes.get(bytes.position(), buffer, size, bytes.remaining());
        checksum.update(buffer, size, needed - size);
        size = needed;
    }

    /** What has been appended since the last call. To be called before {@link #nextObject}. */
    Extent takeExtent() {
        Extent extent = new Extent(name(), extentStart, size - extentStart, (int) checksum.getValue());
        extentStart = size;
        checksum.reset();
        return extent;
    }

    /** Begins to upload the present object. */
    void nextObject() throws IOException {
        if (size > 0) {
            byte[] free = uploads.size() < UPLOADS ? NONE : awaitOldest();
            byte[] full = buffer;
            int length = size;
            uploads.add(new Upload(store.beginPut(name(), () -> pace.paced(full, length), length), full));
            buffer = free;
            size = 0;
            extentStart = 0;
            number++;
        }
    }

    /** Stores the index, behind all that has been appended. */
    Extent putIndex(LogIndex index) throws IOException {
        return putIndex(prefix, index);
    }

    /**
     * The same for the next attempt, at most once for each object. It has a name of its own, because a store may refuse
     * to replace an object, and a request that was given up may still arrive.
     */
    void putProgress(LogIndex index) throws IOException {
        var unused = putIndex(String.format(Locale.ROOT, "%s.%07d", prefix, number), index);
    }

    private Extent putIndex(String name, LogIndex index) throws IOException {
        nextObject();
        while (!uploads.isEmpty()) {
            buffer = awaitOldest();
        }
        return store.putJson(name + LogIndex.SUFFIX, index);
    }

    @Override
    public void close() {
        uploads.forEach(upload -> upload.call.cancel());
    }

    private byte[] awaitOldest() throws IOException {
        Upload oldest = uploads.remove();
        var unused = oldest.call.await();
        return oldest.buffer;
    }

    private String name() {
        return ObjectNames.ofBatches(prefix, number);
    }
}
