package io.highwater.tiering.store;

import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Objects by key; the parts of a key are separated by slashes. For any number of threads. The message of every
 * exception names the object and the cause.
 */
public interface ObjectStore extends Closeable {
    /** Creates or replaces an object. It appears whole or not at all, and is durable when this returns. */
    void put(String key, Path file) throws IOException;

    /** As {@link #put(String, Path)}. */
    default void put(String key, byte[] bytes) throws IOException {
        put(key, () -> new ByteArrayInputStream(bytes), bytes.length);
    }

    /** The same for a stream of that length, which is asked for once or several times, and need not be closed. */
    void put(String key, Supplier<InputStream> content, int length) throws IOException;

    /**
     * Reads {@code length} bytes, at least one. It is an error if the object ends before.
     *
     * @throws MissingObjectException if the store works and does not have the object
     */
    InputStream get(String key, long position, long length) throws IOException;

    /** As {@link #get}, into a buffer from 0 to its limit. Nothing writes to it after this call. */
    void read(String key, long position, ByteBuffer into) throws IOException;

    /** Reads a whole object, or its first {@code maxBytes}. Fails as {@link #get}. */
    byte[] getAll(String key, int maxBytes) throws IOException;

    /** Removes an object and what is left of its unfinished uploads. A missing object is no error. */
    void delete(String key) throws IOException;

    /** The keys of the objects in a folder, which has no slash at its end; none if there is no such folder. */
    default List<String> list(String folder) throws IOException {
        List<String> keys = new ArrayList<>();
        list(folder, keys::add);
        return keys;
    }

    /** The same for a folder of any size. */
    void list(String folder, Consumer<String> onKey) throws IOException;

    /**
     * Lists as much of a folder as one request gives.
     *
     * @param page null for the first
     * @param onObject gets each key, and how many bytes can be read: 0 if it is archived, the largest long if unknown
     * @return the next page; null after the last
     */
    default @Nullable String listPage(String folder, @Nullable String page, ObjLongConsumer<String> onObject)
            throws IOException {
        list(folder, key -> onObject.accept(key, Long.MAX_VALUE));
        return null;
    }

    /** Whether a call that has failed like this may succeed later, without anybody's help, by the store's own error. */
    default boolean isTransient(IOException failure) {
        return false;
    }

    /** Removes only what is left of an object's unfinished uploads. */
    default void deleteUploadsOf(String key) throws IOException {}

    /** The last parts of the keys whose uploads have not finished, and have left something. */
    default List<String> unfinishedUploads() throws IOException {
        return List.of();
    }

    /** Whether the cluster has written to it before. */
    default boolean isInUse() throws IOException {
        return true;
    }

    /** Whether a call that makes no progress ends by itself. */
    default boolean endsHungCalls() {
        return false;
    }

    /** The address of an object, for messages. */
    String locationOf(String key);
}
