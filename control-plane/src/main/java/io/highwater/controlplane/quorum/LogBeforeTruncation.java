package io.highwater.controlplane.quorum;

import io.highwater.storage.dir.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps copies of a metadata log that is about to lose records. A controller that has just started does not know which of
 * its records are committed, so a leader that was elected by empty voters can make it drop all. Blocks on the disk.
 */
final class LogBeforeTruncation {
    /** In the log's directory, where Kafka ignores it. */
    static final String FOLDER = "truncated";

    private static final int MAX_COPIES = 2;
    private static final Logger LOG = LoggerFactory.getLogger(LogBeforeTruncation.class);

    private LogBeforeTruncation() {}

    /** Copies the log's files. A failure is only logged: most truncations remove nothing that was committed. */
    static void keep(Path directory, LogEnd end, long fromOffset) {
        Path folder = directory.resolve(FOLDER);
        Path copy = folder.resolve(String.format(Locale.ROOT, "%010d-%020d", end.epoch(), end.offset()));
        Path unfinished = folder.resolve("unfinished");
        try {
            if (!Files.exists(copy)) {
                copyFiles(directory, unfinished);
                Utils.atomicMoveWithFallback(unfinished, copy);
            }
            LOG.warn(
                    "the leader lacks the offsets {} to {} of this metadata log, which are removed. That is normal for a"
                            + " few records after a crash; the log as it was is in {}",
                    fromOffset,
                    end.offset() - 1,
                    copy);
            for (Path old : newestFirst(folder).stream().skip(MAX_COPIES).toList()) {
                FileTree.delete(old);
            }
        } catch (IOException failed) {
            LOG.warn("cannot keep a copy of the metadata log in {}: {}", folder, failed.toString());
        }
    }

    private static void copyFiles(Path from, Path to) throws IOException {
        FileTree.delete(to);
        Files.createDirectories(to);
        try {
            for (Path file : newestFirst(from)) {
                String name = file.getFileName().toString();
                // Each start writes the indexes again.
                if (Files.isRegularFile(file) && !name.endsWith("index") && !name.endsWith(".deleted")) {
                    Utils.flushFileIfExists(Files.copy(file, to.resolve(name)));
                }
            }
            Utils.flushDir(to);
        } catch (IOException failed) {
            FileTree.delete(to); // it may have filled the disk
            throw failed;
        }
    }

    private static List<Path> newestFirst(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted(Comparator.reverseOrder()).toList();
        }
    }
}
