package io.highwater.broker.replicas.recovery;

import io.highwater.storage.dir.OffsetCheckpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * Remembers over a clean stop which logs of one log directory may still lack records because of an earlier crash. Waits
 * for the disk.
 */
public final class LogsInDoubt {
    private final OffsetCheckpoint file;
    private final Map<TopicPartition, Long> atStart;

    /** Reads the file. */
    public LogsInDoubt(Path logDirectory) {
        this.file = new OffsetCheckpoint(logDirectory.resolve(".highwater-in-doubt"));
        this.atStart = file.readOrEmpty();
    }

    /** Whether the log was in doubt at the last clean stop. */
    public boolean contains(TopicPartition partition) {
        return atStart.containsKey(partition);
    }

    /** The logs that were in doubt at the last clean stop, with their end offsets. */
    public Map<TopicPartition, Long> atStart() {
        return Map.copyOf(atStart);
    }

    /** Stores the logs that are in doubt. Called once, before the directory is marked as clean. */
    public void write(Map<TopicPartition, Long> logEnds) throws IOException {
        if (!logEnds.equals(atStart)) {
            file.write(logEnds);
        }
    }
}
