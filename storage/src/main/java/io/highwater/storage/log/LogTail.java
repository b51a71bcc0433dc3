package io.highwater.storage.log;

import io.highwater.storage.dir.AsideFiles;
import io.highwater.storage.segment.LogSlice;
import io.highwater.storage.segment.SegmentFiles;
import io.highwater.storage.segment.SegmentLease;
import io.highwater.storage.segment.SegmentVersion;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The batches that a truncation is about to remove. Their copies are segment files, which Kafka's tools can read.
 *
 * @param log is not appended to meanwhile
 * @param fromOffset in the first batch
 */
public record LogTail(PartitionLog log, long fromOffset) implements AsideFiles.Content {
    private static final Logger LOG = LoggerFactory.getLogger(LogTail.class);

    @Override
    public boolean writeTo(Path folder, long maxBytes) throws IOException {
        long leftBytes = maxBytes;
        boolean isWhole = true;
        long offset = fromOffset;
        while (offset < log.logEndOffset() && leftBytes >= 0) {
            LogSlice first;
            try {
                first = log.read(offset, 1, log.logEndOffset(), true);
            } catch (KafkaException e) {
                LOG.warn(
                        "{}: cannot keep the segment with offset {} aside: {}",
                        log.topicPartition(),
                        offset,
                        e.toString());
                isWhole = false;
                offset = nextSegment(offset);
                continue;
            }
            if (first == null || first.isEmpty()) {
                break;
            }
            try (SegmentLease segment = SegmentLease.of(first)) {
                long sizeBytes = segment.sizeBytes() - (long) first.position();
                copy(
                        segment,
                        first.position(),
                        Math.min(sizeBytes, leftBytes),
                        SegmentFiles.file(folder, offset, SegmentFiles.LOG));
                leftBytes -= sizeBytes;
                offset = Math.max(offset + 1, segment.endOffset());
            } finally {
                first.release();
            }
        }
        return isWhole && leftBytes >= 0;
    }

    private long nextSegment(long offset) {
        return log.segmentVersions().stream()
                .mapToLong(SegmentVersion::baseOffset)
                .filter(base -> base > offset)
                .min()
                .orElse(log.logEndOffset());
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
