package io.highwater.tiering.read;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The memory of ranges. They get parts of direct blocks, which are used again and never freed: the collector has no work
 * with them, and they go to a socket without a copy. Very small and very large ranges are in the heap, and so are all that
 * find no room in a block. Any thread.
 */
final class RangeBuffers {
    private static final Logger LOG = LoggerFactory.getLogger(RangeBuffers.class);
    /** A range takes whole units of a block, next to each other. */
    private static final int UNITS = 32;

    private final int unitBytes;
    private final long maxBatchBytes;
    private long maxBlocks;
    private int allocated;
    private final List<Block> blocks = new ArrayList<>();
    private final IdentityHashMap<ByteBuffer, Part> taken = new IdentityHashMap<>();

    private static final class Block {
        final ByteBuffer memory;
        /** A bit for each unit. */
        long used;

        Block(ByteBuffer memory) {
            this.memory = memory;
        }
    }

    private record Part(Block block, long units) {}

    RangeBuffers(int blockBytes, long maxBytes, long maxBatchBytes) {
        this.maxBatchBytes = maxBatchBytes;
        this.unitBytes = (blockBytes + UNITS - 1) / UNITS;
        this.maxBlocks = maxBytes / blockBytes;
    }

    /** A larger length of a batch is taken for damage. */
    long maxBatchBytes() {
        return maxBatchBytes;
    }

    /** A buffer with this limit, and any content. */
    ByteBuffer take(int sizeBytes) {
        ByteBuffer part = null;
        if (suitsBlock(sizeBytes)) {
            part = takePart(sizeBytes);
            part = part == null && addBlock() ? takePart(sizeBytes) : part;
        }
        return part == null ? ByteBuffer.allocate(sizeBytes) : part;
    }

    /** The most memory that a buffer with this limit has. */
    int capacityFor(int sizeBytes) {
        return suitsBlock(sizeBytes) ? unitsFor(sizeBytes) * unitBytes : sizeBytes;
    }

    /** Once for each buffer that was taken, when nobody uses it any more. */
    synchronized void giveBack(ByteBuffer buffer) {
        Part part = taken.remove(buffer);
        if (part != null) {
            part.block.used &= ~part.units;
        }
    }

    private synchronized @Nullable ByteBuffer takePart(int sizeBytes) {
        int count = unitsFor(sizeBytes);
        for (Block block : blocks) {
            for (int first = 0; first + count <= UNITS; first++) {
                long units = ((1L << count) - 1) << first;
                if ((block.used & units) == 0) {
                    block.used |= units;
                    ByteBuffer buffer = block.memory.slice(first * unitBytes, count * unitBytes);
                    taken.put(buffer, new Part(block, units));
                    return buffer.limit(sizeBytes);
                }
            }
        }
        return null;
    }

    /** Allocates without the lock: that can take half a second. */
    private boolean addBlock() {
        synchronized (this) {
            if (allocated >= maxBlocks) {
                return false;
            }
            allocated++;
        }
        try {
            Block block = new Block(ByteBuffer.allocateDirect(UNITS * unitBytes));
            synchronized (this) {
                return blocks.add(block);
            }
        } catch (OutOfMemoryError e) {
            onNoDirectMemory(e);
            return false;
        }
    }

    private boolean suitsBlock(int sizeBytes) {
        return sizeBytes <= UNITS * unitBytes && sizeBytes > unitBytes;
    }

    private int unitsFor(int sizeBytes) {
        return (sizeBytes + unitBytes - 1) / unitBytes;
    }

    private synchronized void onNoDirectMemory(OutOfMemoryError cause) {
        if (maxBlocks > 0) {
            LOG.warn(
                    "Remote reads use the heap from now on, besides the direct memory that they have: {}",
                    cause.getMessage());
        }
        maxBlocks = 0;
    }
}
