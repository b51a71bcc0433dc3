package io.highwater.coordination.txn;

import com.github.benmanes.caffeine.cache.Cache;
import io.highwater.coordination.pattern.PatternThreads;
import io.highwater.coordination.runtime.CoordinatorTime;
import io.highwater.coordination.runtime.RecordWeight;
import io.highwater.coordination.runtime.ShardContext;
import io.highwater.coordination.runtime.ShardCoordinator;
import io.highwater.coordination.runtime.ShardReads;
import io.highwater.coordination.runtime.StateRoom;
import io.highwater.coordination.runtime.StateTopic;
import io.highwater.coordination.runtime.StateTopicSettings;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.ThreadPool;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.transaction.TransactionCoordinatorRecordSerde;
import org.apache.kafka.server.common.TransactionVersion;
import org.jspecify.annotations.Nullable;

/**
 * The transactional ids whose partition of {@code __transaction_state} this broker leads, and every request about them.
 *
 * <p>All methods may be called from any thread and return at once; futures complete on the coordinator's threads and
 * never fail: a refusal is an error code inside the answer. The caller checks whether topics exist and whether the
 * client may use them and the id.
 */
public final class TransactionCoordination extends ShardCoordinator<TransactionShard> {
    private static final int THREADS = 4;
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(30);
    private static final int MARKER_RETRY_MS = 100;
    private static final int MAX_WAIT_FOR_END_MS = 50;
    private static final int MAX_WAITING_SEARCHES = 100;

    /** More than one, because a marker for this broker is appended at once, and its disk can hang. */
    private static final int MARKER_THREADS = 4;

    /** Older requests know no PRODUCER_FENCED. */
    private static final short INIT_KNOWS_FENCED = 4;

    private static final short OTHERS_KNOW_FENCED = 2;

    private static final short ADD_BUMPS_EPOCH = 4;
    private static final short END_BUMPS_EPOCH = 5;

    /** The estimate of an id includes a key and a value of so many bytes each. */
    private static final int USUAL_BYTES = 128;

    /** For two copies of an id, with two bytes for each character. */
    private static final long BYTES_PER_ID_BYTE = 4;

    /** Of a partition in an open transaction, which has four bytes in the record. */
    private static final long PARTITION_BYTES = 64;

    /** Stands for a commit that waits for a {@link CommitHold}. No shard gives it, and no client gets it. */
    private static final ProducerAnswer HELD = ProducerAnswer.of(Errors.OPERATION_NOT_ATTEMPTED);

    private final TransactionSettings settings;
    private final StateTopic log;
    private final TransactionMarkers markers;
    private final LongSupplier producerIds;
    private final DoubtedLogs inDoubt;
    private final Cache<String, List<TopicPartition>> lastPartitions = ExpectedPartitions.newMemory();

    /** A search may be slow, and must delay neither an event loop nor a transaction. Any client may send a pattern. */
    private final ThreadPool patterns =
            new ThreadPool("transaction-coordinator-patterns", 1, MAX_WAITING_SEARCHES, PatternThreads.STACK_BYTES);

    private final ThreadPool searches = ThreadPool.single("transaction-coordinator-outcomes", MAX_WAITING_SEARCHES);

    /** At most one task waits for each decided transaction. After the close, the next leader sends the markers. */
    private final ThreadPool markerRetries = new ThreadPool(
                    "transaction-coordinator-markers", MARKER_THREADS, ThreadPool.LIMITED_BY_CALLER)
            .droppingLateTasks();

    private final Supplier<TransactionVersion> clusterVersion;

    /** The latest one of each partition; empty if another broker leads it now. */
    private final Map<Integer, MarkerSender> senders = new ConcurrentHashMap<>();

    /** The latest one, which may have ended. */
    private volatile @Nullable CommitHold hold;

    private volatile FencingListener fencing = FencingListener.NONE;

    /**
     * Starts nothing yet.
     *
     * @param settings broker settings by Kafka's names, as text; names of others are ignored, missing ones have Kafka's
     *     default
     * @param producerIds gives a new producer id; throws
     *     {@link org.apache.kafka.common.errors.CoordinatorLoadInProgressException} while it has none
     * @param transactionVersion the cluster's level of the feature {@code transaction.version}
     * @throws org.apache.kafka.common.config.ConfigException if a setting is wrong
     */
    public TransactionCoordination(
            Map<String, String> settings,
            StateTopic log,
            TransactionMarkers markers,
            LongSupplier producerIds,
            Supplier<Short> transactionVersion) {
        this(TransactionSettings.of(settings), log, markers, producerIds, transactionVersion);
    }

    private TransactionCoordination(
            TransactionSettings settings,
            StateTopic log,
            TransactionMarkers markers,
            LongSupplier producerIds,
            Supplier<Short> transactionVersion) {
        super(
                "transaction-coordinator",
                log,
                new TransactionCoordinatorRecordSerde(),
                new Settings(THREADS, WRITE_TIMEOUT, settings.loadBytes()));
        this.settings = settings;
        this.markers = markers;
        this.producerIds = producerIds;
        this.inDoubt = new DoubtedLogs(ConcurrentHashMap.newKeySet(), log::takesWrites);
        this.log = log;
        this.clusterVersion = () -> TransactionVersion.fromFeatureLevel(transactionVersion.get());
    }

    @Override
    public StateTopicSettings stateTopic() {
        return settings.topic();
    }

    @Override
    protected TransactionShard newShard(ShardContext context) {
        int partition = context.partition().partition();
        MarkerSender sender = new MarkerSender(
                markers,
                () -> leaderEpoch(partition),
                this::complete,
                retry -> Clock.SYSTEM.after(MARKER_RETRY_MS, () -> markerRetries.execute(retry)));
        senders.put(partition, sender);
        return new TransactionShard(
                context,
                settings,
                clusterVersion,
                producerIds,
                sender,
                inDoubt,
                fencing,
                new ExpectedPartitions(lastPartitions));
    }

    /** To be called before the first election. */
    public void reportFencingTo(FencingListener listener) {
        fencing = listener;
    }

    /** The log of a partition may have lost committed records; see {@link DoubtedIds}. Called before its election. */
    public void onStateInDoubt(int partition) {
        inDoubt.partitions().add(partition);
    }

    /** The first requests of the next transaction are queued at once, so that their records share a sync with this. */
    private CompletableFuture<Void> complete(String id, TransactionState decided) {
        return write("CompleteTransaction", id, shard -> {
            shard.markers().completing(id).complete(null);
            return shard.complete(id, decided);
        });
    }

    /** Only what long ids and large transactions need beyond the usual. The caller estimates that by {@link #count}. */
    @Override
    protected RecordWeight weigh(ByteBuffer key, ByteBuffer value) {
        return RecordWeight.of(BYTES_PER_ID_BYTE * Math.max(0, key.remaining() - USUAL_BYTES)
                + PARTITION_BYTES / Integer.BYTES * Math.max(0, value.remaining() - USUAL_BYTES));
    }

    @Override
    protected void forgetExpired(CoordinatorRuntime<TransactionShard, CoordinatorRecord> running) {
        running.scheduleWriteAllOperation("ForgetExpired", TransactionShard::forgetExpired);
    }

    @Override
    public void close() {
        patterns.shutdown();
        searches.shutdown();
        markerRetries.shutdown();
        super.close();
    }

    // -- requests

    /** Gives a producer the transactional id of the request, which must have one. */
    public CompletableFuture<InitProducerIdResponseData> initProducerId(
            InitProducerIdRequestData request, short version) {
        String id = request.transactionalId();
        Errors refusal = check(request);
        if (refusal != Errors.NONE) {
            return CompletableFuture.completedFuture(initialized(ProducerAnswer.of(refusal), version));
        }
        Producer caller = request.producerId() < 0 ? null : new Producer(request.producerId(), request.producerEpoch());
        int timeoutMs = request.enable2Pc() ? Integer.MAX_VALUE : request.transactionTimeoutMs();
        return this.<ProducerAnswer>write("InitProducerId", id, shard -> shard.initProducer(id, timeoutMs, caller))
                .exceptionally(failure -> ProducerAnswer.of(errorOf(failure)))
                .thenApply(answer -> initialized(answer, version));
    }

    private Errors check(InitProducerIdRequestData request) {
        boolean halfProducer = request.producerId() < 0 != request.producerEpoch() < 0;
        if (request.transactionalId().isEmpty() || halfProducer) {
            return Errors.INVALID_REQUEST;
        }
        if (request.enable2Pc() && !settings.twoPhaseCommit()) {
            return Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
        }
        if (request.keepPreparedTxn()) {
            return Errors.UNSUPPORTED_VERSION;
        }
        int timeoutMs = request.transactionTimeoutMs();
        boolean inRange = timeoutMs > 0 && timeoutMs <= settings.maxTimeoutMs();
        return inRange || request.enable2Pc() ? Errors.NONE : Errors.INVALID_TRANSACTION_TIMEOUT;
    }

    private static InitProducerIdResponseData initialized(ProducerAnswer answer, short version) {
        return new InitProducerIdResponseData()
                .setErrorCode(known(answer.error(), version >= INIT_KNOWS_FENCED))
                .setProducerId(answer.producer().id())
                .setProducerEpoch(answer.producer().epoch());
    }

    /**
     * Adds partitions to a transaction, or only says whether it has them; the error of each. From version 4 on, brokers
     * ask for their clients.
     *
     * @param version of the request
     */
    public CompletableFuture<Map<TopicPartition, Errors>> addPartitions(
            AddPartitionsToTxnTransaction request, short version) {
        String id = request.transactionalId();
        Producer producer = new Producer(request.producerId(), request.producerEpoch());
        List<TopicPartition> partitions = AddPartitionsToTxnRequest.getPartitions(request.topics());
        if (id.isEmpty()) {
            return CompletableFuture.completedFuture(all(partitions, Errors.INVALID_REQUEST));
        }
        if (request.verifyOnly()) {
            return this.<Map<TopicPartition, Errors>>read(
                            "VerifyPartitions", id, shard -> shard.verify(id, producer, partitions))
                    .exceptionally(failure -> all(partitions, errorOf(failure)));
        }
        return add(id, producer, partitions, version >= ADD_BUMPS_EPOCH ? TransactionState.BUMPS_EPOCH : 0)
                .thenApply(error -> all(partitions, fenced(error, version >= OTHERS_KNOW_FENCED)));
    }

    /**
     * Adds the partition in which a group keeps its offsets: AddOffsetsToTxn.
     *
     * @param version of the request
     */
    public CompletableFuture<Errors> addOffsets(
            String id, long producerId, short producerEpoch, TopicPartition offsets, short version) {
        return add(id, new Producer(producerId, producerEpoch), List.of(offsets), (short) 0)
                .thenApply(error -> fenced(error, version >= OTHERS_KNOW_FENCED));
    }

    private CompletableFuture<Errors> add(
            String id, Producer producer, List<TopicPartition> partitions, short clientVersion) {
        if (!canKeep(clientVersion)) {
            return CompletableFuture.completedFuture(Errors.UNSUPPORTED_VERSION);
        }
        return addOnce(id, producer, partitions, clientVersion)
                .thenCompose(error -> error == Errors.CONCURRENT_TRANSACTIONS
                        ? whenCompleting(id).thenCompose(ended -> addOnce(id, producer, partitions, clientVersion))
                        : CompletableFuture.completedFuture(error));
    }

    private CompletableFuture<Errors> addOnce(
            String id, Producer producer, List<TopicPartition> partitions, short clientVersion) {
        StateRoom.Reservation reservation;
        try {
            reservation = reserve(PARTITION_BYTES * partitions.size(), StateRoom.Need.UPKEEP);
        } catch (PolicyViolationException noRoom) {
            return CompletableFuture.completedFuture(Errors.POLICY_VIOLATION);
        }
        return this.<Errors>write(
                        "AddPartitions", id, shard -> shard.addPartitions(id, producer, partitions, clientVersion))
                .whenComplete((error, failure) -> reservation.release())
                .exceptionally(TransactionCoordination::errorOf);
    }

    /**
     * The last transaction of an id mostly ends within some milliseconds. To wait here is shorter than to let the
     * client ask again.
     */
    private CompletableFuture<Void> whenCompleting(String id) {
        return await(id, markers -> markers.completing(id), MAX_WAIT_FOR_END_MS);
    }

    /** Completes when the decided transaction of an id has ended, at the latest after {@code maxMs}. Never fails. */
    public CompletableFuture<Void> whenEnded(String id, long maxMs) {
        return await(id, markers -> markers.ended(id), maxMs);
    }

    private CompletableFuture<Void> await(
            String id, Function<MarkerSender, CompletableFuture<Void>> event, long maxMs) {
        return this.<MarkerSender>read("AwaitEnd", id, TransactionShard::markers)
                .thenCompose(markers ->
                        Clock.SYSTEM.completeOnTimeout(event.apply(markers).copy(), null, maxMs))
                .exceptionally(failure -> null);
    }

    /** Commits or aborts. Answers when the decision is committed; the markers reach the partitions a little later. */
    public CompletableFuture<EndTxnResponseData> endTransaction(EndTxnRequestData request, short version) {
        String id = request.transactionalId();
        Producer producer = new Producer(request.producerId(), request.producerEpoch());
        TransactionResult result = TransactionResult.forId(request.committed());
        short clientVersion = version >= END_BUMPS_EPOCH ? TransactionState.BUMPS_EPOCH : 0;
        CompletableFuture<ProducerAnswer> answer;
        if (id.isEmpty()) {
            answer = CompletableFuture.completedFuture(ProducerAnswer.of(Errors.INVALID_REQUEST));
        } else if (!canKeep(clientVersion)) {
            answer = CompletableFuture.completedFuture(ProducerAnswer.of(Errors.UNSUPPORTED_VERSION));
        } else {
            answer = end(id, producer, result, clientVersion)
                    .exceptionally(failure -> ProducerAnswer.of(errorOf(failure)));
        }
        return answer.thenApply(ended -> new EndTxnResponseData()
                .setErrorCode(known(ended.error(), version >= OTHERS_KNOW_FENCED))
                .setProducerId(ended.producer().id())
                .setProducerEpoch(ended.producer().epoch()));
    }

    /** The shard's thread asks the hold, so that no commit comes between its beginning and {@link #finishCommits}. */
    private CompletableFuture<ProducerAnswer> end(
            String id, Producer producer, TransactionResult result, short clientVersion) {
        return this.<ProducerAnswer>write("EndTransaction", id, shard -> {
                    CommitHold present = hold;
                    return present == null || result == TransactionResult.ABORT || present.admitCommit()
                            ? shard.end(id, producer, result, clientVersion)
                            : new CoordinatorResult<>(List.of(), HELD);
                })
                .thenCompose(answer -> answer.equals(HELD)
                        ? Objects.requireNonNull(hold)
                                .ended()
                                .thenCompose(ended -> end(id, producer, result, clientVersion))
                        : CompletableFuture.completedFuture(answer));
    }

    /** From now on, decisions to commit wait until the hold is released, at most for {@code maxMs}. */
    public CommitHold holdCommits(long maxMs) {
        CommitHold next = new CommitHold(maxMs);
        hold = next;
        return next;
    }

    /**
     * Completes when all commits that a partition of the state topic has decided have their markers. Fails unless it is
     * loaded here in that leader epoch, or if they are not finished by the end of the hold.
     */
    public CompletableFuture<Void> finishCommits(CommitHold during, int partition, int leaderEpoch) {
        return finishCommits(during, partition, leaderEpoch, null);
    }

    private CompletableFuture<Void> finishCommits(
            CommitHold during, int partition, int leaderEpoch, @Nullable List<String> among) {
        return this.<List<String>>write("FinishCommits", partition, shard -> {
                    if (leaderEpoch(partition) != leaderEpoch) {
                        throw Errors.NOT_COORDINATOR.exception();
                    }
                    return new CoordinatorResult<>(List.of(), shard.committing(among));
                })
                .thenCompose(ids -> {
                    if (ids.isEmpty()) {
                        return CompletableFuture.completedFuture(null);
                    }
                    if (during.ended().isDone()) {
                        throw Errors.CONCURRENT_TRANSACTIONS.exception(
                                "the commit of " + ids.get(0) + " has not reached all its partitions");
                    }
                    return whenEnded(ids.get(0), MAX_WAIT_FOR_END_MS)
                            .thenCompose(ended -> finishCommits(during, partition, leaderEpoch, ids));
                });
    }

    /**
     * The log of a cluster at level 0 has no room for what the newer rules need; no client of such a cluster follows
     * them.
     */
    private boolean canKeep(short clientVersion) {
        return clientVersion == 0 || clusterVersion.get().transactionLogValueVersion() > 0;
    }

    // -- questions

    /** The number of transactional ids here. Fails while some are being loaded. */
    public CompletableFuture<Long> count() {
        if (!isInUse()) {
            return CompletableFuture.completedFuture(0L);
        }
        return readAll("CountTransactions", (shard, committedOffset) -> shard.count())
                .thenApply(shards -> shards.stream().mapToLong(count -> count).sum());
    }

    /** One transactional id; while its transaction ends, with the partitions that have no marker yet. */
    public CompletableFuture<DescribeTransactionsResponseData.TransactionState> describe(String id) {
        return read("DescribeTransaction", id, shard -> described(shard, id))
                .exceptionally(failure -> undescribed(id, errorOf(failure)));
    }

    /** The same for many ids, in their order. */
    public CompletableFuture<List<DescribeTransactionsResponseData.TransactionState>> describe(List<String> ids) {
        return readEach(
                new ShardReads<>(
                        "DescribeTransactions",
                        id -> id,
                        TransactionCoordination::described,
                        (id, failure) -> undescribed(id, errorOf(failure))),
                ids);
    }

    private static DescribeTransactionsResponseData.TransactionState described(TransactionShard shard, String id) {
        TransactionState state = shard.find(id);
        return state == null
                ? undescribed(id, Errors.TRANSACTIONAL_ID_NOT_FOUND)
                : TransactionListing.describe(id, state, shard.markers().waiting(id));
    }

    /** An empty id is invalid, wherever its partition is. */
    private static DescribeTransactionsResponseData.TransactionState undescribed(String id, Errors error) {
        return new DescribeTransactionsResponseData.TransactionState()
                .setTransactionalId(id)
                .setErrorCode((id.isEmpty() ? Errors.INVALID_REQUEST : error).code());
    }

    /** The transactional ids coordinated here that pass the filters of the request. */
    public CompletableFuture<ListTransactionsResponseData> list(ListTransactionsRequestData request) {
        long nowMs = CoordinatorTime.INSTANCE.milliseconds();
        CompletableFuture<ListTransactionsResponseData> listed = TransactionListing.hasPattern(request)
                ? search(patterns, () -> new TransactionListing(request, nowMs).answer(allIds().join()))
                : allIds().thenApply(new TransactionListing(request, nowMs)::answer);
        return listed.exceptionally(failure ->
                new ListTransactionsResponseData().setErrorCode(errorOf(failure).code()));
    }

    private CompletableFuture<List<Map<String, TransactionState>>> allIds() {
        return isInUse()
                ? readAll("ListTransactions", (shard, committedOffset) -> shard.all(committedOffset))
                : CompletableFuture.completedFuture(List.of());
    }

    /**
     * The transactions coordinated here that are open, those that still end included; the oldest {@code most}. Fails if a
     * partition is still being loaded.
     */
    public CompletableFuture<List<DescribeTransactionsResponseData.TransactionState>> open(int most) {
        if (!isInUse()) {
            return CompletableFuture.completedFuture(List.of());
        }
        return readAll(
                        "OpenTransactions",
                        (shard, committedOffset) -> shard.all(committedOffset).entrySet().stream()
                                .filter(each -> each.getValue().status().isOpen())
                                .sorted(Comparator.comparingLong(
                                        each -> each.getValue().startedAtMs()))
                                .limit(most)
                                .map(each -> TransactionListing.describe(
                                        each.getKey(),
                                        each.getValue(),
                                        shard.markers().waiting(each.getKey())))
                                .toList())
                .thenApply(shards -> shards.stream()
                        .flatMap(List::stream)
                        .sorted(Comparator.comparingLong(
                                DescribeTransactionsResponseData.TransactionState::transactionStartTimeMs))
                        .limit(most)
                        .toList());
    }

    /**
     * The open transactions of some producer ids, each with all its partitions. Fails unless all these partitions of the
     * state topic are loaded here.
     *
     * @param confirms whether to commit a record in each: a broker does not know at once that it has been replaced
     */
    public CompletableFuture<List<DescribeTransactionsResponseData.TransactionState>> openOf(
            Set<Integer> partitions, Set<Long> ofProducers, boolean confirms) {
        List<CompletableFuture<List<DescribeTransactionsResponseData.TransactionState>>> shards = partitions.stream()
                .map(partition -> this.<List<DescribeTransactionsResponseData.TransactionState>>write(
                        "OpenTransactionsOf", partition, shard -> shard.openOf(ofProducers, confirms)))
                .toList();
        return CompletableFuture.allOf(shards.toArray(new CompletableFuture<?>[0]))
                .thenApply(all ->
                        shards.stream().flatMap(shard -> shard.join().stream()).toList());
    }

    /**
     * The outcomes that a partition of the state topic has recorded for orphans. The producers of the others can no
     * longer commit afterwards. Fails unless the partition is loaded here.
     */
    public CompletableFuture<Map<Orphan, TransactionResult>> outcomesOf(int partition, List<Orphan> orphans) {
        Set<Long> ofProducers = orphans.stream().map(Orphan::producerId).collect(Collectors.toSet());
        return this.<Map<Long, String>>write(
                        "FindOrphans", partition, shard -> new CoordinatorResult<>(List.of(), shard.idsOf(ofProducers)))
                .thenCompose(ids -> {
                    if (ids.isEmpty()) {
                        return CompletableFuture.completedFuture(Map.of());
                    }
                    OutcomeSearch search = new OutcomeSearch(orphans);
                    Supplier<Map<Orphan, TransactionResult>> read =
                            () -> search.readOn(log, partition, leaderEpoch(partition));
                    return search(searches, read)
                            .thenCompose(done ->
                                    write("FenceOrphans", partition, shard -> shard.fence(search.unknown(), ids)))
                            .thenCompose(done -> search(searches, read)); // a commit may have come before the fence
                });
    }

    /** If too many wait, it fails with an error after which clients ask again. */
    private static <T> CompletableFuture<T> search(Executor thread, Supplier<T> search) {
        try {
            return CompletableFuture.supplyAsync(search, thread);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(Errors.COORDINATOR_LOAD_IN_PROGRESS.exception());
        }
    }

    /** The transactions of this broker that have ended and could not be completed yet. */
    public RetriedTransactions retried() {
        return senders.values().stream()
                .map(MarkerSender::retried)
                .reduce(RetriedTransactions.NONE, RetriedTransactions::plus);
    }

    // -- errors

    private static Map<TopicPartition, Errors> all(List<TopicPartition> partitions, Errors error) {
        Map<TopicPartition, Errors> errors = new HashMap<>();
        partitions.forEach(partition -> errors.put(partition, error));
        return errors;
    }

    private static short known(Errors error, boolean knowsFenced) {
        return fenced(error, knowsFenced).code();
    }

    private static Errors fenced(Errors error, boolean knowsFenced) {
        return error == Errors.PRODUCER_FENCED && !knowsFenced ? Errors.INVALID_PRODUCER_EPOCH : error;
    }

    /** What a client sees of a write that the log did not take. */
    private static Errors errorOf(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        Errors error = Errors.forException(cause);
        return switch (error) {
            case UNKNOWN_TOPIC_OR_PARTITION, NOT_ENOUGH_REPLICAS, NOT_ENOUGH_REPLICAS_AFTER_APPEND, REQUEST_TIMED_OUT ->
                Errors.COORDINATOR_NOT_AVAILABLE;
            case NOT_LEADER_OR_FOLLOWER, KAFKA_STORAGE_ERROR -> Errors.NOT_COORDINATOR;
            case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE -> Errors.UNKNOWN_SERVER_ERROR;
            default -> error;
        };
    }
}
