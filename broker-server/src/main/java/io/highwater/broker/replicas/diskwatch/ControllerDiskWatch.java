package io.highwater.broker.replicas.diskwatch;

import io.highwater.broker.disk.DirectoryDisk;
import io.highwater.replication.health.HealthLoop;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Repeater;
import java.nio.file.Path;

/**
 * Says when the disk of a node that is only a controller stalls. There is nothing to give up: the quorum itself replaces
 * a leader whose log hangs.
 *
 * <p>Brokers can then take 7 s to find the new leader. Writes go on meanwhile, unless they need a new leader, ISR or
 * topic.
 */
public final class ControllerDiskWatch implements AutoCloseable {
    private final WatchedDisk watched;
    private final Clock clock;

    private final Repeater thread;
    private long lastTickMs;

    /** Starts its threads. */
    public ControllerDiskWatch(Path metadataLogDirectory, Clock clock) {
        this.clock = clock;
        watched = new WatchedDisk(new DirectoryDisk(metadataLogDirectory, () -> 0, clock), 1, clock);
        thread = new Repeater("highwater-disk-watch", this::onTick, () -> {}, clock);
        lastTickMs = clock.monotonicMs();
        thread.start();
    }

    public DirectoryDisk disk() {
        return watched.disk();
    }

    @Override
    public void close() {
        thread.stop();
        watched.stop();
    }

    private long onTick() {
        long nowMs = clock.monotonicMs();
        watched.onTick(nowMs - lastTickMs, false);
        lastTickMs = nowMs;
        return watched.isCalm() ? HealthLoop.CALM_TICK_MS : HealthLoop.TICK_MS;
    }
}
