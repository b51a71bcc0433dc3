package io.highwater.storage.damage;

import io.highwater.storage.segment.UncachedFile;
import io.highwater.storage.system.SystemError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the files that a check reads: at a pace, and past the page cache if wanted. Has one buffer, so for one thread. */
public final class SegmentReader {
    private static final Logger log = LoggerFactory.getLogger(SegmentReader.class);
    private static final int DIRECT_BUFFER_BYTES = 1 << 20;

    /** Small enough for the processor's cache. */
    private static final int CACHED_BUFFER_BYTES = 128 << 10;

    /** One for each thread, since only a collection frees direct memory. Reading into the heap takes twice as long. */
    private static final ThreadLocal<ByteBuffer> CACHED_BUFFER =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(CACHED_BUFFER_BYTES));

    private final ByteBuffer buffer;
    private final Pace pace;
    private final boolean direct;
    private boolean hasWarned;

    /** Limits a check, shows its progress, or ends it with an exception. */
    public interface Pace {
        /** No limit. */
        Pace FREE = bytes -> {};

        /** Called before so many bytes are read. */
        void before(int bytes) throws IOException;
    }

    private SegmentReader(ByteBuffer buffer, Pace pace, boolean direct) {
        this.buffer = buffer;
        this.pace = pace;
        this.direct = direct;
    }

    /** Reads what consumers would get. For the calling thread. */
    public static SegmentReader throughCache(Pace pace) {
        return new SegmentReader(CACHED_BUFFER.get(), pace, false);
    }

    /** Reads what is on the device, and pushes nothing out of the page cache, where the file system allows it. Keep it: it has direct memory. */
    public static SegmentReader pastCache(Pace pace) {
        ByteBuffer aligned = ByteBuffer.allocateDirect(DIRECT_BUFFER_BYTES + SegmentBytes.BLOCK_BYTES)
                .alignedSlice(SegmentBytes.BLOCK_BYTES);
        return new SegmentReader(aligned.slice(0, DIRECT_BUFFER_BYTES), pace, true);
    }

    /** A reader at the same pace that may be used during a walk with this one. It reads through the cache. */
    SegmentReader another() {
        return new SegmentReader(ByteBuffer.allocate(CACHED_BUFFER_BYTES), pace, false);
    }

    FileChannel open(Path file) throws IOException {
        if (direct) {
            FileChannel channel = null;
            try {
                channel = UncachedFile.open(file);
                channel.read(buffer.clear().limit(SegmentBytes.BLOCK_BYTES), 0); // fails if its blocks are larger
                return channel;
            } catch (NoSuchFileException e) {
                throw e;
            } catch (IOException | UnsupportedOperationException e) {
                if (channel != null) {
                    channel.close();
                }
                if (!hasWarned) {
                    hasWarned = true;
                    log.info(
                            "No direct I/O for {}; such files are checked through the page cache: {}",
                            file,
                            e.toString());
                }
            }
        }
        return FileChannel.open(file, StandardOpenOption.READ);
    }

    /** Valid until the next call. */
    SegmentBytes bytesOf(FileChannel channel, int sizeBytes) {
        return new SegmentBytes(
                (target, position) -> {
                    pace.before(target.remaining());
                    read(channel, target, position);
                },
                sizeBytes,
                buffer);
    }

    /** A block that the device cannot read counts as zeros: it is damage of some batches, not of the directory. */
    private static void read(FileChannel channel, ByteBuffer target, int position) throws IOException {
        int limit = target.limit();
        int step = limit;
        while (target.position() < limit && target.position() % SegmentBytes.BLOCK_BYTES == 0) {
            target.limit(Math.min(limit, target.position() + step));
            try {
                if (channel.read(target, (long) position + target.position()) < 0) {
                    return;
                }
            } catch (IOException e) {
                if (!SystemError.INPUT_OUTPUT.causes(e)) {
                    throw e;
                }
                if (step == SegmentBytes.BLOCK_BYTES) {
                    target.put(new byte[target.remaining()]);
                }
                step = SegmentBytes.BLOCK_BYTES;
            }
        }
    }
}
