package io.highwater.tiering;

import io.highwater.scheduling.Clock;
import io.highwater.scheduling.RateBucket;
import io.highwater.scheduling.Stopwatch;
import io.highwater.scheduling.ThreadPool;
import io.highwater.scheduling.Threads;
import io.highwater.storage.log.RemoteEnd;
import io.highwater.storage.log.SharedLog;
import io.highwater.storage.segment.TimestampedOffset;
import io.highwater.tiering.access.Activity;
import io.highwater.tiering.access.Counters;
import io.highwater.tiering.access.RemoteStore;
import io.highwater.tiering.metadata.MetadataTopic;
import io.highwater.tiering.metadata.PastCopies;
import io.highwater.tiering.metadata.StoredSegments;
import io.highwater.tiering.plan.RemoteLog;
import io.highwater.tiering.read.NotReadyException;
import io.highwater.tiering.read.RemoteDamageException;
import io.highwater.tiering.read.RemoteFetch;
import io.highwater.tiering.read.RemoteReader;
import io.highwater.tiering.read.RemoteRecords;
import io.highwater.tiering.read.RemoteTimestamps;
import io.highwater.tiering.read.TieredLog;
import io.highwater.tiering.store.BuiltInStorage;
import io.highwater.tiering.store.MissingObjectException;
import io.highwater.tiering.store.StoreClaim;
import io.highwater.tiering.store.StorePlugins;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.ReplicaNotAvailableException;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tiered storage on one broker. No call but {@link #close} waits. Any thread. */
public final class Tiering implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Tiering.class);
    private static final long STOP_MS = 5_000;
    private static final int MAX_CAUSES = 10;
    /** In each pool, for calls that not even an interrupt ends. */
    private static final int MAX_SPARE_THREADS = 50;

    private final Supplier<TieringSettings> settings;
    private final Clock clock;
    private final RemoteStore store;
    private final Problems problems;
    private final Rounds rounds;
    private final HangWatch hangs;
    private final ThreadPool readers;
    private final RateBucket fetchQuota;
    private final RemoteReader reader;
    private final RemoteTimestamps timestamps = new RemoteTimestamps();
    private final Workers rebuilds;

    Tiering(
            RemoteStorageManager manager,
            @Nullable StoreClaim claim,
            TieringHost host,
            MetadataTopic topic,
            Supplier<TieringSettings> settings,
            Clock clock) {
        TieringSettings atStart = settings.get();
        this.settings = settings;
        this.clock = clock;
        store = new RemoteStore(manager, clock);
        problems = new Problems(host, clock);
        rounds = new Rounds(host, topic, store, claim, settings, problems, clock);
        hangs = new HangWatch(problems, store);
        readers = new ThreadPool("highwater-tiering-read", atStart.readerThreads(), atStart.maxWaitingReads());
        fetchQuota = RateBucket.empty((double) atStart.fetchBytesPerSecond(), Rounds.BURST_SECONDS, clock.nanos());
        reader = new RemoteReader(store, readers, fetchQuota, atStart.cacheBytes(), atStart.maxBatchBytes(), clock);
        rebuilds = new Workers("tiering-rebuild", atStart.metadataThreads());
    }

    /** Loads the store that the broker's settings name. It need not be reachable. */
    public static Tiering open(
            Map<String, String> brokerSettings,
            String clusterId,
            List<Path> logDirectories,
            TieringHost host,
            MetadataTopic topic,
            Supplier<TieringSettings> settings,
            Clock clock) {
        RemoteStorageManager manager = StorePlugins.open(
                brokerSettings, settings.get().nodeId(), new IndexedHistory(clusterId, new PastCopies(topic)));
        StoreClaim claim = manager instanceof BuiltInStorage builtIn
                ? builtIn.claim(clusterId, settings.get().nodeId(), host::processOf, logDirectories)
                : null;
        return new Tiering(manager, claim, host, topic, settings, clock);
    }

    /** Begins the rounds of copies and deletions. */
    public void start() {
        rounds.start(() -> {
            reader.dropIdle();
            hangs.check(rounds.tiers().keySet());
            adjust();
        });
    }

    /** A replica is new, or has a new role. */
    public void onReplicaChanged(TopicIdPartition partition) {
        rounds.hurry(partition);
    }

    /** The quota and the pools follow the settings, and threads that hang in the store are replaced. In a round. */
    private void adjust() {
        TieringSettings now = settings.get();
        fetchQuota.limit((double) now.fetchBytesPerSecond(), clock.nanos());
        rounds.resize(spare(Activity.COPY), spare(Activity.DELETE));
        readers.resize(now.readerThreads() + spare(Activity.FETCH));
        rebuilds.pool().resize(now.metadataThreads() + spare(Activity.REBUILD));
    }

    private int spare(Activity activity) {
        return Math.min(MAX_SPARE_THREADS, hangs.stuck(activity));
    }

    /** The settings have changed. */
    public void onSettingsChanged() {
        rounds.between(this::adjust);
    }

    /**
     * Records from the store. Fails only if the store does.
     *
     * @return empty if the reader has to ask again: the metadata is not known yet, or a limit is reached
     */
    public CompletableFuture<Optional<RemoteRecords>> read(
            TopicIdPartition partition, SharedLog log, RemoteFetch fetch) {
        return watched(
                partition,
                fetch.offset(),
                () -> log.logStartOffset() > fetch.offset(),
                reader.read(tiered(partition, log), fetch));
    }

    /** Whether a read has failed because the store has answered with damaged bytes, or without the object. */
    public static boolean isLasting(Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++, cause = cause.getCause()) {
            if (cause instanceof RemoteDamageException
                    || cause instanceof RemoteResourceNotFoundException
                    || cause instanceof MissingObjectException) {
                return true;
            }
        }
        return false;
    }

    /**
     * The first record below {@code endOffset} with this timestamp or a later one. Fails with
     * {@link ReplicaNotAvailableException} if the client has to ask again, and with {@link TimeoutException}.
     */
    public CompletableFuture<Optional<TimestampedOffset>> find(
            TopicIdPartition partition, SharedLog log, long timestampMs, long endOffset, long timeoutMs) {
        long start = log.logStartOffset();
        return watched(
                        partition,
                        Instant.ofEpochMilli(timestampMs),
                        () -> log.logStartOffset() > start,
                        clock.orTimeout(reader.find(tiered(partition, log), timestampMs, endOffset), timeoutMs))
                .thenApply(found -> found.orElseThrow(() -> new ReplicaNotAvailableException("ask again")));
    }

    /** See {@link RemoteTimestamps#at}. */
    public long timestampAt(TopicIdPartition partition, SharedLog log, long offset) {
        RemoteFetch fetch = new RemoteFetch(offset, log.localStartOffset(), 1, false, true);
        return timestamps.at(partition, offset, () -> reader.read(tiered(partition, log), fetch));
    }

    /**
     * Finds where a follower can go on, and gives that to {@code then}, unless something fails or the last call is
     * still under way. The follower calls again for as long as it needs to.
     *
     * @param skipsMost whether it begins behind the last remote segment
     */
    public void rebuild(TopicIdPartition partition, LeaderLog leader, boolean skipsMost, Consumer<RemoteEnd> then) {
        rebuilds.repeat(
                partition,
                () -> problems.attempt(partition, Activity.REBUILD, () -> {
                    ReplicaTier tier = rounds.tiers().get(partition);
                    StoredSegments stored =
                            tier == null ? null : tier.metadata().latest(partition);
                    if (stored != null) {
                        then.accept(new FollowerRebuild(store, leader).among(stored, skipsMost));
                    }
                    rounds.hurry(partition);
                    return false;
                }));
    }

    /** Of each tiered replica here. */
    public List<RemoteStatus> status() {
        return rounds.tiers().entrySet().stream()
                .map(tier -> tier.getValue().status(problems.of(tier.getKey())))
                .toList();
    }

    /** Null if that is no tiered replica here. */
    public @Nullable RemoteStatus status(TopicIdPartition partition) {
        ReplicaTier tier = rounds.tiers().get(partition);
        return tier == null ? null : tier.status(problems.of(partition));
    }

    /** The end of the newest segment that was copied, even if it is deleted by now; 0 if none is known. */
    public long everCopiedEndOffset(TopicIdPartition partition) {
        ReplicaTier tier = rounds.tiers().get(partition);
        return tier == null ? 0 : tier.everCopiedEndOffset();
    }

    /** What fails at the moment, also for a replica without a {@link #status}; null if nothing does. */
    public @Nullable String problem(TopicIdPartition partition) {
        return problems.of(partition);
    }

    /** The number of partitions for which that fails at the moment, deleted ones too. */
    public long failing(Activity activity) {
        return problems.count(activity);
    }

    /** The calls to the store for all topics. */
    public Counters total() {
        return store.total();
    }

    /** The calls to the store for each topic with a replica here. */
    public Map<String, Counters> byTopic() {
        return store.byTopic();
    }

    /** Reads that wait for a thread. */
    public int waitingReads() {
        return readers.getQueue().size();
    }

    /** The share of the reader threads that has nothing to do, from 0 to 1. */
    public double idleReaders() {
        return Math.max(0, 1 - (double) readers.getActiveCount() / readers.getMaximumPoolSize());
    }

    /** Bytes in the cache of reads. */
    public long cachedBytes() {
        return reader.cachedBytes();
    }

    /** Ends the calls to the store, and begins nothing new. The broker ends its own calls before {@link #close}. */
    public void stop() {
        problems.close();
        pools().forEach(ThreadPoolExecutor::shutdown);
        store.endCalls();
    }

    /** Waits a few seconds for the threads, and for the store to close; what hangs is left behind. */
    @Override
    public void close() {
        close(STOP_MS);
    }

    void close(long waitMs) {
        stop();
        Stopwatch waited = new Stopwatch();
        try {
            for (ThreadPoolExecutor pool : pools()) {
                if (!pool.awaitTermination(waitMs - waited.elapsedMs(), TimeUnit.MILLISECONDS)) {
                    LOG.warn("A call to the remote store has not ended within {} ms", waitMs);
                    break;
                }
            }
            Thread closing = Threads.start("highwater-tiering-stop", this::closeStore);
            closing.join(waitMs);
            if (closing.isAlive()) {
                LOG.warn("The remote store has not closed within {} ms", waitMs);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void closeStore() {
        try {
            store.close();
        } catch (Throwable e) { // a plug-in may throw anything
            LOG.warn("Cannot close the remote store", e);
        }
    }

    private List<ThreadPoolExecutor> pools() {
        return Stream.concat(rounds.pools().stream(), Stream.of(readers, rebuilds.pool()))
                .toList();
    }

    private TieredLog tiered(TopicIdPartition partition, SharedLog log) {
        ReplicaTier tier = rounds.tiers().get(partition);
        return new TieredLog(log, tier == null ? RemoteLog.EMPTY : tier.remote());
    }

    /**
     * Notes the outcome of a read. The result is empty if it is worth asking again.
     *
     * @param place the offset or time that is asked for; reads of others do not show that damage is gone
     * @param isDeleted whether the log start has passed the beginning of the read, so that its objects may be gone
     */
    private <T> CompletableFuture<Optional<T>> watched(
            TopicIdPartition partition, Object place, BooleanSupplier isDeleted, CompletableFuture<T> read) {
        return read.handle((result, thrown) -> {
            Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
            if (cause == null) {
                problems.onSuccess(partition, Activity.FETCH, place);
                return Optional.of(result);
            }
            if (cause instanceof NotReadyException || isDeleted.getAsBoolean()) {
                rounds.hurry(partition);
            } else if (cause instanceof RemoteDamageException) {
                store.countDamagedRead(partition.topic());
                problems.onFailure(partition, Activity.FETCH, cause, place);
                throw new CompletionException(cause);
            } else if (!(cause instanceof RejectedExecutionException)) {
                problems.onFailure(partition, Activity.FETCH, cause);
                throw new CompletionException(cause);
            }
            return Optional.empty();
        });
    }
}
