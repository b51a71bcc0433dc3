package io.highwater.broker.replicas;

import com.sun.management.UnixOperatingSystemMXBean;
import io.highwater.broker.config.BrokerConfig;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;

/** How many segments a broker keeps open at most. */
public final class OpenSegmentLimit {
    /** A segment needs one or two files, and connections need the rest. */
    private static final int FILES_PER_SEGMENT = 3;

    /** A segment needs three mappings, more while it grows, and the JVM needs some. */
    private static final int MAPPINGS_PER_SEGMENT = 5;

    private static final int LINUX_MAX_MAPPINGS = 65_530;

    private OpenSegmentLimit() {}
    /** The setting can only lower what the limits of the process allow. */
    public static int of(BrokerConfig config) {
        int wanted = config.getInt("highwater.log.max.open.segments");
        int possible = (int) Math.min(maxFiles() / FILES_PER_SEGMENT, maxMappings() / MAPPINGS_PER_SEGMENT);
        return wanted > 0 ? Math.min(wanted, possible) : possible;
    }

    /** {@code ulimit -n}. */
    public static long maxFiles() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                        && system.getMaxFileDescriptorCount() > 0
                ? system.getMaxFileDescriptorCount()
                : Long.MAX_VALUE;
    }

    private static int maxMappings() {
        try {
            return Integer.parseInt(String.join("", Files.readAllLines(Path.of("/proc/sys/vm/max_map_count")))
                    .trim());
        } catch (IOException | NumberFormatException notLinux) {
            return LINUX_MAX_MAPPINGS;
        }
    }
}
