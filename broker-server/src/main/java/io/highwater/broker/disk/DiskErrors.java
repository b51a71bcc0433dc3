package io.highwater.broker.disk;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.FileSystemException;
import java.util.List;
import java.util.Locale;

/** Tells the kinds of I/O errors apart. Java has no exceptions for them, only the message of the operating system. */
public final class DiskErrors {
    private static final List<String> OF_DEVICE =
            List.of("input/output error", "read-only file system", "no such device", "structure needs cleaning");

    private static final List<String> OF_PROCESS =
            List.of("too many open files", "map failed", "cannot allocate memory");

    private DiskErrors() {}

    /** Whether the device or its file system reports a failure of its own. */
    public static boolean isOfDevice(Throwable cause) {
        return says(cause, OF_DEVICE);
    }

    /** Whether the process has run out of open files or mappings, which says nothing about any file. */
    public static boolean isLimitOfProcess(Throwable cause) {
        return says(cause, OF_PROCESS);
    }

    /** Whether a later attempt may work. It does not if the bytes of a file are wrong. */
    public static boolean mayPass(Throwable cause) {
        return cause instanceof FileSystemException
                || cause instanceof FileNotFoundException
                || cause instanceof ClosedChannelException
                || cause instanceof SyncFailedException
                || isLimitOfProcess(cause)
                || DiskFull.causes(cause);
    }

    static boolean says(Throwable cause, List<String> phrases) {
        for (Throwable next = cause; next != null; next = next.getCause()) {
            String message = next.getMessage();
            if (next instanceof IOException
                    && message != null
                    && phrases.stream().anyMatch(message.toLowerCase(Locale.ROOT)::contains)) {
                return true;
            }
        }
        return false;
    }
}
