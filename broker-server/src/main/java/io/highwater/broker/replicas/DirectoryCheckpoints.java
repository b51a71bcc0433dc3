package io.highwater.broker.replicas;

import io.highwater.broker.partition.Partition;
import io.highwater.storage.dir.LogDirectory;
import io.highwater.storage.dir.OffsetCheckpoint;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;

/**
 * The checkpoint files of one log directory: recovery points, log starts, high watermarks and first dirty offsets of
 * its logs. Waits for the disk. Any thread, one at a time.
 *
 * <p>Each file is replaced atomically, but may be older than the logs. A lower recovery point only makes recovery
 * longer, a lower high watermark is raised by the leader, and a lower dirty offset repeats a compaction. An unreadable
 * file counts as empty.
 */
final class DirectoryCheckpoints {
    private final LogDirectory files;
    private final Set<Partition> partitions;
    private final Map<TopicIdPartition, ClosedLog> closedLogs;

    /** The contents of each file, so that an idle broker writes nothing. Guarded by this. */
    private final Map<OffsetCheckpoint, Map<TopicPartition, Long>> written = new HashMap<>();

    /** Their entries go even if the loading is cancelled. Guarded by this. */
    private final Set<TopicPartition> removedWhileLoading = new HashSet<>();

    /** Whether the directory has failed. Then nothing is written any more. */
    private volatile boolean ended;

    /** Before the start has opened all logs, the files name logs that this object does not know. Their offsets stay. */
    private volatile boolean allLoaded;

    /**
     * @param partitions those with an open log in this directory
     * @param closedLogs the closed logs in this directory, which must stay in the files. A log that closes or opens is
     *     added to one of the two before it leaves the other, and this map is changed under its own lock
     */
    DirectoryCheckpoints(LogDirectory files, Set<Partition> partitions, Map<TopicIdPartition, ClosedLog> closedLogs) {
        this.files = files;
        this.partitions = partitions;
        this.closedLogs = closedLogs;
    }

    /** Reads what the previous process has written. */
    synchronized Checkpoints read() {
        Checkpoints read = Checkpoints.of(files);
        written.put(files.recoveryPoints(), read.recoveryPoints());
        written.put(files.logStartOffsets(), read.logStarts());
        written.put(files.highWatermarks(), read.highWatermarks());
        written.put(files.cleanerOffsets(), read.firstDirtyOffsets());
        return read;
    }

    synchronized boolean names(TopicPartition partition) {
        return written.values().stream().anyMatch(offsets -> offsets.getOrDefault(partition, 0L) != 0);
    }

    void writeAll() throws IOException {
        writeLogStarts();
        writeHighWatermarks();
        writeRecoveryPoints();
        writeFirstDirtyOffsets();
    }

    void writeRecoveryPoints() throws IOException {
        writeRecoveryPoints(false);
    }

    /**
     * Writes the recovery points if a log that flushes each record has grown. A start after a power loss then knows that
     * those records were on the disk, and reports their loss instead of cutting them off.
     */
    synchronized void writeFlushedLogs() throws IOException {
        Map<TopicPartition, Long> stored = written.getOrDefault(files.recoveryPoints(), Map.of());
        if (partitions.stream()
                .anyMatch(partition -> partition.log().settings().flush().messages() == 1
                        && partition.log().recoveryPoint() > stored.getOrDefault(partition.topicPartition(), 0L))) {
            writeRecoveryPoints();
        }
    }

    void writeHighWatermarks() throws IOException {
        writeHighWatermarks(false);
    }

    /**
     * A log was removed. With its high watermark, a start would look for its records in a new topic of this name. Forgets
     * all that are being removed, or a large topic would write the file once for each partition.
     */
    synchronized void forgetHighWatermark(TopicPartition removed) throws IOException {
        if (!allLoaded) {
            removedWhileLoading.add(removed);
        }
        Map<TopicPartition, Long> stored = written.getOrDefault(files.highWatermarks(), Map.of());
        if (!ended && stored.getOrDefault(removed, 0L) > 0) {
            Map<TopicPartition, Long> others = new HashMap<>(stored);
            if (allLoaded) {
                others.keySet().retainAll(present());
            }
            others.remove(removed);
            files.highWatermarks().write(others);
            written.put(files.highWatermarks(), others);
        }
    }

    void writeLogStarts() throws IOException {
        writeLogStarts(false);
    }

    void writeFirstDirtyOffsets() throws IOException {
        writeFirstDirtyOffsets(false);
    }

    /**
     * Writes the offsets of truncated logs, if the files have higher ones. Otherwise a start after a crash would not
     * recover the records that were appended since, or would delete them.
     */
    void writeShorterLogs() throws IOException {
        writeRecoveryPoints(true);
        writeLogStarts(true);
        writeHighWatermarks(true);
        writeFirstDirtyOffsets(true);
    }

    void onAllLoaded() {
        allLoaded = true;
    }

    boolean areAllLoaded() {
        return allLoaded;
    }

    void end() {
        ended = true;
    }

    private void writeRecoveryPoints(boolean onlyIfLower) throws IOException {
        write(
                files.recoveryPoints(),
                onlyIfLower,
                partition -> partition.log().recoveryPoint(),
                ClosedLog::recoveryPoint);
    }

    private void writeHighWatermarks(boolean onlyIfLower) throws IOException {
        write(files.highWatermarks(), onlyIfLower, Partition::highWatermark, ClosedLog::highWatermark);
    }

    private void writeLogStarts(boolean onlyIfLower) throws IOException {
        // A log needs no entry if it starts at the base offset of its first segment, and always will.
        write(
                files.logStartOffsets(),
                onlyIfLower,
                partition -> partition.logStartOffset() > partition.log().firstSegmentBaseOffset()
                                || partition.log().settings().tiering().enabled()
                        ? partition.log().logStartToStore()
                        : -1,
                ClosedLog::logStart);
    }

    private void writeFirstDirtyOffsets(boolean onlyIfLower) throws IOException {
        write(
                files.cleanerOffsets(),
                onlyIfLower,
                partition ->
                        partition.log().firstDirtyOffset() > 0 ? partition.log().firstDirtyOffset() : -1,
                ClosedLog::firstDirtyOffset);
    }

    /** @param onlyIfLower whether the file is only written if one of its offsets is too high */
    private synchronized void write(
            OffsetCheckpoint checkpoint,
            boolean onlyIfLower,
            ToLongFunction<Partition> offset,
            ToLongFunction<ClosedLog> offsetOfClosed)
            throws IOException {
        Map<TopicPartition, Long> before = written.get(checkpoint);
        if (ended || before == null || isUpToDate(before, offset)) { // null until the files are read
            return;
        }
        Map<TopicPartition, Long> offsets = allLoaded ? new HashMap<>() : new HashMap<>(before);
        offsets.keySet().removeAll(removedWhileLoading);
        Logs logs = logs();
        logs.closed.forEach(
                (replica, known) -> offsets.put(replica.topicPartition(), offsetOfClosed.applyAsLong(known)));
        for (Partition partition : logs.open) {
            long value = offset.applyAsLong(partition);
            if (value >= 0) {
                offsets.put(partition.topicPartition(), value);
            } else {
                offsets.remove(partition.topicPartition());
            }
        }
        boolean needed = onlyIfLower ? isLower(offsets, before) : !offsets.equals(before);
        if (needed) {
            checkpoint.write(offsets);
            written.put(checkpoint, offsets);
        }
    }

    /** The usual case on an idle broker, found without building the file's content. */
    private boolean isUpToDate(Map<TopicPartition, Long> stored, ToLongFunction<Partition> offset) {
        if (!closedLogs.isEmpty()) {
            return false;
        }
        int entries = 0;
        for (Partition partition : partitions) {
            long value = offset.applyAsLong(partition);
            if (value >= 0) {
                if (value != stored.getOrDefault(partition.topicPartition(), -1L)) {
                    return false;
                }
                entries++;
            }
        }
        return entries == stored.size();
    }

    private static boolean isLower(Map<TopicPartition, Long> offsets, Map<TopicPartition, Long> before) {
        return before.entrySet().stream()
                .anyMatch(entry -> offsets.getOrDefault(entry.getKey(), 0L) < entry.getValue());
    }

    private Set<TopicPartition> present() {
        Set<TopicPartition> names = new HashSet<>();
        Logs logs = logs();
        logs.closed.keySet().forEach(replica -> names.add(replica.topicPartition()));
        logs.open.forEach(partition -> names.add(partition.topicPartition()));
        return names;
    }

    /** Misses no log that closes or opens meanwhile. */
    private Logs logs() {
        synchronized (closedLogs) {
            return new Logs(new ArrayList<>(partitions), new HashMap<>(closedLogs));
        }
    }

    private record Logs(List<Partition> open, Map<TopicIdPartition, ClosedLog> closed) {}
}
