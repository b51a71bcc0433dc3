package io.highwater.storage.segment;

import java.lang.reflect.Field;

/** The size of this system's pages: 4 KiB on x86, but often 16 or 64 KiB on Arm. */
final class MemoryPages {
    /** A multiple of the usual sizes. */
    private static final int IF_UNKNOWN_BYTES = 64 << 10;

    static final int SIZE_BYTES = ask();

    private MemoryPages() {}

    /** By name, because the compiler warns of every use of the module jdk.unsupported. */
    private static int ask() {
        try {
            Class<?> unsafe = Class.forName("sun.misc.Unsafe");
            Field theUnsafe = unsafe.getDeclaredField("theUnsafe");
            theUnsafe.setAccessible(true);
            return (int) unsafe.getMethod("pageSize").invoke(theUnsafe.get(null));
        } catch (ReflectiveOperationException | RuntimeException e) {
            return IF_UNKNOWN_BYTES;
        }
    }
}
