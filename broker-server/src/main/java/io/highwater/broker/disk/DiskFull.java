package io.highwater.broker.disk;

import java.util.List;

/** Distinguishes a full disk from a broken one. An administrator can free space while the broker runs. */
public final class DiskFull {
    private DiskFull() {}

    /** Whether a full disk caused this exception. */
    public static boolean causes(Throwable cause) {
        return DiskErrors.says(cause, List.of("no space left", "quota exceeded", "disk full"));
    }
}
