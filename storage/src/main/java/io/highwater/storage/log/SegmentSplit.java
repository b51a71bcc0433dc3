package io.highwater.storage.log;

import io.highwater.storage.dir.DurableFiles;
import io.highwater.storage.segment.BatchHeader;
import io.highwater.storage.segment.OverflowedSegmentException;
import io.highwater.storage.segment.SegmentFiles;
import io.highwater.storage.system.FileBytes;
import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits a closed segment whose offsets are too far from its base offset. Done as in Kafka: the parts are written as
 * {@code .cleaned} files, renamed to {@code .swap} from the last to the first, and then replace the segment in
 * {@link LeftoverFiles}. After a crash, the next start either discards the parts or completes the replacement.
 */
final class SegmentSplit {
    private final Path directory;

    /** A new segment: its base offset, and its place in the old file. */
    private record Part(long baseOffset, long start, long end) {}

    SegmentSplit(Path directory) {
        this.directory = directory;
    }

    void split(OverflowedSegmentException overflow) throws IOException {
        long baseOffset = overflow.segment().baseOffset();
        List<Part> parts;
        try (FileChannel whole =
                FileChannel.open(SegmentFiles.file(directory, baseOffset, SegmentFiles.LOG), StandardOpenOption.READ)) {
            parts = parts(whole, baseOffset);
            if (parts.size() == 1) {
                throw overflow; // the far offsets lie behind bad bytes
            }
            for (Part part : parts) {
                copy(whole, part);
            }
        }
        for (int i = parts.size() - 1; i >= 0; i--) {
            FileRules.rename(file(parts.get(i), SegmentFiles.CLEANED), file(parts.get(i), SegmentFiles.SWAP));
        }
        DurableFiles.syncDirectory(directory);
        LeftoverFiles.cleanUp(directory);
    }

    /** Bytes that are not a batch go into the last part, where recovery will find them. */
    private static List<Part> parts(FileChannel whole, long baseOffset) throws IOException {
        List<Part> parts = new ArrayList<>();
        long base = baseOffset;
        long start = 0;
        ByteBuffer header = ByteBuffer.allocate(BatchHeader.SIZE);
        for (long position = 0; position + BatchHeader.SIZE <= whole.size(); ) {
            FileBytes.read(whole, header.clear(), position);
            int size = header.hasRemaining() ? -1 : BatchHeader.sizeInBytes(header, 0);
            if (size < 0) {
                break;
            }
            if (BatchHeader.baseOffset(header, 0) > base
                    && BatchHeader.lastOffset(header, 0) - base > Integer.MAX_VALUE) {
                parts.add(new Part(base, start, position));
                base = BatchHeader.baseOffset(header, 0);
                start = position;
            }
            position += size;
        }
        parts.add(new Part(base, start, whole.size()));
        return parts;
    }

    private void copy(FileChannel whole, Part part) throws IOException {
        try (FileChannel target = FileChannel.open(
                file(part, SegmentFiles.CLEANED),
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE)) {
            for (long position = part.start(); position < part.end(); ) {
                position += whole.transferTo(position, part.end() - position, target);
            }
            target.force(true);
        }
    }

    private Path file(Part part, String suffix) {
        return SegmentFiles.file(directory, part.baseOffset(), SegmentFiles.LOG + suffix);
    }
}
