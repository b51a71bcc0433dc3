package io.highwater.broker.recopy;

import io.highwater.broker.partition.Partition;
import io.highwater.storage.dir.OffsetCheckpoint;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;

/**
 * Stores for the compacted logs of one log directory when they last had all committed records. A missing or old entry
 * can only cause a needless copy. Waits for the disk.
 */
public final class CaughtUpTimes {
    private final OffsetCheckpoint file;

    /** Each is used once: a later log of the same name is another one. */
    private final Map<TopicPartition, Long> atStart;

    /** Guarded by this. */
    private Map<TopicPartition, Long> written;

    /** Reads the file. */
    public CaughtUpTimes(OffsetCheckpoint file) {
        this.file = file;
        this.written = file.readOrEmpty();
        this.atStart = new ConcurrentHashMap<>(written);
    }

    /** Gives a replica that was just opened its stored time. */
    public void restore(Partition opened) {
        Long storedMs = atStart.remove(opened.topicPartition());
        if (storedMs != null) {
            opened.followerSide().restoreCaughtUpTime(storedMs);
        }
    }

    /** Stores the times of these replicas, if one has changed. */
    public synchronized void write(Collection<Partition> partitions) throws IOException {
        Map<TopicPartition, Long> times = new HashMap<>();
        for (Partition partition : partitions) {
            long timeMs = partition.log().settings().compaction().compact()
                    ? partition.followerSide().sampleCaughtUpTime()
                    : 0;
            if (timeMs > 0) {
                times.put(partition.topicPartition(), timeMs);
            }
        }
        if (!times.equals(written)) {
            file.write(times);
            written = times;
        }
    }
}
