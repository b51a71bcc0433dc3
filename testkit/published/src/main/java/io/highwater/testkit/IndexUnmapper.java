package io.highwater.testkit;

import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;

/**
 * Not for tests. Relocation gives Kafka's metadata log this class in place of its {@code ByteBufferUnmapper}, which calls
 * {@code sun.misc.Unsafe}, so that the JVM would print a warning at the end of each test run. The garbage collector
 * unmaps the log's few indexes instead.
 */
public final class IndexUnmapper {
    private IndexUnmapper() {}

    /** Does what Kafka does only on Windows, where a mapped file can be neither cut nor deleted. */
    public static void unmap(String file, ByteBuffer mapping) throws IOException {
        if (!FileRules.OF_WINDOWS) {
            return;
        }
        try {
            Class<?> unsafe = Class.forName("sun.misc.Unsafe");
            Field instance = unsafe.getDeclaredField("theUnsafe");
            instance.setAccessible(true);
            unsafe.getMethod("invokeCleaner", ByteBuffer.class).invoke(instance.get(null), mapping);
        } catch (ReflectiveOperationException e) {
            throw new IOException("cannot unmap " + file, e);
        }
    }
}
