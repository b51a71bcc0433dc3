package io.highwater.tiering.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.jspecify.annotations.Nullable;

/**
 * A bucket in which nothing is written or deleted until it has shown to be this cluster's. A mistyped prefix is as good as
 * any other for S3. So one object marks the place, and a file on the broker's disk says that it has seen that mark.
 */
final class KnownBucket implements ObjectStore {
    private static final String MARK = "highwater-cluster-";
    private static final byte[] CONTENT =
            "This prefix is the tiered store of the cluster in this object's name.\n".getBytes(StandardCharsets.UTF_8);

    private final ObjectStore bucket;
    private final ClusterHistory history;
    private final @Nullable Path usageFile;
    private volatile boolean isKnown;

    KnownBucket(ObjectStore bucket, ClusterHistory history, @Nullable Path usageFile) {
        this.bucket = bucket;
        this.history = history;
        this.usageFile = usageFile;
    }

    /** For a stopped broker: fails if the bucket lacks the mark that it has seen. Changes nothing. */
    static void checkMarkOf(Path usageFile, ObjectStore bucket) throws IOException {
        String mark = Files.exists(usageFile) ? Files.readString(usageFile).strip() : "";
        if (mark.startsWith(MARK) && !exists(bucket, mark)) {
            throw notOurs(bucket, mark);
        }
    }

    @Override
    public void put(String key, Path file) throws IOException {
        check();
        bucket.put(key, file);
    }

    @Override
    public void put(String key, Supplier<InputStream> content, int length) throws IOException {
        check();
        bucket.put(key, content, length);
    }

    @Override
    public void delete(String key) throws IOException {
        check();
        bucket.delete(key);
    }

    @Override
    public InputStream get(String key, long position, long length) throws IOException {
        return bucket.get(key, position, length);
    }

    @Override
    public void read(String key, long position, ByteBuffer into) throws IOException {
        bucket.read(key, position, into);
    }

    @Override
    public byte[] getAll(String key, int maxBytes) throws IOException {
        return bucket.getAll(key, maxBytes);
    }

    @Override
    public void list(String folder, Consumer<String> onKey) throws IOException {
        bucket.list(folder, onKey);
    }

    @Override
    public boolean isInUse() throws IOException {
        return isKnown || exists(bucket, MARK + history.clusterId());
    }

    @Override
    public boolean endsHungCalls() {
        return bucket.endsHungCalls();
    }

    @Override
    public String locationOf(String key) {
        return bucket.locationOf(key);
    }

    @Override
    public void close() throws IOException {
        bucket.close();
    }

    /** Several threads may do this at once: each writes the same. */
    private void check() throws IOException {
        if (isKnown) {
            return;
        }
        String mark = MARK + history.clusterId();
        if (!exists(bucket, mark)) {
            // Another broker may have marked the place, and copied its first segment, meanwhile: then that is found.
            if (!isNewOrHasOurSegments() && !exists(bucket, mark)) {
                throw notOurs(bucket, mark);
            }
            bucket.put(mark, CONTENT);
        }
        remember(mark);
        isKnown = true;
    }

    private boolean isNewOrHasOurSegments() throws IOException {
        List<RemoteLogSegmentMetadata> stored = history.someStored();
        for (RemoteLogSegmentMetadata segment : stored) {
            if (exists(bucket, BuiltInStorage.nameOf(segment) + BuiltInStorage.MANIFEST)) {
                return true;
            }
        }
        return stored.isEmpty() && (usageFile == null || !Files.exists(usageFile));
    }

    /** A log directory that has failed must not stop the store. */
    private void remember(String mark) throws IOException {
        Path folder = usageFile == null ? null : usageFile.getParent();
        if (usageFile != null && folder != null && Files.isWritable(folder)) {
            Files.writeString(
                    usageFile,
                    mark + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.SYNC);
        }
    }

    private static boolean exists(ObjectStore bucket, String key) throws IOException {
        try {
            var unused = bucket.getAll(key, 1);
            return true;
        } catch (MissingObjectException e) {
            return false;
        }
    }

    private static IOException notOurs(ObjectStore bucket, String mark) {
        return new IOException("this is not the store that the cluster has used: " + bucket.locationOf(mark)
                + " is missing. Correct the address; if the store was replaced on purpose, create that object");
    }
}
