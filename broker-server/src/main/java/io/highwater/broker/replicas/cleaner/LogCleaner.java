package io.highwater.broker.replicas.cleaner;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.limits.memory.HeapBound;
import io.highwater.broker.metrics.CleanerMetrics;
import io.highwater.broker.metrics.CleanerMetrics.Pass;
import io.highwater.broker.metrics.CleanerMetrics.Uncleanable;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.DirectoryView;
import io.highwater.broker.replicas.Partitions;
import io.highwater.broker.replicas.cleaner.DirtyLogs.DirtyLog;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.FatalErrors;
import io.highwater.scheduling.RateBucket;
import io.highwater.scheduling.Stopwatch;
import io.highwater.scheduling.ThreadPool;
import io.highwater.scheduling.Timers;
import io.highwater.storage.compaction.CleanerSettings;
import io.highwater.storage.compaction.CleaningAbortedException;
import io.highwater.storage.compaction.CleaningResult;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads that compact logs, {@code log.cleaner.threads} of them. Each compacts one log after the other as long as
 * any is due, and looks again after {@code log.cleaner.backoff.ms}. Changed settings hold from the next log on. A
 * thread is never interrupted: that would close the files it reads.
 */
public final class LogCleaner implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogCleaner.class);
    private static final long CLOSE_WAIT_SECONDS = 60;

    /** A thread that waits for the limit looks this often whether it has to end. */
    private static final long MOST_WAIT_MS = 100;

    /** A compaction that takes longer says so this often. */
    private static final long PROGRESS_MS = 30_000;

    /** A buffer for reading and one for writing. */
    private static final int BUFFERS = 2;

    private static final double BYTES_PER_MB = 1e6;

    private final LiveConfig config;
    private final Partitions partitions;
    private final Clock clock;
    private final DirtyLogs dirtyLogs;

    /** Shared by the cleaner threads. A pause saves nothing up. */
    private final RateBucket limit;

    private final LongAdder ioBytes = new LongAdder();
    private final Timers threads;

    /** By name of the thread. */
    private final Map<String, Pass> lastPasses = new ConcurrentHashMap<>();

    /** What ends each of the repetitions, one for each thread that is wanted. Guarded by this. */
    private final List<Runnable> rounds = new ArrayList<>();

    private final Stopwatch sinceLook = new Stopwatch();
    private volatile boolean closed;

    /** Compacts nothing before {@link #start}. */
    public LogCleaner(LiveConfig config, Partitions partitions, Clock clock) {
        this.clock = clock;
        this.config = config;
        this.partitions = partitions;
        this.dirtyLogs = new DirtyLogs(partitions::hosted);
        this.limit = RateBucket.empty(maxBytesPerSecond(config), 0, clock.nanos());
        this.threads = new Timers("highwater-cleaner", 1, clock);
    }

    /** Begins, when the logs are open. */
    public void start() {
        if (config.current().getBoolean("log.cleaner.enable")) {
            schedule(config.current());
            config.onChange(this::schedule);
        } else {
            LOG.warn("log.cleaner.enable=false: no topic is compacted, internal ones neither");
        }
    }

    private synchronized void schedule(BrokerConfig now) {
        if (closed) {
            return;
        }
        rounds.forEach(Runnable::run); // a compaction under way goes on
        rounds.clear();
        int count = now.getInt("log.cleaner.threads");
        long backoffMs = Math.max(1, now.getLong("log.cleaner.backoff.ms"));
        threads.setCorePoolSize(Math.max(1, count));
        for (int i = 0; i < count; i++) {
            rounds.add(threads.every(0, backoffMs, this::cleanWhatIsDue));
        }
    }

    private void cleanWhatIsDue() {
        try {
            // A log whose pass ends early, for example for want of room, is still the dirtiest: the others come first.
            Set<Partition> skipped = new HashSet<>();
            long skippedAtNanos = clock.nanos();
            while (!closed) {
                sinceLook.restart();
                DirtyLog next = dirtyLogs.take(config.current().getInt("log.cleaner.threads"), skipped);
                if (next == null) {
                    return;
                }
                if (!clean(next)) {
                    skipped.add(next.partition());
                    skippedAtNanos = clock.nanos();
                } else if (clock.msSince(skippedAtNanos) >= config.current().getLong("log.cleaner.backoff.ms")) {
                    skipped.clear();
                }
            }
        } catch (RuntimeException | OutOfMemoryError | InternalError e) {
            FatalErrors.check(e);
            LOG.error("The log cleaner has failed, and tries again after log.cleaner.backoff.ms", e);
        }
    }

    /** Returns false if it ended early. */
    private boolean clean(DirtyLog next) {
        Partition partition = next.partition();
        Progress progress = new Progress(partition);
        try {
            CleaningResult result = partition.cleaning().clean(settings(), progress::before);
            progress.ended(result, next.range().overdueMs());
            return true;
        } catch (CleaningAbortedException e) {
            LOG.info("[{}] the compaction ended early: {}", partition.topicPartition(), e.getMessage());
            return false;
        } catch (RuntimeException e) {
            DirtyLogs.warnUncleanable(partition, e);
            return true;
        } finally {
            dirtyLogs.release(partition);
        }
    }

    private CleanerSettings settings() {
        BrokerConfig now = config.current();
        int count = Math.max(1, now.getInt("log.cleaner.threads"));
        long mapBytes = Math.min(now.getLong("log.cleaner.dedupe.buffer.size"), HeapBound.CLEANER_KEYS.bytes());
        return new CleanerSettings(
                mapBytes / count,
                now.getDouble("log.cleaner.io.buffer.load.factor"),
                now.getInt("log.cleaner.io.buffer.size") / count / BUFFERS,
                HeapBound.CLEANER_BATCH.bytes());
    }

    /** One compaction. For its thread. */
    private final class Progress {
        private final Partition partition;
        private final long startNanos = clock.nanos();
        private long toldAtNanos = startNanos;
        private long bytes;

        Progress(Partition partition) {
            this.partition = partition;
        }

        /** Before each read and write. */
        void before(int moreBytes) throws CleaningAbortedException {
            for (long waitMs = waitMs(); waitMs > 0; waitMs = waitMs()) {
                try {
                    TimeUnit.MILLISECONDS.sleep(Math.min(waitMs, MOST_WAIT_MS));
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new CleaningAbortedException("interrupted");
                }
            }
            limit.take(moreBytes, clock.nanos());
            ioBytes.add(moreBytes);
            bytes += moreBytes;
            if (clock.msSince(toldAtNanos) >= PROGRESS_MS) {
                toldAtNanos = clock.nanos();
                LOG.info(
                        "[{}] is being compacted for {} s; {} MB read and written",
                        partition.topicPartition(),
                        TimeUnit.MILLISECONDS.toSeconds(clock.msSince(startNanos)),
                        megabytes(bytes));
            }
        }

        private long waitMs() throws CleaningAbortedException {
            if (closed) {
                throw new CleaningAbortedException("the broker stops");
            }
            return partition.cleaning().isEnding() ? 0 : limit.waitMs(maxBytesPerSecond(config), clock.nanos());
        }

        void ended(CleaningResult result, long overdueMs) {
            long durationMs = clock.msSince(startNanos);
            lastPasses.put(
                    Thread.currentThread().getName(),
                    new Pass(result.mapFill(), result.readBytes(), result.writtenBytes(), durationMs, overdueMs));
            LOG.info(
                    "[{}] compacted up to offset {} in {} ms: {} MB became {} MB",
                    partition.topicPartition(),
                    result.endOffset(),
                    durationMs,
                    megabytes(result.readBytes()),
                    megabytes(result.writtenBytes()));
            if (result.withoutKey() > 0) {
                LOG.warn(
                        "[{}] had {} records without a key, which a compacted topic may not have; they were removed",
                        partition.topicPartition(),
                        result.withoutKey());
            }
        }
    }

    /** For the metrics. */
    public CleanerMetrics.Sample sample() {
        return new CleanerMetrics.Sample(
                dirtyLogs.largestRatio(),
                sinceLook.elapsedMs(),
                ioBytes.sum(),
                List.copyOf(lastPasses.values()),
                partitions.directories().stream().map(LogCleaner::sample).toList());
    }

    private static CleanerMetrics.Directory sample(DirectoryView directory) {
        return new CleanerMetrics.Directory(
                directory.path().toString(),
                directory.partitions().stream()
                        .filter(partition -> partition.cleaning().isUncleanable())
                        .map(partition -> new Uncleanable(
                                partition.topicPartition(), partition.log().sizeBytes()))
                        .toList());
    }

    /** Ends a compaction after the buffer that it is at. Segments that it has replaced stay replaced. Blocks. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            rounds.forEach(Runnable::run);
            rounds.clear();
        }
        if (!ThreadPool.stop(threads, CLOSE_WAIT_SECONDS)) {
            LOG.warn("A compaction has not ended after {} s", CLOSE_WAIT_SECONDS);
        }
    }

    private static double megabytes(long bytes) {
        return Math.round(bytes / BYTES_PER_MB * 10) / 10.0;
    }

    private static double maxBytesPerSecond(LiveConfig config) {
        double wanted = config.current().getDouble("log.cleaner.io.max.bytes.per.second");
        return Math.max(1, Math.min(Long.MAX_VALUE, wanted)); // a RateBucket cannot count with Infinity
    }
}
