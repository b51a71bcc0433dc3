package io.highwater.broker.disk;

import io.highwater.replication.DiskHealth;
import io.highwater.scheduling.Clock;
import java.nio.file.Path;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** The disk under one log directory: what waits to be written, and how the disk does. Any thread. */
public final class DirectoryDisk {
    /** A disk that crawls has fast syncs too, so it is named for so long after the last sign. */
    private static final long NAMED_FOR_MS = 5_000;

    private final Path path;
    private final Clock clock;
    private final WriteBack writeBack;
    private final SyncQueue syncs = new SyncQueue();
    private volatile DiskHealth.State state = DiskHealth.State.WELL;
    private volatile long namedUntilMs = Long.MIN_VALUE;
    private volatile DiskFaults faults = DiskFaults.NONE;

    public DirectoryDisk(Path path, IntSupplier logCount, Clock clock) {
        this.path = path;
        this.clock = clock;
        this.writeBack = new WriteBack(logCount, clock);
    }

    public Path path() {
        return path;
    }

    public WriteBack writeBack() {
        return writeBack;
    }

    public SyncQueue syncs() {
        return syncs;
    }

    public DiskHealth.State state() {
        return state;
    }

    public void setState(DiskHealth.State newState) {
        if (newState == DiskHealth.State.CRAWLS) {
            namedUntilMs = clock.monotonicMs() + NAMED_FOR_MS;
        }
        state = newState;
    }

    public DiskFaults faults() {
        return faults;
    }

    public void setFaults(DiskFaults newFaults) {
        faults = newFaults;
    }

    /** A phrase that names the directory; null unless its disk hangs, or has crawled just now. */
    public @Nullable String trouble() {
        DiskHealth.State now = state;
        return now.isStalled() || clock.monotonicMs() < namedUntilMs
                ? "the disk of log directory " + path + (now == DiskHealth.State.HANGS ? " hangs" : " crawls")
                : null;
    }
}
