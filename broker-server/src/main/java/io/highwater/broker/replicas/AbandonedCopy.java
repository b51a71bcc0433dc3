package io.highwater.broker.replicas;

import io.highwater.storage.dir.AsideFiles;
import io.highwater.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** The segments of an unfinished copy. They may have the only good version of what is damaged in the old log. */
record AbandonedCopy(Path directory) implements AsideFiles.Content {
    @Override
    public boolean writeTo(Path folder, long maxBytes) throws IOException {
        long leftBytes = maxBytes;
        for (Path file : AsideFiles.list(directory).stream().sorted().toList()) {
            if (file.toString().endsWith(SegmentFiles.LOG)) {
                leftBytes -= Files.size(file);
                if (leftBytes < 0) {
                    return false;
                }
                keep(file, folder.resolve(file.getFileName()));
            }
        }
        return true;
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
