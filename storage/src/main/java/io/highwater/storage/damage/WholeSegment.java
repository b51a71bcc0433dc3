package io.highwater.storage.damage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Checks a file of batches that is no part of a log. */
public final class WholeSegment {
    private WholeSegment() {}

    /** Whether each of its bytes belongs to a good batch. Reads all of it. */
    public static boolean isWhole(Path file, long baseOffset) throws IOException {
        SegmentReader reader = SegmentReader.throughCache(SegmentReader.Pace.FREE);
        AtomicLong goodBytes = new AtomicLong();
        try (FileChannel channel = reader.open(file)) {
            SegmentBytes bytes = reader.bytesOf(channel, (int) Math.min(channel.size(), Integer.MAX_VALUE));
            new SegmentWalk(bytes, baseOffset, SegmentWalk.UNKNOWN_END, List.of())
                    .run(batch -> goodBytes.addAndGet(batch.sizeBytes()));
            return goodBytes.get() == channel.size();
        }
    }
}
