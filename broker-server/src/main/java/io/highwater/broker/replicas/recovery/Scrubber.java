package io.highwater.broker.replicas.recovery;

import io.highwater.broker.metrics.ScrubMetrics;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.RoleListener;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.PendingTasks;
import io.highwater.scheduling.RateBucket;
import io.highwater.scheduling.ThreadPool;
import io.highwater.storage.damage.Damage;
import io.highwater.storage.damage.DamageWatcher;
import io.highwater.storage.damage.SegmentReader;
import io.highwater.storage.log.BackgroundTasks;
import io.vertx.core.Context;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds damage in this broker's logs. One thread checks all of them every {@code highwater.scrub.interval.ms}, at a limited
 * rate and past the page cache. Another checks at once what reads, loaders and the cleaner report. Fetches of older
 * records check what they send, as far as the same rate allows. No thread is interrupted: that would close files.
 */
public final class Scrubber implements RoleListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);

    /** After a start, replicas need the disks to catch up. */
    private static final long START_DELAY_MS = 300_000;

    /** Changed settings hold after at most this time. */
    private static final long MAX_WAIT_MS = 1_000;

    private static final long CLOSE_WAIT_SECONDS = 60;

    /** How much is checked from an offset on that is read again and again: more than fetches usually get. */
    private static final int REPEATED_BYTES = 4 << 20;

    /** Opening and reading a few bytes costs about as much as reading so many. */
    private static final int MIN_READ_BYTES = 64 << 10;

    private static final int BURST_SECONDS = 1;

    private final LongSupplier intervalMs;
    private final LongSupplier bytesPerSecond;
    private final Clock clock;
    private final RateBucket forRounds;
    private final RateBucket forFetches;
    private final SuspicionFilter filter;
    private final List<DamageListener> listeners = new CopyOnWriteArrayList<>();
    private final Map<Path, DirectoryScrub> scrubs = new ConcurrentHashMap<>();
    private final ExecutorService rounds =
            ThreadPool.single("highwater-scrub", 1).droppingLateTasks();
    private final ExecutorService urgent;
    private volatile Executor checks;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final LongAdder checkedBytes = new LongAdder();
    private final LongAdder suspicions = new LongAdder();
    private final LongAdder findings = new LongAdder();

    private volatile BooleanSupplier checksEveryRead = () -> false;

    /** For the thread of the rounds; made when it is needed. */
    private @Nullable SegmentReader pastCache;

    /**
     * Checks suspicions from now on, and all logs after {@link #start}. Both settings may change.
     *
     * @param intervalMs from the start of one round to that of the next; 0 or -1 for no rounds and no checks by fetches
     */
    public Scrubber(LongSupplier intervalMs, LongSupplier bytesPerSecond, Clock clock) {
        this(
                intervalMs,
                bytesPerSecond,
                clock,
                ThreadPool.single("highwater-suspicions", ThreadPool.LIMITED_BY_CALLER)
                        .droppingLateTasks());
    }

    /** @param urgent checks suspicions */
    public Scrubber(LongSupplier intervalMs, LongSupplier bytesPerSecond, Clock clock, ExecutorService urgent) {
        this.urgent = urgent;
        this.checks = urgent;
        this.intervalMs = intervalMs;
        this.bytesPerSecond = bytesPerSecond;
        this.clock = clock;
        this.forRounds = RateBucket.empty((double) bytesPerSecond.getAsLong(), BURST_SECONDS, nowNanos());
        this.forFetches = RateBucket.empty((double) bytesPerSecond.getAsLong(), BURST_SECONDS, nowNanos());
        this.filter = new SuspicionFilter(clock);
    }

    /** Counts the checks of suspicions there. To be called before the logs are opened. */
    public void countChecksIn(PendingTasks pending) {
        checks = pending.counting(urgent);
    }

    /** For tests that damage new records. To be called before the logs are opened. */
    public void checkEveryReadWhile(BooleanSupplier condition) {
        checksEveryRead = condition;
    }

    /** To be called before the logs are opened. */
    public void addListener(DamageListener listener) {
        listeners.add(listener);
    }

    @Override
    public void onRoleChanged(Partition partition) {
        if (!partition.isGone()) {
            partition.log().checks().watch(new Watcher(partition));
        }
    }

    /** Begins the rounds over the replicas of each working log directory, when the logs are open. */
    public void start(Supplier<Map<Path, List<Partition>>> directories) {
        rounds.execute(() -> runRounds(directories));
    }

    /** For the metrics. */
    public ScrubMetrics.Sample sample(Collection<Partition> hosted) {
        Map<TopicPartition, Long> damaged = new HashMap<>();
        for (Partition partition : hosted) {
            for (Damage damage : partition.log().damage().list()) {
                damaged.merge(partition.topicPartition(), damage.endOffset() - damage.firstOffset(), Long::sum);
            }
        }
        return new ScrubMetrics.Sample(
                checkedBytes.sum(),
                suspicions.sum(),
                findings.sum(),
                damaged,
                scrubs.values().stream()
                        .map(scrub -> scrub.sample(intervalMs.getAsLong()))
                        .toList());
    }

    /** Ends the checks after the buffer that they are at, and stores the progress. Blocks. */
    @Override
    public void close() {
        closed.countDown();
        for (ExecutorService thread : List.of(rounds, urgent)) {
            if (!ThreadPool.stop(thread, CLOSE_WAIT_SECONDS)) {
                LOG.warn("A check for damage has not ended after {} s", CLOSE_WAIT_SECONDS);
            }
        }
    }

    private void runRounds(Supplier<Map<Path, List<Partition>>> directories) {
        long startedMs = clock.monotonicMs();
        directories
                .get()
                .keySet()
                .forEach(path ->
                        scrubs.put(path, new DirectoryScrub(path, () -> replicasIn(path, directories.get()), clock)));
        try {
            while (true) {
                long interval = intervalMs.getAsLong();
                boolean goesOn = false;
                if (interval > 0 && clock.monotonicMs() - startedMs >= Math.min(interval, START_DELAY_MS)) {
                    for (DirectoryScrub scrub : scrubs.values()) {
                        goesOn |= scrub.step(interval, (partition, offset) -> check(partition, offset, pastCache()));
                    }
                } else {
                    scrubs.values().forEach(DirectoryScrub::suspend);
                }
                pause(goesOn ? 0 : interval > 0 ? interval : MAX_WAIT_MS);
            }
        } catch (InterruptedIOException e) {
            scrubs.values().forEach(DirectoryScrub::store);
        }
    }

    private List<Partition> replicasIn(Path path, Map<Path, List<Partition>> directories) {
        if (!directories.containsKey(path)) {
            scrubs.remove(path);
        }
        return directories.getOrDefault(path, List.of());
    }

    private SegmentReader pastCache() {
        if (pastCache == null) {
            pastCache = SegmentReader.pastCache(bytes -> {
                do {
                    pause(waitMs(forRounds));
                } while (waitMs(forRounds) > 0);
                forRounds.take(Math.max(bytes, MIN_READ_BYTES), nowNanos());
                checkedBytes.add(bytes);
            });
        }
        return pastCache;
    }

    /** Returns where the next segment begins. */
    private static long check(Partition partition, long offset, SegmentReader reader) throws InterruptedIOException {
        try {
            return partition.isGone()
                    ? Long.MAX_VALUE
                    : partition.log().checks().check(offset, reader);
        } catch (InterruptedIOException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            if (!partition.isGone()) {
                LOG.error(
                        "[{}] Cannot check the segment with offset {} for damage",
                        partition.topicPartition(),
                        offset,
                        e);
            }
            return partition.log().checks().segmentBehind(offset);
        }
    }

    /** @throws InterruptedIOException if the broker stops */
    private void pause(long ms) throws InterruptedIOException {
        try {
            if (!closed.await(Math.min(ms, MAX_WAIT_MS), TimeUnit.MILLISECONDS)) {
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        throw new InterruptedIOException("the broker stops");
    }

    /** Where the log of one replica reports. */
    private final class Watcher implements DamageWatcher {
        private final Partition partition;

        Watcher(Partition partition) {
            this.partition = partition;
        }

        @Override
        public void onReadFailed(long offset, String cause) {
            suspect(offset, true, () -> {
                LOG.warn(
                        "[{}] A read from offset {} has failed, its segment is checked: {}",
                        partition.topicPartition(),
                        offset,
                        cause);
                check(partition, offset, SegmentReader.throughCache(bytes -> pause(0)));
            });
        }

        /** A checked read reports the bad bytes that it meets. */
        @Override
        public void onReadRepeated(long offset) {
            suspect(offset, false, () -> partition.log().inOneState(view -> view.readChecked(offset, REPEATED_BYTES)));
        }

        @Override
        public void onFound(Damage damage) {
            findings.increment();
            listeners.forEach(listener -> listener.onDamageFound(partition, damage));
        }

        @Override
        public void onWrongEpochs() {
            checks.execute(() -> {
                String change = partition.maintenance().correctEpochs();
                if (change != null) {
                    findings.increment();
                    LOG.warn("[{}] {}", partition.topicPartition(), change);
                }
            });
        }

        @Override
        public boolean checksEveryRead() {
            return checksEveryRead.getAsBoolean();
        }

        @Override
        public boolean isCheckDue() {
            return checksEveryRead() || (intervalMs.getAsLong() > 0 && waitMs(forFetches) == 0);
        }

        @Override
        public boolean mayCheckRead() {
            return !Context.isOnEventLoopThread() && isCheckDue();
        }

        @Override
        public void onReadChecked(int sizeBytes) {
            forFetches.take(Math.max(sizeBytes, MIN_READ_BYTES), nowNanos());
        }

        private void suspect(long offset, boolean failed, BackgroundTasks.Task check) {
            var suspicion = new SuspicionFilter.Suspicion(
                    partition.topicPartition(), partition.log().segmentBaseOffset(offset), failed);
            if (filter.admit(suspicion)) {
                checks.execute(() -> run(suspicion, check));
            }
        }

        private void run(SuspicionFilter.Suspicion suspicion, BackgroundTasks.Task check) {
            long startMs = clock.monotonicMs();
            try {
                pause(0);
                check.run();
            } catch (IOException | KafkaStorageException e) {
                LOG.debug("The check of {} has ended early", suspicion, e); // the reader gets the same, and reports it
            } finally {
                filter.onChecked(suspicion, clock.monotonicMs() - startMs);
                suspicions.increment();
            }
        }
    }

    private long waitMs(RateBucket bucket) {
        return bucket.waitMs((double) bytesPerSecond.getAsLong(), nowNanos());
    }

    private long nowNanos() {
        return TimeUnit.MILLISECONDS.toNanos(clock.monotonicMs());
    }
}
