package io.highwater.coordination.runtime;

/** The library writes through 512 KiB for each partition of a state topic: 50 MiB for groups and transactions. */
public final class WriteBuffers {
    private static final long SMALL_HEAP_BYTES = 256 << 20;

    private WriteBuffers() {}

    /** Whether the heap has room to keep them between writes. */
    public static boolean areKept() {
        return Runtime.getRuntime().maxMemory() >= SMALL_HEAP_BYTES;
    }
}
