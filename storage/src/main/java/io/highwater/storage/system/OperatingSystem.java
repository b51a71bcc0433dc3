package io.highwater.storage.system;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.util.List;

/**
 * Asks the operating system for what the JDK has no API for. Any thread.
 *
 * <p>Only the messages of a Linux that translates them need a native call, so other starts link nothing.
 */
public final class OperatingSystem {
    private static final String NAME = System.getProperty("os.name", "");
    private static final boolean IS_LINUX = NAME.equals("Linux");
    private static final boolean IS_WINDOWS = File.separatorChar == '\\';

    /** The key of the page size in Linux's auxiliary vector. */
    private static final long AT_PAGESZ = 6;

    private static final int PAGE_BYTES = findPageBytes();
    private static final boolean TRANSLATES = IS_LINUX && translates();

    private static volatile boolean avoidsWarning;

    private OperatingSystem() {}

    /** The size of a page of memory, or a multiple of it: 4 KiB on x86, but often 16 or 64 KiB on Arm. */
    public static int pageBytes() {
        return PAGE_BYTES;
    }

    /**
     * For the test kit, before its first node: native code is then called only if the JVM has {@code
     * --enable-native-access}, because it would otherwise print a warning.
     */
    public static void avoidWarningOfJvm() {
        avoidsWarning = true;
    }

    static boolean mayCallNativeCode() {
        return !avoidsWarning || OperatingSystem.class.getModule().isNativeAccessEnabled();
    }

    /** The system's messages for its error numbers, as the JDK's exceptions have them. Empty on an English Unix. */
    static List<String> messagesOf(List<Integer> ofLinux, List<Integer> ofWindows) {
        if (IS_WINDOWS) {
            return WindowsMessages.of(ofWindows);
        }
        return TRANSLATES ? LinuxMessages.of(ofLinux) : List.of();
    }

    /** Provokes a message. */
    private static boolean translates() {
        try {
            new FileInputStream("/dev/null/file").close();
            return false;
        } catch (IOException e) {
            return !String.valueOf(e.getMessage()).contains("Not a directory");
        }
    }

    private static int findPageBytes() {
        int largest = 64 << 10;
        if (!IS_LINUX) {
            return IS_WINDOWS ? 4 << 10 : NAME.startsWith("Mac") ? 16 << 10 : largest;
        }
        try (InputStream file = new FileInputStream("/proc/self/auxv")) {
            LongBuffer pairs = ByteBuffer.wrap(file.readAllBytes())
                    .order(ByteOrder.nativeOrder())
                    .asLongBuffer();
            for (int key = 0; key + 1 < pairs.limit(); key += 2) {
                if (pairs.get(key) == AT_PAGESZ) {
                    return (int) pairs.get(key + 1);
                }
            }
            return largest;
        } catch (IOException withoutProc) {
            return largest;
        }
    }
}
