package io.highwater.storage.log;

import io.highwater.storage.epoch.LeaderEpochHistory;
import io.highwater.storage.producer.ProducerStates;
import io.highwater.storage.segment.Segment;
import io.highwater.storage.segment.SegmentCondition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/** The steps that open and close a {@link PartitionLog}, in the order that a crash between two of them allows. */
final class LogLifecycle {
    private LogLifecycle() {}

    /** See {@link PartitionLog#open} and {@link PartitionLog#openFailed}. */
    static LogState open(LogOpenOptions stored, boolean hasFailed, BackgroundTasks tasks, long nowMs)
            throws IOException {
        Path directory = stored.directory();
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory);
        }
        Set<String> withLeftovers = LeftoverFiles.names(directory);
        LogFiles files = new LogFiles(stored.topicPartition(), directory, tasks, stored.openSegments());
        LeaderEpochHistory epochs = LeaderEpochRepair.open(stored.topicPartition(), directory);
        Set<String> names = LeftoverFiles.cleanUp(stored, epochs, withLeftovers);
        ProducerStates producers = ProducerStates.open(directory, names, stored.producerExpirationMs());
        DamageAtStart damage = new DamageAtStart(stored, epochs, withLeftovers);
        LogOpenOptions options = damage.confirmedOptions();
        damage.replaceMissingFiles(names);
        boolean isMarked = FailedSyncMark.isAmong(names);
        LogLoader loader = new LogLoader(options, files, epochs, producers, damage, hasFailed || isMarked, nowMs);
        try {
            LoadedLog loaded = loader.load(names);
            if (isMarked) {
                FailedSyncMark.clear(directory);
            }
            epochs.flush();
            LogState state = new LogState(options, files, epochs, producers, loaded);
            state.checks.onTruncated();
            return state;
        } catch (IOException | RuntimeException e) {
            loader.abandon();
            throw e;
        }
    }

    /** See {@link PartitionLog#close}. */
    static void close(LogState state, LogFlush flush, SegmentsToDelete segmentsToDelete) throws IOException {
        if (state.closed) {
            return;
        }
        IOException failure = state.broken;
        if (failure != null) {
            abandon(state, segmentsToDelete);
            throw new IOException(
                    "the log of " + state.topicPartition + " has failed, and has to be recovered", failure);
        }
        try {
            segmentsToDelete.deleteFiles();
            state.segments.active().seal();
            // First, because the indexes of such a segment may be left untrimmed.
            boolean hasZeros = state.segments.conditions().stream().anyMatch(SegmentCondition::hasZeros);
            for (Segment segment : state.segments.all()) {
                segment.trimIndexes();
            }
            state.checks.noteTxnIndexes();
            state.producers.takeSnapshot(true);
            state.epochs.truncateFromEnd(state.logEndOffset); // or the next start would have to

            flush.upTo(state.logEndOffset);
            state.checks.noteSizes();
            state.epochs.flush();
            if (hasZeros) {
                throw new IOException("a reader still uses truncated records of " + state.topicPartition
                        + "; the log is recovered at the next start");
            }
        } finally {
            abandon(state, segmentsToDelete);
        }
    }

    /** See {@link PartitionLog#abandon}. */
    static void abandon(LogState state, SegmentsToDelete segmentsToDelete) {
        if (!state.closed) {
            state.closed = true;
            long delayMs = state.settings.retention().fileDeleteDelayMs();
            state.segments.all().forEach(segment -> segment.limitReadersTo(delayMs));
            state.segments.all().forEach(state.hasSnapshot ? Segment::closeWithinLimit : Segment::close);
            segmentsToDelete.close();
        }
    }
}
