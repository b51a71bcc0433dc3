package io.highwater.storage.dir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** The checkpoints of a log directory that no broker uses. */
public record StoppedDirectory(
        Map<TopicPartition, Long> logStartOffsets,
        Map<TopicPartition, Long> recoveryPoints,
        Map<TopicPartition, Long> highWatermarks,
        Map<TopicPartition, Long> cleanerOffsets,
        boolean cleanShutdown) {
    /**
     * Changes nothing, and keeps no lock.
     *
     * @throws IOException if it is no log directory, is in use, or has a damaged checkpoint
     */
    public static StoppedDirectory read(Path path) throws IOException {
        if (!Files.exists(path.resolve(DirectoryIdentity.FILE_NAME))) {
            throw new IOException("not a log directory: it has no readable " + DirectoryIdentity.FILE_NAME);
        }
        if (DirectoryLock.isHeld(path)) {
            throw new IOException("in use by a broker");
        }
        return new StoppedDirectory(
                new OffsetCheckpoint(path.resolve(LogDirectory.LOG_START_OFFSETS)).read(),
                new OffsetCheckpoint(path.resolve(LogDirectory.RECOVERY_POINTS)).read(),
                new OffsetCheckpoint(path.resolve(LogDirectory.HIGH_WATERMARKS)).read(),
                new OffsetCheckpoint(path.resolve(LogDirectory.CLEANER_OFFSETS)).read(),
                Files.exists(path.resolve(CleanShutdown.FILE_NAME)));
    }
}
