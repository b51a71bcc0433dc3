package io.highwater.coordination.runtime;

/** The library writes through 512 KiB for each partition of a state topic: 50 MiB for groups and transactions. */
public final class WriteBuffers {
    private static final long NEEDED_BYTES = 64 << 20;

    private WriteBuffers() {}

    /** Whether the heap has room to keep them between writes. */
    public static boolean areKept(StateTopic topic) {
        return topic.writeBufferBytes() >= NEEDED_BYTES;
    }
}
