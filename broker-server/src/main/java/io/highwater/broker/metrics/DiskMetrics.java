package io.highwater.broker.metrics;

import io.highwater.broker.disk.DirectoryDisk;
import io.highwater.scheduling.Clock;
import io.highwater.storage.dir.DiskSpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Log directories, their disks, flushes, and the bytes that the process has read and written. Any thread. */
public final class DiskMetrics implements SeriesSource {
    private static final double NANOS_PER_MS = 1e6;
    private static final String DIRECTORY = "directory";
    private static final Path PROCESS_IO = Path.of("/proc/self/io");

    private final Histogram flushes = new Histogram();
    private volatile Supplier<Map<Path, Boolean>> directories = Map::of;
    private volatile Supplier<Set<Path>> cordoned = Set::of;
    private volatile Supplier<List<DirectoryDisk>> disks = List::of;
    private volatile LongSupplier moving = () -> 0;
    private volatile LongSupplier openSegments = () -> 0;
    private volatile LongSupplier evictions = () -> 0;
    private volatile LongSupplier asideBytes = () -> 0;

    DiskMetrics() {}

    /**
     * Sets the sources of the metrics about log directories.
     *
     * @param newDirectories returns each directory, and whether it works
     * @param newCordoned returns those that accept no new replicas
     * @param newMoving returns how many records are left to copy, for the slowest move to another directory
     */
    public void watch(
            Supplier<Map<Path, Boolean>> newDirectories, Supplier<Set<Path>> newCordoned, LongSupplier newMoving) {
        cordoned = newCordoned;
        directories = newDirectories;
        moving = newMoving;
    }

    /** Sets the sources of the metrics about open segments. */
    public void watchSegments(LongSupplier open, LongSupplier evicted) {
        openSegments = open;
        evictions = evicted;
    }

    /** Sets the source of the number of bytes that are kept aside. */
    public void watchAside(LongSupplier bytes) {
        asideBytes = bytes;
    }

    /** Sets the source of the disks of the working log directories. */
    public void watchDisks(Supplier<List<DirectoryDisk>> source) {
        disks = source;
    }

    /** A log was flushed. */
    public void flushed(long nanos) {
        flushes.record(nanos);
    }

    private record Room(String directory, long totalBytes, long freeBytes) {}

    @Override
    public void writeTo(SeriesWriter out) {
        Map<Path, Boolean> all = new TreeMap<>(directories.get());
        out.gauge("kafka_log_logmanager_offlinelogdirectorycount", "Log directories that have failed")
                .sample(all.values().stream().filter(online -> !online).count());
        Set<Path> closed = cordoned.get();
        out.gauge("kafka_log_logmanager_cordonedlogdirectorycount", "Log directories that take no new replicas")
                .sample((long) closed.size());
        out.gauge("kafka_log_logmanager_logdirectorycordoned", "1 if the log directory takes no new replicas");
        all.keySet().forEach(path -> out.sample(closed.contains(path) ? 1L : 0L, "logDirectory", path.toString()));
        out.gauge("kafka_log_logmanager_logdirectoryoffline", "1 if the log directory has failed");
        all.forEach((path, online) -> out.sample(online ? 0L : 1L, "logDirectory", path.toString()));
        List<DirectoryDisk> working = disks.get();
        out.gauge("highwater_log_directory_stalled", "1 if the disk of a log directory hangs or crawls");
        working.forEach(disk -> out.sample(
                disk.trouble() == null ? 0L : 1L, DIRECTORY, disk.path().toString()));
        out.gauge("highwater_log_directory_backlog_bytes", "Appended bytes that wait for the disk of a log directory");
        working.forEach(disk -> out.sample(
                disk.writeBack().backlogBytes(), DIRECTORY, disk.path().toString()));
        List<Room> rooms = rooms(all);
        room(out, rooms, "size_bytes", "Size of the disk that a log directory is on", Room::totalBytes);
        room(out, rooms, "free_bytes", "Bytes that the disk of a log directory has left for us", Room::freeBytes);
        room(
                out,
                rooms,
                "free_ratio",
                "Share of the disk of a log directory that is left for us",
                room -> room.totalBytes == 0 ? 0 : room.freeBytes / (double) room.totalBytes);
        out.gauge(
                        "kafka_server_replicaalterlogdirsmanager_maxlag",
                        "Records that the replica furthest behind on its way into another log directory lacks there")
                .sample(moving.getAsLong(), "clientId", "ReplicaAlterLogDirs");
        out.family(
                "kafka_log_logflushstats_logflushrateandtimems",
                "summary",
                "Milliseconds that a flush of a log took, over the last one to two minutes");
        flushes.write(out, NANOS_PER_MS, Clock.SYSTEM.nanos());
        out.gauge("highwater_log_open_segments", "Segments with open files").sample(openSegments.getAsLong());
        out.counter("highwater_log_segment_evictions_total", "Segments closed to make room for others")
                .sample(evictions.getAsLong());
        out.gauge("highwater_log_aside_bytes", "Removed bytes that are kept aside")
                .sample(asideBytes.getAsLong());
        writeProcess(out);
    }

    private static List<Room> rooms(Map<Path, Boolean> directories) {
        List<Room> rooms = new ArrayList<>();
        directories.forEach((path, online) -> {
            try {
                DiskSpace disk = DiskSpace.of(path);
                rooms.add(new Room(path.toString(), disk.totalBytes(), disk.usableBytes()));
            } catch (IOException e) {
                // It has no series until it works again.
            }
        });
        return rooms;
    }

    private static void room(
            SeriesWriter out, List<Room> rooms, String what, String help, Function<Room, Number> value) {
        out.gauge("highwater_log_directory_" + what, help);
        rooms.forEach(room -> out.sample(value.apply(room).doubleValue(), DIRECTORY, room.directory));
    }

    /** The I/O of this process according to Linux; nothing on other systems. */
    private static void writeProcess(SeriesWriter out) {
        List<String> lines;
        try {
            lines = Files.readAllLines(PROCESS_IO);
        } catch (IOException e) {
            return;
        }
        for (String line : lines) {
            int colon = line.indexOf(':');
            String name = line.substring(0, Math.max(0, colon));
            if (name.equals("read_bytes") || name.equals("write_bytes")) {
                out.gauge(
                                "kafka_server_kafkaserver_linux_disk_" + name,
                                "Bytes that this process has made the disks "
                                        + (name.startsWith("read") ? "read" : "write"))
                        .sample(Long.parseLong(line.substring(colon + 1).trim()));
            }
        }
    }
}
