package io.highwater.benchmark.load;

import com.github.luben.zstd.ZstdDecompressCtx;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.ByteBuffer;

/** Decompresses batches without a broker, with the library that both products use, and one context for all. */
final class PlainZstd {
    // Positions in a batch.
    private static final int LENGTH = 8;
    private static final int AFTER_LENGTH = 12;
    private static final int RECORD_COUNT = 57;
    private static final int RECORDS = 61;

    /** A default producer's batch has 16 KiB when it is compressed. */
    private static final int MAX_PLAIN_BYTES = 1 << 20;

    private PlainZstd() {}

    /** The CPU time, for whole batches. */
    static double microsPerRecord(byte[] bytes) {
        ByteBuffer batches = ByteBuffer.wrap(bytes);
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        byte[] plain = new byte[MAX_PLAIN_BYTES];
        long records = 0;
        try (ZstdDecompressCtx zstd = new ZstdDecompressCtx()) {
            long startNanos = threads.getCurrentThreadCpuTime();
            for (int start = 0; start < batches.limit(); ) {
                int size = AFTER_LENGTH + batches.getInt(start + LENGTH);
                zstd.decompressByteArray(plain, 0, plain.length, bytes, start + RECORDS, size - RECORDS);
                records += batches.getInt(start + RECORD_COUNT);
                start += size;
            }
            return (threads.getCurrentThreadCpuTime() - startNanos) / 1e3 / records;
        }
    }
}
