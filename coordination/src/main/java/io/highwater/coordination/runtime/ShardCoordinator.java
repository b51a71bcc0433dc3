package io.highwater.coordination.runtime;

import io.highwater.scheduling.ThreadPool;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecordSerde;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime.CoordinatorReadOperation;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime.CoordinatorWriteOperation;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntimeMetricsImpl;
import org.apache.kafka.coordinator.common.runtime.CoordinatorShard;
import org.apache.kafka.coordinator.common.runtime.KRaftCoordinatorMetadataDelta;
import org.apache.kafka.coordinator.common.runtime.KRaftCoordinatorMetadataImage;
import org.apache.kafka.coordinator.common.runtime.MultiThreadedEventProcessor;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;

/**
 * A coordinator with its own shard for each partition, on the library's runtime. A shard is a state machine: a request
 * reads its state, and returns records and a response. The runtime replays the records into the shard and appends them
 * to the partition; the response is sent when they are committed. Only {@link CoordinatorShard#replay} changes the
 * state, so a new leader can rebuild it in the same way.
 *
 * <p>So a request sees the records of all earlier requests, committed or not. What must not happen before a record is
 * committed must wait for the future of {@link #write}.
 *
 * <p>To add a coordinator, write its shard, where each request answers with records and {@code replay} alone changes
 * state. Extend this class, and let {@code CoordinatorAssembly} build it over a {@code LocalStateTopic} and add it to
 * {@code Coordinators}. Test it as {@code KeyValueShard} is tested: a lost election, a refused write and a timer, on a
 * {@code MemoryStateTopic}.
 *
 * @param <S> the shard
 */
public abstract class ShardCoordinator<S extends CoordinatorShard<CoordinatorRecord>>
        extends Coordinator<CoordinatorRuntime<S, CoordinatorRecord>> {
    /** Each partition has a buffer of up to this size for its next batch. */
    private static final int CACHED_BUFFER_BYTES = 1 << 20;

    private final String name;
    private final CoordinatorRecordSerde serde;
    private final Settings settings;
    private final int cachedBytes;
    private volatile int partitionCount;

    /**
     * The limits of a coordinator.
     *
     * @param threads for requests; one partition is never on two of them at once
     * @param writeTimeout how long a write may wait for its commit; then its request fails with a timeout, although the
     *     record may yet be committed
     * @param loadBytes how many bytes of the state topic are read at once
     */
    public record Settings(int threads, Duration writeTimeout, int loadBytes) {}

    /** See {@link Coordinator}; {@code serde} encodes records. */
    protected ShardCoordinator(String name, StateTopic stateTopic, CoordinatorRecordSerde serde, Settings settings) {
        super(name, stateTopic);
        this.name = name;
        this.serde = serde;
        this.cachedBytes = WriteBuffers.areKept(stateTopic) ? CACHED_BUFFER_BYTES : 0;
        this.settings = settings;
    }

    /** Creates an empty shard for a partition. */
    protected abstract S newShard(ShardContext context);

    /**
     * Changes the shard that {@code id} belongs to. Completes when the records are committed; fails if they could not
     * be written.
     */
    protected final <T> CompletableFuture<T> write(
            String operation, String id, CoordinatorWriteOperation<S, T, CoordinatorRecord> change) {
        return ask(runtime -> runtime.scheduleWriteOperation(operation, owner(id), change));
    }

    /** The same for the shard of a partition. Fails unless it is loaded here. */
    protected final <T> CompletableFuture<T> write(
            String operation, int partition, CoordinatorWriteOperation<S, T, CoordinatorRecord> change) {
        return ask(runtime -> runtime.scheduleWriteOperation(operation, partition(partition), change));
    }

    /**
     * Looks at the shard that owns {@code id}. The answer comes when all that it shows is committed. A read operation
     * of the library would answer at once from what is known to be committed, and a new leader does not know at first
     * what its predecessor had committed.
     */
    protected final <T> CompletableFuture<T> read(String operation, String id, Function<S, T> question) {
        return write(operation, id, shard -> new CoordinatorResult<>(List.of(), question.apply(shard)));
    }

    /** The same for many ids, with the answers in their order. */
    protected final <T> CompletableFuture<List<T>> readEach(ShardReads<S, String, T> reads, List<String> ids) {
        if (ids.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        return ask(runtime -> reads.ask(runtime, stateTopic().name(), partitionCount, ids))
                .exceptionally(failure -> reads.failed(ids, failure));
    }

    /** Reads all shards of this broker. Fails if one of them is still being loaded. */
    protected final <T> CompletableFuture<List<T>> readAll(String operation, CoordinatorReadOperation<S, T> question) {
        return ask(runtime -> {
            List<CompletableFuture<T>> answers = runtime.scheduleReadAllOperation(operation, question);
            return CompletableFuture.allOf(answers.toArray(new CompletableFuture<?>[0]))
                    .thenApply(
                            all -> answers.stream().map(CompletableFuture::join).toList());
        });
    }

    private TopicPartition owner(String id) {
        return partition(StateTopic.partitionFor(id, partitionCount));
    }

    private TopicPartition partition(int partition) {
        return new TopicPartition(stateTopic().name(), partition);
    }

    @Override
    protected CoordinatorRuntime<S, CoordinatorRecord> start(int partitions) {
        partitionCount = partitions;
        LogContext logContext = new LogContext("[" + name + "] ");
        var runtimeMetrics = new CoordinatorRuntimeMetricsImpl(registry(), name + "-metrics", false);
        return new CoordinatorRuntime.Builder<S, CoordinatorRecord>()
                .withLogPrefix(name)
                .withLogContext(logContext)
                .withEventProcessor(new MultiThreadedEventProcessor(
                        logContext,
                        name + "-event-processor-",
                        settings.threads(),
                        CoordinatorTime.INSTANCE,
                        runtimeMetrics,
                        new SleepingEvents()))
                .withTime(CoordinatorTime.INSTANCE)
                .withTimer(newTimer())
                .withPartitionWriter(newWriter())
                .withLoader(newLoader(serde, settings.loadBytes()))
                .withSerializer(serde)
                .withCoordinatorShardBuilderSupplier(() -> new ShardBuilder<>(this::newShard))
                .withWriteTimeout(settings.writeTimeout())
                .withCoordinatorRuntimeMetrics(runtimeMetrics)
                .withCoordinatorMetrics(new NoShardMetrics())
                // For background work, of which shards here have none.
                .withExecutorService(ThreadPool.single("highwater-background", ThreadPool.LIMITED_BY_CALLER))
                .withCachedBufferMaxBytesSupplier(() -> cachedBytes)
                .build();
    }

    @Override
    protected void load(CoordinatorRuntime<S, CoordinatorRecord> running, int partition, int leaderEpoch) {
        running.scheduleLoadOperation(partition(partition), leaderEpoch);
    }

    @Override
    protected void unload(CoordinatorRuntime<S, CoordinatorRecord> running, int partition, OptionalInt leaderEpoch) {
        running.scheduleUnloadOperation(partition(partition), leaderEpoch);
    }

    @Override
    protected void update(CoordinatorRuntime<S, CoordinatorRecord> running, MetadataDelta delta, MetadataImage image) {
        running.onMetadataUpdate(new KRaftCoordinatorMetadataDelta(delta), new KRaftCoordinatorMetadataImage(image));
    }

    @Override
    protected void stop(CoordinatorRuntime<S, CoordinatorRecord> running) {
        Utils.closeQuietly(running, name);
    }
}
