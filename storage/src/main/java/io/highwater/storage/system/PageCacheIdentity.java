package io.highwater.storage.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/**
 * Names the memory that holds a directory's unflushed writes. The name stays when a process or its container is killed.
 * It changes when the machine restarts, and on Linux also when an ext4 or XFS is mounted anew. Waits for the disk.
 */
public final class PageCacheIdentity {
    private static final String UNKNOWN = "unknown";

    private PageCacheIdentity() {}

    /** One word. Always the same on a system that tells nothing, such as Windows. */
    public static String of(Path directory) {
        return boot() + "/" + mount(directory);
    }

    private static String boot() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
        } catch (IOException notLinux) {
            // In a Linux container, process 1 would be new at each start.
            return ProcessHandle.of(1)
                    .filter(first -> !System.getProperty("os.name", "").equals("Linux"))
                    .flatMap(first -> first.info().startInstant())
                    .map(Instant::toString)
                    .orElse(UNKNOWN);
        }
    }

    /** Linux makes a folder for each mounted device. Unlike a mount id, its inode is the same in all containers. */
    private static String mount(Path directory) {
        try {
            long device = (Long) Files.getAttribute(directory, "unix:dev");
            long major = (device >> 8) & 0xfff;
            long minor = (device & 0xff) | ((device >> 12) & 0xfff00);
            Path name = Files.readSymbolicLink(Path.of("/sys/dev/block", major + ":" + minor))
                    .getFileName();
            for (String type : List.of("ext4", "xfs")) {
                Path folder = Path.of("/sys/fs", type).resolve(name);
                if (Files.exists(folder)) {
                    return Files.getAttribute(folder, "unix:ino").toString();
                }
            }
            return UNKNOWN;
        } catch (IOException | UnsupportedOperationException noBlockDevice) {
            return UNKNOWN;
        }
    }
}
