package io.highwater.broker.replicas.diskwatch;

import io.highwater.broker.disk.DirectoryDisk;
import io.highwater.broker.inspection.Condition;
import io.highwater.broker.replicas.Partitions;
import io.highwater.replication.DiskHealth.State;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Probes all disks of a broker, and reports how they do. It waits for none, and takes no partition's lock. For one thread. */
public final class DiskWatch implements AutoCloseable {
    private final Partitions partitions;

    private final List<WatchedDisk> disks = new ArrayList<>();

    /** At the last tick. */
    private @Nullable DirectoryDisk worst;

    public DiskWatch(Partitions partitions) {
        this.partitions = partitions;
    }

    /** Starts the threads that wait for the disks. */
    public void start() {
        partitions.disks().forEach(disk -> disks.add(new WatchedDisk(disk, disks.size() + 1, partitions.clock())));
    }

    /** Whether rare ticks are enough. */
    public boolean isCalm() {
        return disks.stream().allMatch(WatchedDisk::isCalm);
    }

    /**
     * Returns the state of the worst disk.
     *
     * @param isAlone whether the cluster has no other broker
     */
    public State onTick(long elapsedMs, boolean writesBack, boolean isAlone) {
        for (WatchedDisk each : disks) {
            each.disk().writeBack().turn(writesBack);
            each.onTick(elapsedMs, isAlone);
        }
        worst = null;
        for (DirectoryDisk disk : partitions.disks()) {
            worst = worst == null || disk.state().compareTo(worst.state()) > 0 ? disk : worst;
        }
        return worst == null ? State.WELL : worst.state();
    }

    /** What the worst disk does, as a clause; null unless it stalls. */
    public @Nullable String trouble() {
        return worst == null ? null : worst.trouble();
    }

    /** One for each of these disks that hangs or crawls. Any thread. */
    public static List<Condition> conditions(List<DirectoryDisk> disks) {
        List<Condition> stalled = new ArrayList<>();
        for (DirectoryDisk disk : disks) {
            String trouble = disk.trouble();
            if (trouble != null) {
                stalled.add(Condition.diskStalled(disk.path().toString(), disk.state() == State.HANGS, trouble));
            }
        }
        return stalled;
    }

    /** Null unless a disk hangs. One that only crawls still serves. */
    public @Nullable String whyNotReady() {
        return worst != null && worst.state() == State.HANGS ? worst.trouble() : null;
    }

    /** Whether the disk of one of these directories hangs or crawls. */
    public boolean isAnyStalled(Collection<Path> directories) {
        return partitions.disks().stream()
                .anyMatch(disk -> disk.state().isStalled() && directories.contains(disk.path()));
    }

    @Override
    public void close() {
        disks.forEach(WatchedDisk::stop);
    }
}
