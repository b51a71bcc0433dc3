package io.highwater.testkit.zstd;

/** Kafka offers its buffers with this. The streams here use their own. */
public interface BufferPool {}
