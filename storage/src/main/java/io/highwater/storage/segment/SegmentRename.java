package io.highwater.storage.segment;

import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Renames a segment's files while they are open. */
final class SegmentRename {
    private SegmentRename() {}

    /** Appends {@code suffix} to the names of all existing files, the file of batches last; returns their new paths. */
    static List<Path> addSuffix(String suffix, LogFile logFile, SegmentIndexes indexes) throws IOException {
        List<Path> moved = new ArrayList<>();
        move(indexes.offsets().file().path(), suffix, indexes.offsets().file()::movedTo, moved);
        move(indexes.times().file().path(), suffix, indexes.times().file()::movedTo, moved);
        move(indexes.txns().path(), suffix, indexes.txns()::movedTo, moved);
        move(logFile.path(), suffix, logFile::movedTo, moved);
        return moved;
    }

    /**
     * Replaces the suffix {@code from} by {@code to}, of the file of batches first: after a crash in between, the next
     * start renames the indexes.
     */
    static void replaceSuffix(String from, String to, LogFile logFile, SegmentIndexes indexes) throws IOException {
        replaceSuffix(logFile.path(), from, to, logFile::movedTo);
        replaceSuffix(
                indexes.offsets().file().path(), from, to, indexes.offsets().file()::movedTo);
        replaceSuffix(indexes.times().file().path(), from, to, indexes.times().file()::movedTo);
        replaceSuffix(indexes.txns().path(), from, to, indexes.txns()::movedTo);
    }

    private static void replaceSuffix(Path path, String from, String to, Consumer<Path> movedTo) throws IOException {
        String name = path.getFileName().toString();
        if (!name.endsWith(from)) {
            throw new IllegalStateException(path + " does not end in " + from);
        }
        Path target = path.resolveSibling(name.substring(0, name.length() - from.length()) + to);
        if (Files.exists(path)) { // there may be no index of aborted transactions
            FileRules.rename(path, target);
        }
        movedTo.accept(target);
    }

    /** Paths of all files, whether they exist or not. */
    private static List<Path> paths(LogFile logFile, SegmentIndexes indexes) {
        return List.of(
                indexes.offsets().file().path(),
                indexes.times().file().path(),
                indexes.txns().path(),
                logFile.path());
    }

    private static void move(Path from, String suffix, Consumer<Path> movedTo, List<Path> moved) throws IOException {
        Path to = from.resolveSibling(from.getFileName() + suffix);
        try {
            FileRules.rename(from, to);
        } catch (NoSuchFileException e) {
            return; // an index without a file
        }
        movedTo.accept(to);
        moved.add(to);
    }

    /** Deletes the files. */
    static void delete(LogFile logFile, SegmentIndexes indexes) throws IOException {
        for (Path file : paths(logFile, indexes)) {
            FileRules.deleteIfExists(file);
        }
    }
}
