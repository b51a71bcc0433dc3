package io.highwater.storage.log;

import io.highwater.storage.dir.AsideFiles;
import io.highwater.storage.segment.SegmentFiles;
import io.highwater.storage.segment.SegmentLease;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * The bytes that are about to leave a log. Their copies are segment files, which Kafka's tools can read.
 *
 * @param segments the first one from {@code position} on, and all later ones
 * @param offset that the first copy is named after
 */
record CutBytes(List<SegmentLease> segments, int position, long offset) implements AsideFiles.Content {
    @Override
    public boolean writeTo(Path folder, long maxBytes) throws IOException {
        long leftBytes = maxBytes;
        boolean isWhole = true;
        for (int i = 0; i < segments.size() && leftBytes >= 0; i++) {
            SegmentLease segment = segments.get(i);
            int from = i == 0 ? position : 0;
            long sizeBytes = segment.sizeBytes() - (long) from;
            try {
                if (sizeBytes > 0) {
                    copy(
                            segment,
                            from,
                            Math.min(sizeBytes, leftBytes),
                            SegmentFiles.file(folder, i == 0 ? offset : segment.baseOffset(), SegmentFiles.LOG));
                    leftBytes -= sizeBytes;
                }
            } catch (NoSuchFileException e) {
                isWhole = false;
            }
        }
        return isWhole && leftBytes >= 0;
    }

    private static void copy(SegmentLease segment, long position, long sizeBytes, Path file) throws IOException {
        try (FileChannel out = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            long done = 0;
            long more = 1;
            while (done < sizeBytes && more > 0) { // a damaged file may end early
                more = segment.transferTo(position + done, sizeBytes - done, out);
                done += more;
            }
            out.force(true);
        }
    }
}
