package io.highwater.cli.transfer;

/** How the size of records before compression bounds the size of their batch. */
public final class BatchSizes {
    /** For the header of a batch and the frame of its codec. */
    private static final int OVERHEAD_BYTES = 256;

    /** No codec makes records larger than by one part in so many. */
    private static final int GROWTH_DIVISOR = 32;

    private BatchSizes() {}

    /** So many bytes of records fit into a batch of this size. */
    public static int fitting(int batchBytes) {
        return batchBytes - batchBytes / GROWTH_DIVISOR - OVERHEAD_BYTES;
    }

    public static long needed(long recordBytes) {
        return recordBytes + recordBytes / GROWTH_DIVISOR + OVERHEAD_BYTES;
    }
}
