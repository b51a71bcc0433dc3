package io.highwater.storage.compaction;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.DigestException;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.util.KafkaScheduler;
import org.apache.kafka.storage.internals.log.Cleaner;
import org.apache.kafka.storage.internals.log.LogCleanerManager;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.apache.kafka.storage.internals.log.LogToClean;
import org.apache.kafka.storage.internals.log.PreCleanStats;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.apache.kafka.storage.internals.log.SkimpyOffsetMap;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.apache.kafka.storage.internals.utils.Throttler;
import org.apache.kafka.storage.log.metrics.BrokerTopicStats;
import org.jspecify.annotations.Nullable;

/** Kafka's own cleaner, on a copy of a log. */
final class KafkaCleaner implements AutoCloseable {
    private static final int DAYS_24_MS = 24 * 86_400_000;

    private final Path dataDirectory;
    private final KafkaScheduler scheduler = new KafkaScheduler(1);

    /**
     * What it did.
     *
     * @param toClean what was due
     * @param endOffset all below is clean
     */
    record Pass(LogToClean toClean, long endOffset) {}

    /** @param dataDirectory for its copies and its checkpoint; empty */
    KafkaCleaner(Path dataDirectory) {
        this.dataDirectory = dataDirectory;
    }

    Path directory() {
        return dataDirectory.resolve(TestLog.PARTITION.toString());
    }

    /** Copies a closed log, and does one pass over it if Kafka thinks that it is due; null if not. */
    @Nullable
    Pass clean(Path log, Map<String, String> config, CleanerSettings settings, long nowMs)
            throws IOException, DigestException, NoSuchAlgorithmException {
        copy(log);
        scheduler.startup();
        StoppedTime time = new StoppedTime(nowMs);
        UnifiedLog opened = open(config, time);
        var logs = new ConcurrentHashMap<>(Map.of(TestLog.PARTITION, opened));
        LogCleanerManager manager =
                new LogCleanerManager(List.of(dataDirectory.toFile()), logs, new LogDirFailureChannel(1));
        try {
            Optional<LogToClean> due = manager.grabFilthiestCompactedLog(time, new PreCleanStats());
            if (due.isEmpty()) {
                return null;
            }
            Cleaner cleaner = new Cleaner(
                    0,
                    new SkimpyOffsetMap((int) settings.mapBytes()),
                    settings.ioBytes(),
                    settings.ioBytes(),
                    settings.loadFactor(),
                    new Throttler(Double.MAX_VALUE, 300, "cleaner-io", "bytes", Time.SYSTEM),
                    Time.SYSTEM,
                    partition -> {});
            long endOffset = cleaner.doClean(due.get(), nowMs).getKey();
            manager.doneCleaning(TestLog.PARTITION, dataDirectory.toFile(), endOffset);
            return new Pass(due.get(), endOffset);
        } finally {
            manager.removeMetrics();
            opened.close();
            close(); // its scheduler may still be writing the leader epochs
        }
    }

    private UnifiedLog open(Map<String, String> config, Time time) throws IOException {
        UnifiedLog opened = UnifiedLog.create(
                directory().toFile(),
                new LogConfig(config),
                0,
                0,
                scheduler,
                new BrokerTopicStats(),
                time,
                900_000,
                new ProducerStateManagerConfig(DAYS_24_MS, false),
                600_000,
                new LogDirFailureChannel(1),
                true,
                Optional.empty());
        opened.updateHighWatermark(opened.logEndOffset());
        return opened;
    }

    private void copy(Path log) throws IOException {
        Path copy = Files.createDirectories(directory());
        for (Path old : list(copy)) {
            Files.delete(old);
        }
        for (Path file : list(log)) {
            Files.copy(file, copy.resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> !file.getFileName().toString().matches("\\d.*\\.deleted"))
                    .toList();
        }
    }

    @Override
    public void close() {
        try {
            scheduler.shutdown();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** It is always the same moment. */
    private record StoppedTime(long milliseconds) implements Time {
        @Override
        public long nanoseconds() {
            return milliseconds * 1_000_000;
        }

        @Override
        public void sleep(long ms) {}

        @Override
        public void waitObject(Object object, Supplier<Boolean> condition, long deadlineMs) {}
    }
}
