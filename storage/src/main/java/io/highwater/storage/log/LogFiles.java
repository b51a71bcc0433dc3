package io.highwater.storage.log;

import io.highwater.storage.segment.OpenSegments;
import io.highwater.storage.segment.Segment;
import io.highwater.storage.segment.SegmentConfig;
import io.highwater.storage.segment.SegmentFactory;
import io.highwater.storage.system.FileRules;
import io.highwater.storage.system.SystemError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates and deletes the segment files of one log. Under the partition's lock. */
final class LogFiles {
    private static final Logger log = LoggerFactory.getLogger(LogFiles.class);

    private final TopicPartition topicPartition;
    private final BackgroundTasks tasks;
    private final Path directory;
    private final OpenSegments cache;

    LogFiles(TopicPartition topicPartition, Path directory, BackgroundTasks tasks, OpenSegments cache) {
        this.topicPartition = topicPartition;
        this.directory = directory;
        this.tasks = tasks;
        this.cache = cache;
    }

    Path directory() {
        return directory;
    }

    BackgroundTasks tasks() {
        return tasks;
    }

    /** Creates an empty segment; if that fails, its files are deleted. */
    Segment create(long baseOffset, LogSettings settings, long nowMs) throws IOException {
        return SegmentFactory.create(directory, baseOffset, shape(settings), nowMs);
    }

    Segment createClosed(long baseOffset, LogSettings settings, long nowMs) throws IOException {
        return SegmentFactory.createClosed(directory, baseOffset, shape(settings), nowMs);
    }

    Segment open(long baseOffset, boolean hasTxnIndex, LogSettings settings, long nowMs) throws IOException {
        return SegmentFactory.open(directory, baseOffset, hasTxnIndex, shape(settings), nowMs);
    }

    /**
     * Renames the files of segments that are no longer part of the log, and deletes them after
     * {@code file.delete.delay.ms}. Readers can go on reading them.
     */
    void delete(List<Segment> segments, List<Path> renamedBefore, LogSettings settings) throws IOException {
        List<Path> files = new ArrayList<>(renamedBefore);
        for (Segment segment : segments) {
            files.addAll(renameToDeleted(segment, settings));
        }
        deleteLater(files, settings);
    }

    /** The first half of {@link #delete}. Returns the new names. */
    List<Path> renameToDeleted(Segment segment, LogSettings settings) throws IOException {
        List<Path> files = segment.renameToDeleted(false);
        segment.limitReadersTo(settings.retention().fileDeleteDelayMs());
        segment.close();
        return files;
    }

    /** The second half of {@link #delete}. */
    void deleteLater(List<Path> files, LogSettings settings) {
        if (files.isEmpty()) {
            return;
        }
        String what = "delete " + files.size() + " files of " + topicPartition;
        tasks.deleteLater(what, settings.retention().fileDeleteDelayMs(), files.size(), () -> deleteNow(files));
    }

    private static void deleteNow(List<Path> files) throws IOException {
        for (Path file : files) {
            try {
                if (FileRules.deleteIfExists(file)) {
                    log.debug("Deleted {}", file);
                }
            } catch (IOException e) {
                if (!SystemError.FILE_IN_USE.causes(e)) {
                    throw e;
                }
                log.warn("{} is in use by another program, and stays until the next start", file);
            }
        }
    }

    SegmentConfig shape(LogSettings settings) {
        LogSettings.Segments segment = settings.segment();
        return new SegmentConfig(
                segment.bytes(), segment.indexBytes(), segment.indexIntervalBytes(), segment.drawJitterMs(), cache);
    }
}
