package io.highwater.broker.replicas.diskwatch;

import io.highwater.broker.disk.DirectoryDisk;
import io.highwater.broker.disk.DiskFaults;
import io.highwater.broker.time.Clock;
import io.highwater.replication.DiskHealth;
import java.util.concurrent.atomic.AtomicLong;

/** The two threads that wait for one disk, and the judgement of their progress. */
final class WatchedDisk {
    /** The time between two calls of {@link #onTick}. */
    static final long TICK_MS = 100;

    private static final long PROBE_EVERY_MS = 500;
    private static final long WRITE_BACK_EVERY_MS = 100;
    private static final long NONE = -1;

    private final DirectoryDisk disk;
    private final DeviceCounter device;
    private final DiskHealth health = new DiskHealth();
    private final AtomicLong lastProbeMs = new AtomicLong(NONE);
    private final Repeater probes;
    private final Repeater writeBacks;
    private volatile boolean isProbing;
    private long movedBytes = NONE;

    WatchedDisk(DirectoryDisk disk, int number) {
        this.disk = disk;
        this.device = new DeviceCounter(disk.path());
        DiskProbe probe = new DiskProbe(disk.path());
        probes = new Repeater("highwater-disk-probe-" + number, PROBE_EVERY_MS, () -> run(probe), probe::close);
        writeBacks =
                new Repeater("highwater-write-back-" + number, WRITE_BACK_EVERY_MS, disk.writeBack()::round, () -> {});
    }

    DirectoryDisk disk() {
        return disk;
    }

    /** Updates the disk's state. Does not wait for the disk. For one thread. */
    void onTick(long elapsedMs) {
        long tookMs = lastProbeMs.getAndSet(NONE);
        if (tookMs != NONE) {
            health.onProbe(tookMs);
        }
        boolean isWaiting = isProbing;
        // A disk that answers at once needs no excuse, and reading the counter costs more than all else here.
        boolean counts = isWaiting || health.state() != DiskHealth.State.WELL;
        long now = counts ? Math.max(deviceBytes(), disk.writeBack().writtenBytes()) : NONE;
        health.onTick(elapsedMs, isWaiting, now == NONE || movedBytes == NONE ? 0 : Math.max(0, now - movedBytes));
        movedBytes = now;
        disk.setState(health.state());
    }

    void stop() {
        disk.writeBack().turn(false);
        writeBacks.stop();
        probes.stop();
    }

    /** The real device goes on while a test hangs the disk. */
    private long deviceBytes() {
        return disk.faults().equals(DiskFaults.NONE) ? device.bytes() : 0;
    }

    private void run(DiskProbe probe) {
        long startMs = Clock.SYSTEM.monotonicMs();
        isProbing = true;
        disk.faults().beforeSync();
        probe.run();
        isProbing = false;
        lastProbeMs.set(Clock.SYSTEM.monotonicMs() - startMs);
    }
}
