package io.highwater.broker.disk;

import io.highwater.storage.system.SystemError;
import java.io.FileNotFoundException;
import java.io.SyncFailedException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.FileSystemException;

/** What an I/O error means for a log directory. */
public final class DiskErrors {
    private DiskErrors() {}

    /** Whether the device or its file system reports a failure of its own. */
    public static boolean isOfDevice(Throwable cause) {
        return SystemError.INPUT_OUTPUT.causes(cause) || SystemError.DEVICE_FAILED.causes(cause);
    }

    /** Whether the process has run out of open files or mappings, which says nothing about any file. */
    public static boolean isLimitOfProcess(Throwable cause) {
        return SystemError.PROCESS_LIMIT.causes(cause);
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
}
