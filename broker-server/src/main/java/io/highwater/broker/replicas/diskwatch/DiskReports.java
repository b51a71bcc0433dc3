package io.highwater.broker.replicas.diskwatch;

import io.highwater.broker.disk.DirectoryDisk;
import io.highwater.broker.inspection.journal.JournalEntry;
import io.highwater.replication.DiskHealth;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Says what has changed, on a thread of its own: the node's log file may be on the disk that hangs. For one thread. */
final class DiskReports {
    private static final Logger LOG = LoggerFactory.getLogger(DiskWatch.class);
    private static final int MAX_WAITING_LINES = 100;

    private final Events events;
    private final Map<Path, String> troubles = new HashMap<>();
    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_WAITING_LINES),
            task -> {
                Thread daemon = new Thread(task, "highwater-disk-reports");
                daemon.setDaemon(true);
                return daemon;
            },
            new ThreadPoolExecutor.DiscardOldestPolicy());

    /** Also gets each change of a disk. Must not wait. */
    interface Events {
        void add(DirectoryDisk disk, JournalEntry.Kind kind, String text);
    }

    DiskReports(Events events) {
        this.events = events;
    }

    /** Reports the disk if it has begun or ceased to hang or crawl. */
    void look(DirectoryDisk disk) {
        String now = disk.trouble();
        String before = troubles.get(disk.path());
        // A disk that hangs now and then is reported once, until it works again.
        if (Objects.equals(now, before) || (before != null && now != null && disk.state() != DiskHealth.State.HANGS)) {
            return;
        }
        troubles.compute(disk.path(), (path, old) -> now);
        String text = now == null ? "the disk of log directory " + disk.path() + " works again" : now;
        events.add(disk, now == null ? JournalEntry.Kind.DISK_RECOVERED : JournalEntry.Kind.DISK_STALLED, text);
        warn(text);
    }

    void warn(String text) {
        thread.execute(() -> LOG.warn("{}", text));
    }

    void close() {
        thread.shutdown();
    }
}
