package io.highwater.broker.replicas;

import io.highwater.storage.dir.AsideFiles;
import io.highwater.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;

/**
 * The segments of an old log or of its copy, whichever is given up. They may have the only good version of what the other
 * one lacks. If not all fit, the newest go first.
 */
record AbandonedLog(Path directory) implements AsideFiles.Content {
    @Override
    public boolean writeTo(Path folder, long maxBytes) throws IOException {
        List<Path> newestFirst = AsideFiles.list(directory).stream()
                .filter(file -> file.toString().endsWith(SegmentFiles.LOG))
                .sorted(Comparator.reverseOrder())
                .toList();
        long leftBytes = maxBytes;
        boolean isWhole = true;
        for (Path file : newestFirst) {
            long sizeBytes = Files.size(file);
            if (sizeBytes <= leftBytes) {
                leftBytes -= sizeBytes;
                keep(file, folder.resolve(file.getFileName()));
            } else {
                isWhole = false;
            }
        }
        return isWhole;
    }

    private static void keep(Path file, Path kept) throws IOException {
        try {
            Files.createLink(kept, file);
        } catch (FileSystemException | UnsupportedOperationException onAnotherDisk) {
            Files.copy(file, kept);
        }
        try (FileChannel channel = FileChannel.open(kept, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
    }
}
