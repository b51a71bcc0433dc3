package io.highwater.testkit.zstd;

/** See {@link BufferPool}. */
public final class RecyclingBufferPool implements BufferPool {
    public static final BufferPool INSTANCE = new RecyclingBufferPool();

    private RecyclingBufferPool() {}
}
