package io.highwater.storage.segment;

import java.util.Arrays;

/**
 * What is kept in memory of an {@link AbortedTxnIndex}. A digest has a marker's relative offset in its upper half, and a
 * checksum in the lower. Each full block of entries has only one, or a client's aborts could fill the heap. Immutable.
 */
final class AbortDigests {
    static final int BLOCK_ENTRIES = 128;
    static final AbortDigests NONE = new AbortDigests(new long[0], 0, new long[0]);

    /** The last offset of each full block, and the sum of all checksums up to there. Later versions use the free slots. */
    private final long[] blocks;

    private final int fullBlocks;

    /** Those of the entries behind the full blocks. */
    private final long[] rest;

    private AbortDigests(long[] blocks, int fullBlocks, long[] rest) {
        this.blocks = blocks;
        this.fullBlocks = fullBlocks;
        this.rest = rest;
    }

    static long digest(long relativeOffset, long checksum) {
        return relativeOffset << Integer.SIZE | (checksum & 0xffffffffL);
    }

    static long offsetOf(long digest) {
        return digest >> Integer.SIZE;
    }

    int entries() {
        return fullBlocks * BLOCK_ENTRIES + rest.length;
    }

    int fullBlocks() {
        return fullBlocks;
    }

    /** Not to be changed. */
    long[] rest() {
        return rest;
    }

    /** The relative offset of the last marker; -1 if there is none. */
    long lastOffset() {
        return rest.length > 0
                ? offsetOf(rest[rest.length - 1])
                : fullBlocks > 0 ? offsetOf(blocks[fullBlocks - 1]) : -1;
    }

    /** With one more entry. Only for the latest version. */
    AbortDigests with(long digest) {
        long[] more = Arrays.copyOf(rest, rest.length + 1);
        more[rest.length] = digest;
        if (more.length < BLOCK_ENTRIES) {
            return new AbortDigests(blocks, fullBlocks, more);
        }
        long[] roomy = fullBlocks < blocks.length ? blocks : Arrays.copyOf(blocks, fullBlocks + fullBlocks / 2 + 1);
        roomy[fullBlocks] = fold(fullBlocks, more);
        return new AbortDigests(roomy, fullBlocks + 1, NONE.rest);
    }

    /** The entries before a block, and then these. */
    AbortDigests before(int block, long... newRest) {
        return new AbortDigests(Arrays.copyOf(blocks, block), block, newRest);
    }

    /** The first block with a marker at this relative offset or later; {@link #fullBlocks} if no full one has. */
    int firstBlockFrom(long offset) {
        int low = 0;
        int high = fullBlocks;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (offsetOf(blocks[middle]) < offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Whether these are the entries of a full block. */
    boolean matches(int block, long[] digests) {
        return fold(block, digests) == blocks[block];
    }

    /** Of all entries and their number. It is stored, so its formula must stay. */
    int checksum() {
        int ofNumber = entries();
        for (int i = 0; i < entries(); i++) {
            ofNumber *= 31;
        }
        return ofNumber + sum(fullBlocks, rest);
    }

    private long fold(int block, long[] digests) {
        return digest(offsetOf(digests[digests.length - 1]), sum(block, digests));
    }

    private int sum(int block, long[] digests) {
        int sum = block == 0 ? 0 : (int) blocks[block - 1];
        for (long digest : digests) {
            sum = 31 * sum + (int) digest;
        }
        return sum;
    }
}
