package io.highwater.tiering;

import io.highwater.tiering.store.BuiltInStorage;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;

/** The directory store as a plug-in that notes its changes, and lets a test act before each call. */
final class WatchedStore implements RemoteStorageManager {
    final List<RemoteLogSegmentId> copied = new CopyOnWriteArrayList<>();
    final List<RemoteLogSegmentId> deleted = new CopyOnWriteArrayList<>();
    volatile Runnable beforeCall = () -> {};

    private final BuiltInStorage directory = new BuiltInStorage();

    WatchedStore(Path root) {
        directory.configure(Map.of("address", "file:" + root));
    }

    @Override
    public void configure(Map<String, ?> settings) {}

    @Override
    public Optional<CustomMetadata> copyLogSegmentData(RemoteLogSegmentMetadata segment, LogSegmentData files)
            throws RemoteStorageException {
        beforeCall.run();
        copied.add(segment.remoteLogSegmentId());
        return directory.copyLogSegmentData(segment, files);
    }

    @Override
    public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start) throws RemoteStorageException {
        return fetchLogSegment(segment, start, Integer.MAX_VALUE);
    }

    @Override
    public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start, int end)
            throws RemoteStorageException {
        beforeCall.run();
        return directory.fetchLogSegment(segment, start, end);
    }

    @Override
    public InputStream fetchIndex(RemoteLogSegmentMetadata segment, IndexType type) throws RemoteStorageException {
        beforeCall.run();
        return directory.fetchIndex(segment, type);
    }

    @Override
    public void deleteLogSegmentData(RemoteLogSegmentMetadata segment) throws RemoteStorageException {
        beforeCall.run();
        directory.deleteLogSegmentData(segment);
        deleted.add(segment.remoteLogSegmentId());
    }

    @Override
    public void close() throws IOException {
        beforeCall.run();
        directory.close();
    }
}
