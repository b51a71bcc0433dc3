package io.highwater.broker.replicas.diskwatch;

import io.highwater.broker.disk.DirectoryDisk;
import io.highwater.broker.inspection.journal.Journal;
import io.highwater.broker.inspection.journal.JournalEntry;
import io.highwater.broker.replicas.Partitions;
import io.highwater.replication.DiskHealth.State;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Probes all disks of a broker, and reports how they do. It waits for none, and takes no partition's lock. For one thread. */
public final class DiskWatch implements AutoCloseable {
    /** The time between two calls of {@link #onTick}. */
    public static final long TICK_MS = WatchedDisk.TICK_MS;

    private final Partitions partitions;
    private final DiskReports reports;
    private final List<WatchedDisk> disks = new ArrayList<>();

    public DiskWatch(Partitions partitions, Journal journal) {
        this.partitions = partitions;
        this.reports = new DiskReports((disk, kind, text) -> addEvent(journal, disk, kind, text));
    }

    /** Starts the threads that wait for the disks. */
    public void start() {
        partitions.disks().forEach(disk -> disks.add(new WatchedDisk(disk, disks.size() + 1)));
    }

    /** Returns the state of the worst disk. */
    public State onTick(long elapsedMs, boolean writesBack) {
        for (WatchedDisk each : disks) {
            each.disk().writeBack().turn(writesBack);
            each.onTick(elapsedMs);
            reports.look(each.disk());
        }
        return worst().map(DirectoryDisk::state).orElse(State.WELL);
    }

    /** What the worst disk does, as a clause; null unless it stalls. */
    public @Nullable String trouble() {
        return worst().map(DirectoryDisk::trouble).orElse(null);
    }

    /** Null unless a disk hangs. One that only crawls still serves. */
    public @Nullable String whyNotReady() {
        return partitions.disks().stream()
                .filter(disk -> disk.state() == State.HANGS)
                .map(DirectoryDisk::trouble)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Whether the disk of one of these directories hangs or crawls. */
    public boolean isAnyStalled(Collection<Path> directories) {
        return partitions.disks().stream()
                .anyMatch(disk -> disk.state().isStalled() && directories.contains(disk.path()));
    }

    /** Logs without waiting: the log file may be on the disk that hangs. */
    public void warn(String text) {
        reports.warn(text);
    }

    @Override
    public void close() {
        disks.forEach(WatchedDisk::stop);
        reports.close();
    }

    private Optional<DirectoryDisk> worst() {
        return partitions.disks().stream().max(Comparator.comparing(DirectoryDisk::state));
    }

    /** Each event belongs to a replica. One for each replica would push all others out of the journal. */
    private void addEvent(Journal journal, DirectoryDisk disk, JournalEntry.Kind kind, String text) {
        Stream.concat(
                        partitions.byDirectory().getOrDefault(disk.path(), List.of()).stream(),
                        partitions.hosted().stream())
                .findFirst()
                .ifPresent(replica -> journal.add(
                        kind, replica.topicPartition(), replica.role().leaderEpoch(), text));
    }
}
