package io.highwater.broker.replicas.diskwatch;

import io.highwater.broker.disk.DirectoryDisk;
import io.highwater.broker.disk.DiskFaults;
import io.highwater.broker.disk.WriteBack;
import io.highwater.replication.DiskHealth;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Repeater;
import java.util.concurrent.atomic.AtomicLong;

/** The threads that probe one disk and begin its write-back, and the judgement of their progress. */
final class WatchedDisk {
    private static final long PROBE_EVERY_MS = 500;

    /** No other broker could take over, so the probes only serve reports. */
    private static final long PROBE_ALONE_EVERY_MS = 2_000;

    private static final long NONE = -1;

    private final DirectoryDisk disk;
    private final Clock clock;
    private final DeviceCounter device;
    private final DiskHealth health = new DiskHealth();
    private final AtomicLong lastProbeMs = new AtomicLong(NONE);
    private final Repeater probes;
    private final Repeater writeBacks;
    private volatile boolean isProbing;
    private volatile long probeStartMs;
    private volatile long probeEveryMs = PROBE_EVERY_MS;
    private long movedBytes = NONE;

    WatchedDisk(DirectoryDisk disk, int number, Clock clock) {
        this.clock = clock;
        this.disk = disk;
        this.device = new DeviceCounter(disk.path());
        DiskProbe probe = new DiskProbe(disk.path());
        probes = new Repeater("highwater-disk-probe-" + number, () -> run(probe), probe::close, clock);
        writeBacks = new Repeater(
                "highwater-write-back-" + number,
                () -> disk.writeBack().round() ? WriteBack.ROUND_MS : Repeater.NEVER,
                () -> {},
                clock);
        disk.writeBack().whenDue(writeBacks::runWithin);
        probes.start();
        writeBacks.start();
    }

    DirectoryDisk disk() {
        return disk;
    }

    /** See {@link DiskHealth#isCalm}. */
    boolean isCalm() {
        return health.isCalm();
    }

    /** Updates the disk's state. Does not wait for the disk. For one thread. */
    void onTick(long elapsedMs, boolean isAlone) {
        long tookMs = lastProbeMs.getAndSet(NONE);
        if (tookMs != NONE) {
            health.onProbe(tookMs);
        }
        boolean isWaiting = isProbing;
        // A disk that answers at once needs no excuse, and reading the counter costs more than all else here.
        boolean counts = isWaiting || health.state() != DiskHealth.State.WELL;
        long now = counts ? Math.max(deviceBytes(), disk.writeBack().writtenBytes()) : NONE;
        // A rare tick may find a probe that has only just begun.
        long countedMs =
                isWaiting && health.isCalm() ? Math.min(elapsedMs, clock.monotonicMs() - probeStartMs) : elapsedMs;
        health.onTick(countedMs, isWaiting, now == NONE || movedBytes == NONE ? 0 : Math.max(0, now - movedBytes));
        movedBytes = now;
        disk.setState(health.state());
        probeEveryMs = isAlone && health.isCalm() ? PROBE_ALONE_EVERY_MS : PROBE_EVERY_MS;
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

    private long run(DiskProbe probe) {
        probeStartMs = clock.monotonicMs();
        isProbing = true;
        disk.faults().beforeSync();
        probe.run();
        isProbing = false;
        lastProbeMs.set(clock.monotonicMs() - probeStartMs);
        return probeEveryMs;
    }
}
