package io.highwater.broker.metrics;

import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;

/** The log cleaner. Any thread. */
public final class CleanerMetrics implements SeriesSource {
    private static final String CLEANER = "kafka_log_logcleaner_";
    private static final String MANAGER = "kafka_log_logcleanermanager_";
    private static final int PERCENT = 100;

    private final Supplier<Sample> cleaner;

    /** @param cleaner looks at it */
    public CleanerMetrics(Supplier<Sample> cleaner) {
        this.cleaner = cleaner;
    }

    /**
     * The state of the cleaner.
     *
     * @param largestDirtyRatio largest dirty part of a log, 0 to 1
     * @param idleMs since a thread last looked for a log to compact
     * @param ioBytes read and written so far
     * @param passes the last one of each thread
     * @param directories all log directories
     */
    public record Sample(
            double largestDirtyRatio, long idleMs, long ioBytes, List<Pass> passes, List<Directory> directories) {}

    /**
     * A log was compacted once.
     *
     * @param mapFill used part of the memory for keys, 0 to 1
     * @param readBytes of records
     * @param writtenBytes of records that were kept
     * @param durationMs from begin to end
     * @param overdueMs for how long a record had been older than {@code max.compaction.lag.ms} before
     */
    public record Pass(double mapFill, long readBytes, long writtenBytes, long durationMs, long overdueMs) {}

    /** A log directory and the logs in it that cannot be compacted. */
    public record Directory(String path, List<Uncleanable> uncleanable) {}

    /** A log that cannot be compacted, and its size. */
    public record Uncleanable(TopicPartition partition, long sizeBytes) {}

    @Override
    public void writeTo(SeriesWriter out) {
        Sample now = cleaner.get();
        List<Pass> passes = now.passes;
        out.gauge(CLEANER + "deadthreadcount", "Always 0: the cleaner goes on after any fault")
                .sample(0L);
        out.gauge(CLEANER + "cleaner_recopy_percent", "Part of the bytes that the last compactions kept, in percent")
                .sample(PERCENT
                        * passes.stream().mapToLong(Pass::writtenBytes).sum()
                        / Math.max(1, passes.stream().mapToLong(Pass::readBytes).sum()));
        out.gauge(
                        CLEANER + "max_buffer_utilization_percent",
                        "Used part of the memory for keys in the last compactions, in percent")
                .sample((long) (PERCENT
                        * passes.stream().mapToDouble(Pass::mapFill).max().orElse(0)));
        out.gauge(CLEANER + "max_clean_time_secs", "Longest duration of the last compactions")
                .sample(seconds(
                        passes.stream().mapToLong(Pass::durationMs).max().orElse(0)));
        out.gauge(
                        CLEANER + "max_compaction_delay_secs",
                        "For how long a record was older than max.compaction.lag.ms before the last compactions")
                .sample(seconds(passes.stream().mapToLong(Pass::overdueMs).max().orElse(0)));
        out.gauge(MANAGER + "max_dirty_percent", "Largest part of a log that is not compacted yet, in percent")
                .sample((long) (PERCENT * now.largestDirtyRatio));
        out.gauge(MANAGER + "time_since_last_run_ms", "Time since a thread last looked for a log to compact")
                .sample(now.idleMs);
        out.gauge("kafka_utils_throttler_cleaner_io_count", "Bytes that the log cleaner has read and written")
                .sample(now.ioBytes);
        writeUncleanable(out, now.directories);
    }

    private static void writeUncleanable(SeriesWriter out, List<Directory> directories) {
        out.gauge(MANAGER + "uncleanable_partitions_count", "Logs that cannot be compacted");
        directories.forEach(each -> out.sample((long) each.uncleanable.size(), "logDirectory", each.path));
        out.gauge(MANAGER + "uncleanable_bytes", "Size of the logs that cannot be compacted");
        directories.forEach(each -> out.sample(
                each.uncleanable.stream().mapToLong(Uncleanable::sizeBytes).sum(), "logDirectory", each.path));
        out.gauge("highwater_log_uncleanable", "1 for each log that cannot be compacted");
        for (Directory directory : directories) {
            for (Uncleanable log : directory.uncleanable) {
                out.partition(log.partition.topic(), log.partition.partition(), 1);
            }
        }
    }

    private static long seconds(long ms) {
        return ms / 1_000;
    }
}
