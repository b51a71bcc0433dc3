package io.highwater.broker.replicas;

import com.sun.management.UnixOperatingSystemMXBean;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.storage.segment.OpenSegmentLimit;
import java.lang.management.ManagementFactory;

/** Asks the JVM how many files the process may open. */
public final class ProcessLimits {
    private ProcessLimits() {}

    public static OpenSegmentLimit of(BrokerConfig config) {
        int configured = config.getInt("highwater.log.max.open.segments");
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                        && system.getMaxFileDescriptorCount() > 0
                ? new OpenSegmentLimit(configured, system.getMaxFileDescriptorCount(), () -> openFiles(system))
                : new OpenSegmentLimit(configured, Long.MAX_VALUE, () -> 0);
    }

    /** Without {@code /proc}, as in a chroot, all files count as open, so segments borrow none. */
    private static long openFiles(UnixOperatingSystemMXBean system) {
        try {
            return system.getOpenFileDescriptorCount();
        } catch (InternalError e) {
            return system.getMaxFileDescriptorCount();
        }
    }
}
