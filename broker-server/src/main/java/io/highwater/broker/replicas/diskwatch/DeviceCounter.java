package io.highwater.broker.replicas.diskwatch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The bytes that the device of a directory has read and written for all processes. Linux only. For one thread. */
final class DeviceCounter {
    private static final int SECTOR_BYTES = 512;
    private static final int SECTORS_READ = 2;
    private static final int SECTORS_WRITTEN = 6;
    private static final Pattern SPACES = Pattern.compile(" +");

    /** Null if the system does not count, as for a network file system. */
    private final @Nullable Path statistics;

    /** Waits for the disk. */
    DeviceCounter(Path directory) {
        statistics = find(directory);
    }

    /** Does not wait for the disk; 0 if it is unknown. */
    long bytes() {
        if (statistics == null) {
            return 0;
        }
        try {
            String[] fields = SPACES.split(Files.readString(statistics).trim(), -1);
            return SECTOR_BYTES * (Long.parseLong(fields[SECTORS_READ]) + Long.parseLong(fields[SECTORS_WRITTEN]));
        } catch (IOException deviceIsGone) {
            return 0;
        }
    }

    private static @Nullable Path find(Path directory) {
        try {
            long device = (Long) Files.getAttribute(directory, "unix:dev");
            long major = (device >>> 8) & 0xfff;
            long minor = (device & 0xff) | ((device >>> 12) & 0xfff00);
            Path file = Path.of("/sys/dev/block", major + ":" + minor, "stat");
            return Files.isReadable(file) ? file : null;
        } catch (IOException | UnsupportedOperationException notLinux) {
            return null;
        }
    }
}
