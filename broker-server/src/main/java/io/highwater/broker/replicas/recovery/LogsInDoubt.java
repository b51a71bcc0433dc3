package io.highwater.broker.replicas.recovery;

import io.highwater.broker.partition.Partition;
import io.highwater.storage.dir.OffsetCheckpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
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

    /** Stores the replicas that are in doubt. Called once, before the directory is marked as clean. */
    public void write(Collection<Partition> partitions) throws IOException {
        Map<TopicPartition, Long> logEnds = new HashMap<>();
        for (Partition partition : partitions) {
            logEnds.put(partition.topicPartition(), partition.logEndOffset());
        }
        if (!logEnds.equals(atStart)) {
            file.write(logEnds);
        }
    }
}
