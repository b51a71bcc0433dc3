package io.highwater.broker.disk;

import io.highwater.storage.system.SystemError;

/** Distinguishes a full disk from a broken one. An administrator can free space while the broker runs. */
public final class DiskFull {
    private DiskFull() {}

    /** Whether a full disk caused this exception. */
    public static boolean causes(Throwable cause) {
        return SystemError.DISK_FULL.causes(cause);
    }
}
