package io.highwater.controlplane.quorum;

import io.highwater.controlplane.SteadyTime;
import io.highwater.storage.system.FileRules;
import io.highwater.storage.system.SystemError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.raft.LogAppendInfo;
import org.apache.kafka.raft.MetadataLogConfig;
import org.apache.kafka.raft.RaftLog;
import org.apache.kafka.raft.internals.KafkaRaftLog;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.server.util.Scheduler;
import org.apache.kafka.snapshot.FileRawSnapshotReader;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.apache.kafka.storage.log.metrics.BrokerTopicStats;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The library's metadata log on Windows. The library fails there when it removes a mapped index, a read-only snapshot, or
 * a file that another program reads. So the files are prepared before each step that may remove some.
 */
final class WindowsRaftLog extends KafkaRaftLog {
    private static final Logger LOG = LoggerFactory.getLogger(WindowsRaftLog.class);

    private final UnifiedLog segments;
    private final Path directory;

    private WindowsRaftLog(UnifiedLog segments, Scheduler scheduler, MetadataLogConfig config, int nodeId)
            throws IOException {
        super(
                segments,
                SteadyTime.INSTANCE,
                scheduler,
                snapshotsOf(segments),
                segments.topicPartition(),
                config,
                nodeId);
        this.segments = segments;
        this.directory = segments.dir().toPath();
    }

    /** In place of {@link KafkaRaftLog#createLog}, which may remove segments before it returns the log. */
    static RaftLog open(Path directory, Scheduler scheduler, MetadataLogConfig config, int nodeId) throws IOException {
        for (Path file : filesIn(directory)) {
            FileRules.makeDeletable(file);
            awaitReaders(file);
        }
        int never = Integer.MAX_VALUE; // the log has no producers that could expire
        UnifiedLog segments = UnifiedLog.create(
                directory.toFile(),
                segmentSettings(config),
                0,
                0,
                scheduler,
                new BrokerTopicStats(),
                SteadyTime.INSTANCE,
                never,
                new ProducerStateManagerConfig(never, false),
                never,
                new Failures(),
                /* lastShutdownClean= */ false,
                Optional.of(Uuid.METADATA_TOPIC_ID));
        RaftLog log = new WindowsRaftLog(segments, scheduler, config, nodeId);
        log.truncateToLatestSnapshot();
        return log;
    }

    /** Does not wait for other programs, because the library calls it again in a minute. */
    @Override
    public boolean maybeClean() {
        if (earliestSnapshotId().equals(latestSnapshotId())) {
            return false;
        }
        try {
            prepareRemoval(false);
        } catch (UncheckedIOException e) {
            LOG.warn("old files of the metadata log are deleted later: {}", e.getMessage());
            return false;
        }
        return super.maybeClean();
    }

    @Override
    public boolean deleteBeforeSnapshot(OffsetAndEpoch id) {
        prepareRemoval(true);
        return super.deleteBeforeSnapshot(id);
    }

    @Override
    public void truncateTo(long offset) {
        prepareRemoval(true);
        super.truncateTo(offset);
    }

    @Override
    public boolean truncateToLatestSnapshot() {
        prepareRemoval(true);
        return super.truncateToLatestSnapshot();
    }

    @Override
    public void initializeLeaderEpoch(int epoch) {
        awaitReaders(directory.resolve(MetadataLogCheck.EPOCHS));
        super.initializeLeaderEpoch(epoch);
    }

    @Override
    public LogAppendInfo appendAsFollower(Records records, int epoch) {
        if (epoch != segments.latestEpoch().orElse(-1)) {
            awaitReaders(directory.resolve(MetadataLogCheck.EPOCHS));
        }
        return super.appendAsFollower(records, epoch);
    }

    private void prepareRemoval(boolean waits) {
        try {
            for (LogSegment segment : segments.logSegments()) {
                RenamableIndexes.remap(segment.offsetIndex());
                RenamableIndexes.remap(segment.timeIndex());
            }
            for (Path file : filesIn(directory)) {
                FileRules.makeDeletable(file);
                // Other threads write and delete the rest.
                if (file.toString().matches(".*(log|index|checkpoint|snapshot)")) {
                    requireNoReaders(file, waits);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void awaitReaders(Path file) {
        requireNoReaders(file, true);
    }

    /** Renames the file to its own name, which fails if a real renaming would. */
    private static void requireNoReaders(Path file, boolean waits) {
        try {
            if (waits) {
                FileRules.rename(file, file);
            } else {
                Files.move(file, file, StandardCopyOption.ATOMIC_MOVE);
            }
        } catch (NoSuchFileException e) {
            // Then it is in nobody's way.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<Path> filesIn(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(Files::isRegularFile).toList();
        }
    }

    /** Without retention: only a snapshot lets segments go. */
    private static LogConfig segmentSettings(MetadataLogConfig config) {
        Map<String, Object> settings = new HashMap<>(Map.of(
                TopicConfig.RETENTION_MS_CONFIG, -1,
                TopicConfig.SEGMENT_BYTES_CONFIG, config.logSegmentBytes(),
                TopicConfig.SEGMENT_MS_CONFIG, config.logSegmentMillis(),
                TopicConfig.MAX_MESSAGE_BYTES_CONFIG, config.internalMaxBatchSizeInBytes()));
        settings.computeIfAbsent(LogConfig.INTERNAL_SEGMENT_BYTES_CONFIG, name -> config.internalSegmentBytes());
        return new LogConfig(settings);
    }

    @SuppressWarnings({"unchecked", "NonApiType"})
    private static TreeMap<OffsetAndEpoch, Optional<FileRawSnapshotReader>> snapshotsOf(UnifiedLog segments)
            throws IOException {
        try {
            Method recover = KafkaRaftLog.class.getDeclaredMethod("recoverSnapshots", UnifiedLog.class);
            recover.setAccessible(true);
            return (TreeMap<OffsetAndEpoch, Optional<FileRawSnapshotReader>>) recover.invoke(null, segments);
        } catch (InvocationTargetException e) {
            segments.close();
            throw new IOException(String.valueOf(e.getCause()), e);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of Kafka's library finds its snapshots in another way", e);
        }
    }

    /** A removed file that is in use when its deletion is due must not end the log. The next start deletes it. */
    private static final class Failures extends LogDirFailureChannel {
        Failures() {
            super(1);
        }

        @Override
        public void maybeAddOfflineLogDir(String directory, String message, IOException cause) {
            if (SystemError.FILE_IN_USE.causes(cause)) {
                LOG.warn("{}: {}", message, cause.getMessage());
            } else {
                super.maybeAddOfflineLogDir(directory, message, cause);
            }
        }
    }
}
