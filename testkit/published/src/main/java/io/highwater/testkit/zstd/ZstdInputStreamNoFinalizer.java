package io.highwater.testkit.zstd;

import com.github.luben.zstd.ZstdInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/** Decompresses. */
public final class ZstdInputStreamNoFinalizer extends FilterInputStream {
    public ZstdInputStreamNoFinalizer(InputStream compressed, BufferPool unused) throws IOException {
        super(new ZstdInputStream(compressed));
    }
}
