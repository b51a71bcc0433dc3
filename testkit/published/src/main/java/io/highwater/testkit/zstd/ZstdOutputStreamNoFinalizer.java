package io.highwater.testkit.zstd;

import com.github.luben.zstd.ZstdOutputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/** Compresses. */
public final class ZstdOutputStreamNoFinalizer extends BufferedOutputStream {
    public ZstdOutputStreamNoFinalizer(OutputStream compressed, BufferPool unused, int level) throws IOException {
        super(new ZstdOutputStream(compressed, level));
    }
}
