package io.highwater.tiering.store;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.highwater.tiering.access.OwnStore;
import io.highwater.tiering.access.ReadsIntoBuffers;
import io.highwater.tiering.store.SegmentManifest.Extent;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;
import org.jspecify.annotations.Nullable;

/**
 * Keeps segments in a directory or an S3 bucket, in the layout of Aiven's plug-in. A segment is three objects named
 * {@code TOPIC-TOPICID/PARTITION/BASEOFFSET-SEGMENTID}: {@code .log}, {@code .indexes} and {@code .rsm-manifest}. The
 * manifest is written last and deleted first. A Kafka broker can load this class as a plug-in.
 */
public final class BuiltInStorage implements RemoteStorageManager, ReadsIntoBuffers, OwnStore {
    static final String LOG = ".log";
    static final String INDEXES = ".indexes";
    static final String MANIFEST = ".rsm-manifest";

    /** About 500 bytes each. */
    private static final int MAX_CACHED_MANIFESTS = 4096;

    private final Cache<String, SegmentManifest> manifests = Caffeine.newBuilder()
            .maximumSize(MAX_CACHED_MANIFESTS)
            .executor(Runnable::run)
            .build();

    private volatile @Nullable ObjectStore store;

    public BuiltInStorage() {}

    /** Needs no {@link #configure}. */
    BuiltInStorage(ObjectStore store) {
        this.store = store;
    }

    /** Does not touch the store, so that a broker starts while it is down. */
    @Override
    public void configure(Map<String, ?> settings) {
        ObjectStores.warnOfUnknown(settings);
        store = ObjectStores.open(settings);
    }

    @Override
    public Optional<CustomMetadata> copyLogSegmentData(RemoteLogSegmentMetadata segment, LogSegmentData files)
            throws RemoteStorageException {
        String name = nameOf(segment);
        try {
            long size = Files.size(files.logSegment());
            if (size < segment.segmentSizeInBytes() || size > Integer.MAX_VALUE) {
                throw new IOException(files.logSegment() + " has " + size + " bytes, but its segment has "
                        + segment.segmentSizeInBytes());
            }
            ByteArrayOutputStream indexes = new ByteArrayOutputStream();
            SegmentManifest manifest = new SegmentManifest((int) size, concatenateIndexes(files, indexes));
            // The small object goes first: a server that refuses a large one may hang up without saying why.
            store().put(name + INDEXES, indexes.toByteArray());
            store().put(name + LOG, files.logSegment());
            store().put(name + MANIFEST, manifest.toJson(segment));
            return Optional.of(IndexChecksums.of(manifest, indexes.toByteArray()));
        } catch (IOException e) {
            throw failure(e);
        } finally {
            manifests.invalidate(name);
        }
    }

    @Override
    public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start) throws RemoteStorageException {
        return fetchLogSegment(segment, start, Integer.MAX_VALUE);
    }

    /** One request, once the manifest is cached. A range that reaches beyond the segment ends with it. */
    @Override
    public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start, int endInclusive)
            throws RemoteStorageException {
        String name = nameOf(segment);
        try {
            int size = manifestOf(name).logSizeBytes();
            if (start < 0 || start > size || endInclusive < start) {
                throw new RemoteStorageException("cannot read bytes " + start + " to " + endInclusive + " of "
                        + store().locationOf(name + LOG) + ", which has " + size);
            }
            return read(name + LOG, start, Math.min(endInclusive + 1L, size) - start);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    @Override
    public void read(RemoteLogSegmentMetadata segment, int position, ByteBuffer into) throws IOException {
        String name = nameOf(segment);
        var unused = manifestOf(name); // refuses a segment that is compressed or encrypted
        store().read(name + LOG, position, into);
    }

    @Override
    public InputStream fetchIndex(RemoteLogSegmentMetadata segment, IndexType type) throws RemoteStorageException {
        String name = nameOf(segment);
        try {
            Extent index = manifestOf(name).indexes().get(type);
            if (index == null) {
                IndexChecksums.checked(segment, type, new byte[0], store().locationOf(name + MANIFEST));
                throw new RemoteResourceNotFoundException(store().locationOf(name) + " has no " + type + " index");
            }
            try (InputStream bytes = read(name + INDEXES, index.position(), index.size())) {
                return new ByteArrayInputStream(IndexChecksums.checked(
                        segment, type, bytes.readAllBytes(), store().locationOf(name + INDEXES)));
            }
        } catch (IOException e) {
            // Callers take "not found" as "no aborted transactions". A lost object must not say that.
            throw type == IndexType.TRANSACTION ? new RemoteStorageException(describe(e), e) : failure(e);
        }
    }

    @Override
    public void deleteLogSegmentData(RemoteLogSegmentMetadata segment) throws RemoteStorageException {
        String name = nameOf(segment);
        try {
            store().delete(name + MANIFEST);
            store().delete(name + INDEXES);
            store().delete(name + LOG);
        } catch (IOException e) {
            throw failure(e);
        } finally {
            manifests.invalidate(name);
        }
    }

    @Override
    public boolean endsHungCalls() {
        return store().endsHungCalls();
    }

    @Override
    public boolean has(RemoteLogSegmentMetadata segment) throws IOException {
        try {
            var unused = store().getAll(nameOf(segment) + MANIFEST, 1);
            return true;
        } catch (MissingObjectException e) {
            if (!store().isInUse()) {
                throw new IOException(e.getMessage() + ", and this may not be the store that the cluster has used", e);
            }
            return false;
        }
    }

    @Override
    public int purge(TopicIdPartition partition) throws IOException {
        List<String> keys = store().list(folderOf(partition));
        for (String key : keys) {
            store().delete(key);
        }
        return keys.size();
    }

    /** The claim of a broker to this store. Touches nothing yet. */
    public StoreClaim claim(String clusterId, int nodeId, IntFunction<String> processes, List<Path> logDirectories) {
        return new StoreClaim(store(), clusterId, nodeId, processes, logDirectories);
    }

    @Override
    public void close() throws IOException {
        ObjectStore opened = store;
        if (opened != null) {
            opened.close();
        }
    }

    private ObjectStore store() {
        ObjectStore opened = store;
        if (opened == null) {
            throw new IllegalStateException("the store is not configured");
        }
        return opened;
    }

    private InputStream read(String key, long position, long length) throws IOException {
        return length == 0 ? InputStream.nullInputStream() : store().get(key, position, length);
    }

    /** Loads outside the cache: a thread that waits there for the load of another cannot be interrupted. */
    private SegmentManifest manifestOf(String name) throws IOException {
        SegmentManifest manifest = manifests.getIfPresent(name);
        if (manifest == null) {
            byte[] json = store().getAll(name + MANIFEST, SegmentManifest.MAX_SIZE_BYTES);
            manifest = SegmentManifest.parse(json, store().locationOf(name + MANIFEST));
            manifests.put(name, manifest);
        }
        return manifest;
    }

    private static Map<IndexType, Extent> concatenateIndexes(LogSegmentData files, ByteArrayOutputStream all)
            throws IOException {
        ByteBuffer epochBuffer = files.leaderEpochIndex().duplicate();
        byte[] epochs = new byte[epochBuffer.remaining()];
        epochBuffer.get(epochs);
        Map<IndexType, Extent> extents = new EnumMap<>(IndexType.class);
        extents.put(IndexType.OFFSET, append(files.offsetIndex(), all));
        extents.put(IndexType.TIMESTAMP, append(files.timeIndex(), all));
        extents.put(IndexType.PRODUCER_SNAPSHOT, append(files.producerSnapshotIndex(), all));
        extents.put(IndexType.LEADER_EPOCH, append(epochs, all));
        if (files.transactionIndex().isPresent()) {
            extents.put(IndexType.TRANSACTION, append(files.transactionIndex().get(), all));
        }
        return extents;
    }

    private static Extent append(Path index, ByteArrayOutputStream all) throws IOException {
        int position = all.size();
        return new Extent(position, Math.toIntExact(Files.copy(index, all)));
    }

    private static Extent append(byte[] index, ByteArrayOutputStream all) {
        Extent extent = new Extent(all.size(), index.length);
        all.writeBytes(index);
        return extent;
    }

    /** The keys of a segment's objects, without their endings. */
    static String nameOf(RemoteLogSegmentMetadata segment) {
        return String.format(
                Locale.ROOT,
                "%s/%020d-%s",
                folderOf(segment.topicIdPartition()),
                segment.startOffset(),
                segment.remoteLogSegmentId().id());
    }

    static String folderOf(TopicIdPartition partition) {
        return partition.topic() + "-" + partition.topicId() + "/" + partition.partition();
    }

    private static RemoteStorageException failure(IOException cause) {
        return cause instanceof MissingObjectException
                ? new RemoteResourceNotFoundException(describe(cause), cause)
                : new RemoteStorageException(describe(cause), cause);
    }

    /** The messages of the JDK's subclasses are often only a path. */
    private static String describe(IOException e) {
        boolean ours = e.getClass() == IOException.class || e instanceof MissingObjectException;
        return ours ? String.valueOf(e.getMessage()) : e.toString();
    }
}
