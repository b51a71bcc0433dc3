package io.highwater.coordination.txn;

import io.highwater.coordination.runtime.ShardContext;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetadataImage;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorShard;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogKey;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.TransactionVersion;
import org.apache.kafka.timeline.TimelineHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The transactional ids of one partition of {@code __transaction_state}, and what each request makes of them. A request
 * gives records; their replay alone changes the state of an id, and it is also how a newly elected broker rebuilds it.
 *
 * <p>A request sees the decisions of those before it, committed or not. Its answer, and the markers of a transaction
 * that it ends, wait until its records are committed. One thread at a time.
 *
 * <p>Unlike in Kafka, a second request for an id is decided after a waiting one, instead of failing. Markers are sent
 * only after their outcome is committed, also by a new leader. Repeated requests of old clients write their record
 * again: their transactions share one epoch, and without the record, a broker that leads no more and does not know it
 * could confirm a transaction that never ended.
 */
final class TransactionShard implements CoordinatorShard<CoordinatorRecord> {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionShard.class);
    private static final long DOUBT_RETRY_MS = 500;

    private final ShardContext context;
    private final TransactionSettings settings;
    private final Supplier<TransactionVersion> clusterVersion;
    private final LongSupplier producerIds;
    private final MarkerSender markers;
    private final TimelineHashMap<String, TransactionState> transactions;
    private final Renewals renewals;
    private final DoubtedIds doubted = new DoubtedIds();
    private final DoubtedLogs logsInDoubt;
    private final FencingListener fencing;
    private final ExpectedPartitions expected;

    /**
     * No ids yet.
     *
     * @param clusterVersion the cluster's level of the feature {@code transaction.version}
     * @param producerIds gives a new one; throws {@link CoordinatorLoadInProgressException} while it has none
     */
    TransactionShard(
            ShardContext context,
            TransactionSettings settings,
            Supplier<TransactionVersion> clusterVersion,
            LongSupplier producerIds,
            MarkerSender markers,
            DoubtedLogs logsInDoubt,
            FencingListener fencing,
            ExpectedPartitions expected) {
        this.expected = expected;
        this.fencing = fencing;
        this.context = context;
        this.settings = settings;
        this.clusterVersion = clusterVersion;
        this.producerIds = producerIds;
        this.markers = markers;
        this.logsInDoubt = logsInDoubt;
        this.transactions = new TimelineHashMap<>(context.snapshots(), 0);
        this.renewals = new Renewals(context.snapshots());
    }

    int count() {
        return transactions.size();
    }

    // -- InitProducerId

    /**
     * Gives a producer the id. The one that had it is fenced, and its open transaction is aborted; the caller asks
     * again until that is done.
     *
     * @param caller what the caller believes to be, if it had the id before; an older producer is refused
     */
    CoordinatorResult<ProducerAnswer, CoordinatorRecord> initProducer(
            String id, int timeoutMs, @Nullable Producer caller) {
        TransactionState state = find(id);
        if (state == null) {
            Producer first = new Producer(producerIds.getAsLong(), (short) 0);
            return append(id, TransactionState.created(first, timeoutMs, now()), ProducerAnswer.of(first));
        }
        boolean again = caller != null && caller.equals(renewals.former(id, state));
        if (caller != null && !again && !hasHad(state, caller)) {
            return answer(ProducerAnswer.of(Errors.PRODUCER_FENCED));
        }
        if (state.status().isPrepared()) {
            return answer(ProducerAnswer.of(Errors.CONCURRENT_TRANSACTIONS));
        }
        Producer present = state.producer();
        if (caller == null) {
            fencing.onReplaced().accept(id);
        }
        boolean current = caller == null || caller.equals(present);
        if (state.status() == TransactionStatus.ONGOING) {
            return current
                    ? decide(Map.of(id, aborted(state)), ProducerAnswer.of(Errors.CONCURRENT_TRANSACTIONS))
                    : answer(ProducerAnswer.of(Errors.PRODUCER_FENCED));
        }
        if (!current && !again) {
            return answer(ProducerAnswer.of(Errors.PRODUCER_FENCED));
        }
        Producer next = current ? successor(id, present) : present;
        TransactionLogValue initialized = state.initialized(next, timeoutMs, now());
        if (caller != null) {
            renewals.add(id, caller, initialized);
        }
        return append(id, initialized, ProducerAnswer.of(next));
    }

    private static boolean hasHad(TransactionState state, Producer caller) {
        return caller.id() == state.producer().id()
                || state.isNext(caller)
                || (caller.id() == state.previousProducerId() && caller.isExhausted());
    }

    /** The epochs go on under a new producer id, since some clients take epoch 0 for an id that was never used. */
    private Producer successor(String id, Producer present) {
        if (present.isExhausted()) {
            return new Producer(producerIds.getAsLong(), (short) 0);
        }
        return doubted.isInDoubt(id, present.id())
                ? new Producer(producerIds.getAsLong(), present.next().epoch())
                : present.next();
    }

    /** Whether this may be a producer id that the id had before a crash. */
    private boolean isReplaced(String id, @Nullable TransactionState state, Producer producer) {
        return state != null && !hasHad(state, producer) && doubted.mayHaveHad(id, producer.id());
    }

    // -- AddPartitionsToTxn, AddOffsetsToTxn

    /** The transaction writes to these partitions; it begins with the first. */
    CoordinatorResult<Errors, CoordinatorRecord> addPartitions(
            String id, Producer producer, Collection<TopicPartition> partitions, short clientVersion) {
        TransactionState state = transactions.get(id);
        Errors error = mayWrite(id, state, producer);
        if (error == Errors.INVALID_PRODUCER_ID_MAPPING
                && clientVersion >= TransactionState.BUMPS_EPOCH
                && state != null
                && hasHad(state, producer)) {
            // Aborted in its last epoch. A new client can recover from this error, but not from a wrong id.
            return answer(Errors.PRODUCER_FENCED);
        }
        if (state == null || error != Errors.NONE) {
            return answer(error);
        }
        boolean hasOwnEpoch = clientVersion >= TransactionState.BUMPS_EPOCH;
        Collection<TopicPartition> logged = expected.add(id, state, partitions, hasOwnEpoch);
        // Each transaction of a new client has an epoch of its own. An old client may mean its next one, and ask a
        // broker that leads no more and does not know it: the log has to say whether this transaction is the present
        // one.
        if (hasOwnEpoch && expected.hasBegun(id, state) && state.partitions().containsAll(partitions)) {
            return answer(Errors.NONE);
        }
        return append(id, state.with(logged, clientVersion, now()), Errors.NONE);
    }

    /** Whether the transaction has these partitions: a partition asks before it takes the first record. */
    Map<TopicPartition, Errors> verify(String id, Producer producer, Collection<TopicPartition> partitions) {
        TransactionState state = find(id);
        Errors error = mayWrite(id, state, producer);
        Map<TopicPartition, Errors> errors = new HashMap<>();
        for (TopicPartition partition : partitions) {
            boolean unknown =
                    error == Errors.NONE && state != null && !state.partitions().contains(partition);
            errors.put(partition, unknown ? Errors.TRANSACTION_ABORTABLE : error);
        }
        return errors;
    }

    private Errors mayWrite(String id, @Nullable TransactionState state, Producer producer) {
        if (isReplaced(id, state, producer)) {
            return Errors.PRODUCER_FENCED;
        }
        return state == null ? Errors.INVALID_PRODUCER_ID_MAPPING : state.mayWrite(producer);
    }

    // -- EndTxn

    /**
     * Decides the outcome. The answer comes when the decision is committed; the markers follow.
     *
     * @param clientVersion from {@link TransactionState#BUMPS_EPOCH} on, the producer goes on with a new epoch, and an
     *     abort needs no transaction
     */
    CoordinatorResult<ProducerAnswer, CoordinatorRecord> end(
            String id, Producer producer, TransactionResult result, short clientVersion) {
        TransactionState state = find(id);
        if (state == null) {
            return answer(ProducerAnswer.of(Errors.INVALID_PRODUCER_ID_MAPPING));
        }
        if (state.isNext(producer)) {
            return answer(ProducerAnswer.of(Errors.CONCURRENT_TRANSACTIONS));
        }
        if (isReplaced(id, state, producer)) {
            return answer(ProducerAnswer.of(Errors.PRODUCER_FENCED));
        }
        return clientVersion >= TransactionState.BUMPS_EPOCH
                ? endAndBump(id, state, producer, result, clientVersion)
                : endInEpoch(id, state, producer, result);
    }

    private CoordinatorResult<ProducerAnswer, CoordinatorRecord> endInEpoch(
            String id, TransactionState state, Producer producer, TransactionResult result) {
        Producer present = state.producer();
        if (producer.id() != present.id()) {
            return answer(ProducerAnswer.of(Errors.INVALID_PRODUCER_ID_MAPPING));
        }
        if (producer.epoch() != present.epoch()) {
            if (producer.next().equals(present)
                    && state.clientVersion() >= TransactionState.BUMPS_EPOCH
                    && state.status().outcome() == TransactionResult.COMMIT) {
                fencing.onCommittedAgain().accept(id);
            }
            return answer(ProducerAnswer.of(Errors.PRODUCER_FENCED));
        }
        if (state.status() == TransactionStatus.ONGOING) {
            return decide(
                    Map.of(id, state.prepared(result, present, null, (short) 0, now())),
                    ProducerAnswer.of(Errors.NONE));
        }
        Errors error = state.status().answerTo(result);
        if (error != Errors.NONE) {
            return answer(ProducerAnswer.of(error));
        }
        // Written again, since the next transaction has the same epoch: a broker that leads no more, and does not know
        // it, would take its end for that of the last one.
        return append(id, state.confirmed(now()), ProducerAnswer.of(Errors.NONE));
    }

    private CoordinatorResult<ProducerAnswer, CoordinatorRecord> endAndBump(
            String id, TransactionState state, Producer producer, TransactionResult result, short clientVersion) {
        Producer present = state.producer();
        boolean again = producer.next().equals(present)
                || (present.epoch() == 0
                        && producer.epoch() == Producer.LAST_EPOCH
                        && producer.id() == state.previousProducerId());
        if (producer.id() != present.id() && !again) {
            return answer(ProducerAnswer.of(Errors.INVALID_PRODUCER_ID_MAPPING));
        }
        if (again && (state.status().isPrepared() || state.status().isComplete())) {
            Errors error = state.status().answerTo(result);
            if (error == Errors.INVALID_TXN_STATE && result == TransactionResult.COMMIT) {
                return answer(ProducerAnswer.of(Errors.PRODUCER_FENCED)); // it was aborted without its producer
            }
            return answer(error == Errors.NONE ? ProducerAnswer.of(present) : ProducerAnswer.of(error));
        }
        if (!producer.equals(present)) {
            return answer(ProducerAnswer.of(Errors.PRODUCER_FENCED));
        }
        if (state.status().isPrepared()) { // the end of the next transaction, while the last one still ends
            return answer(ProducerAnswer.of(Errors.CONCURRENT_TRANSACTIONS));
        }
        boolean open = state.status() == TransactionStatus.ONGOING;
        if (!open && result == TransactionResult.COMMIT) {
            // Kafka Streams recovers from being fenced, but not from an invalid state.
            boolean mayBeLost = doubted.isInDoubt(id, present.id());
            return answer(ProducerAnswer.of(mayBeLost ? Errors.PRODUCER_FENCED : Errors.INVALID_TXN_STATE));
        }
        TransactionLogValue prepared = state.prepared(result, present.next(), idAfter(present), clientVersion, now());
        TransactionState decided = new TransactionState(prepared);
        ProducerAnswer answer = ProducerAnswer.of(decided.afterCompletion());
        if (open) {
            return decide(Map.of(id, prepared), answer);
        }
        return new CoordinatorResult<>(List.of(record(id, prepared), record(id, decided.completed(now()))), answer);
    }

    /** The producer id with which a client goes on that has used all epochs of its own; else null. */
    private @Nullable Long idAfter(Producer producer) {
        return producer.isExhausted() ? producerIds.getAsLong() : null;
    }

    /** All markers of that decision are written. */
    CoordinatorResult<Void, CoordinatorRecord> complete(String id, TransactionState decided) {
        TransactionState state = transactions.get(id);
        if (state == null || !state.isSameRecordAs(decided)) {
            return new CoordinatorResult<>(List.of());
        }
        expected.onCompleted(id, state);
        return new CoordinatorResult<>(List.of(record(id, state.completed(now()))));
    }

    // -- timers

    /** Timers are not in the log: each leader sets them anew. */
    @Override
    public void onLoaded(CoordinatorMetadataImage image) {
        boolean storesDoubts = clusterVersion.get().transactionLogValueVersion() > 0;
        if (storesDoubts
                && logsInDoubt.partitions().contains(context.partition().partition())) {
            transactions.forEach((id, state) -> doubted.add(id, state.producer().id()));
            later("store doubts", 0, this::storeDoubts);
        }
        later("end transactions", 0, this::endOverdue);
        later("forget ids", settings.forgetEveryMs(), this::forgetExpired);
    }

    /** A prepared transaction keeps its record, which its markers refer to. Its completion stores the doubt. */
    private CoordinatorResult<Void, CoordinatorRecord> storeDoubts() {
        int partition = context.partition().partition();
        if (!logsInDoubt.takesWrites().test(partition)) {
            later("store doubts", DOUBT_RETRY_MS, this::storeDoubts);
            return new CoordinatorResult<>(List.of());
        }
        Map<String, TransactionLogValue> copies = new HashMap<>();
        transactions.forEach((id, state) -> {
            if (doubted.isInDoubt(id, state.producer().id()) && !state.status().isPrepared()) {
                copies.put(id, state.copy());
            }
        });
        CompletableFuture<Void> committed = new CompletableFuture<>();
        var unused = committed.thenRun(() -> logsInDoubt.partitions().remove(partition));
        return new CoordinatorResult<>(records(copies), null, committed, true, false);
    }

    @Override
    public void onUnloaded() {
        markers.close();
        transactions.keySet().forEach(expected::forget);
    }

    private void later(String name, long delayMs, Supplier<CoordinatorResult<Void, CoordinatorRecord>> task) {
        context.timer().schedule(name, delayMs, TimeUnit.MILLISECONDS, true, task::get);
    }

    /**
     * Aborts transactions whose time is over. Asks for the markers of all that are decided: those of a former leader
     * may not be written.
     */
    CoordinatorResult<Void, CoordinatorRecord> endOverdue() {
        later("end transactions", settings.abortEveryMs(), this::endOverdue);
        Map<String, TransactionLogValue> overdue = new HashMap<>();
        Map<String, TransactionState> decided = new HashMap<>();
        transactions.forEach((id, state) -> {
            if (state.status().isPrepared()) {
                decided.put(id, state);
            } else if (state.hasTimedOut(now())) {
                try {
                    overdue.put(id, aborted(expected.actual(id, state)));
                } catch (CoordinatorLoadInProgressException e) {
                    LOG.debug("No producer id for {}, which is aborted later", id);
                }
            }
        });
        overdue.forEach((id, aborted) -> {
            LOG.info("Aborting the transaction of {}: it took longer than its timeout", id);
            fencing.onTimedOut().accept(id, aborted.transactionTimeoutMs());
            decided.put(id, new TransactionState(aborted));
        });
        CompletableFuture<Void> committed = new CompletableFuture<>();
        var unused = committed.thenRun(() -> decided.forEach(markers::send));
        return new CoordinatorResult<>(records(overdue), null, committed, true, false);
    }

    CoordinatorResult<Void, CoordinatorRecord> forgetExpired() {
        later("forget ids", settings.forgetEveryMs(), this::forgetExpired);
        List<CoordinatorRecord> tombstones = new ArrayList<>();
        transactions.forEach((id, state) -> {
            if (state.hasExpired(now(), settings.idExpirationMs())) {
                tombstones.add(tombstone(id));
            }
        });
        return new CoordinatorResult<>(tombstones, null, null, true, false);
    }

    /** An abort that no client has asked for: its producer is fenced. */
    private TransactionLogValue aborted(TransactionState state) {
        boolean bumps = clusterVersion.get().supportsEpochBump();
        return state.prepared(
                TransactionResult.ABORT,
                state.producer().next(),
                bumps ? idAfter(state.producer()) : null,
                bumps ? TransactionState.BUMPS_EPOCH : 0,
                now());
    }

    // -- orphans

    /** The transactional ids that have or had these producer ids. */
    Map<Long, String> idsOf(Set<Long> ofProducers) {
        Map<Long, String> ids = new HashMap<>();
        transactions.forEach((id, state) -> LongStream.concat(
                        LongStream.of(state.producer().id(), state.previousProducerId()), doubted.of(id))
                .filter(ofProducers::contains)
                .forEach(producerId -> ids.put(producerId, id)));
        return ids;
    }

    /**
     * These orphans will be aborted, so their producers must not commit the rest of their transactions.
     *
     * @param ids see {@link #idsOf}
     */
    CoordinatorResult<Errors, CoordinatorRecord> fence(Collection<Orphan> orphans, Map<Long, String> ids) {
        Map<String, TransactionLogValue> aborts = new HashMap<>();
        for (Orphan orphan : orphans) {
            String id = ids.getOrDefault(orphan.producerId(), "");
            TransactionState state = find(id);
            Producer producer = new Producer(orphan.producerId(), orphan.producerEpoch());
            if (state != null && state.mayWrite(producer) == Errors.NONE) {
                aborts.put(id, aborted(state));
            }
        }
        return decide(aborts, Errors.NONE);
    }

    // -- looking

    MarkerSender markers() {
        return markers;
    }

    /** The state of an id, or null. */
    @Nullable
    TransactionState find(String id) {
        TransactionState logged = transactions.get(id);
        return logged == null ? null : expected.actual(id, logged);
    }

    /** The ids, of these or with null of all, whose commit is decided and still lacks markers. */
    List<String> committing(@Nullable List<String> among) {
        return (among == null ? transactions.keySet() : among)
                .stream()
                        .filter(id -> {
                            TransactionState state = transactions.get(id);
                            return state != null && state.status() == TransactionStatus.PREPARE_COMMIT;
                        })
                        .toList();
    }

    /** @param confirms whether to write a record too: the tombstone of the empty id, which no client can have */
    CoordinatorResult<List<DescribeTransactionsResponseData.TransactionState>, CoordinatorRecord> openOf(
            Set<Long> ofProducers, boolean confirms) {
        List<DescribeTransactionsResponseData.TransactionState> open = new ArrayList<>();
        transactions.forEach((id, state) -> {
            if (state.status().isOpen() && ofProducers.contains(state.producer().id())) {
                open.add(TransactionListing.describe(id, expected.actual(id, state), null));
            }
        });
        return new CoordinatorResult<>(confirms ? List.of(tombstone("")) : List.of(), open);
    }

    /** The committed state of all ids. A map, because the library lists an id twice after a change of it was undone. */
    Map<String, TransactionState> all(long committedOffset) {
        Map<String, TransactionState> all = new HashMap<>();
        transactions
                .entrySet(committedOffset)
                .forEach(entry -> all.put(entry.getKey(), expected.actual(entry.getKey(), entry.getValue())));
        return all;
    }

    // -- records

    @Override
    public void replay(long offset, long producerId, short producerEpoch, CoordinatorRecord record) {
        String id = ((TransactionLogKey) record.key()).transactionalId();
        ApiMessageAndVersion value = record.value();
        if (value == null) {
            transactions.remove(id);
            renewals.remove(id);
            doubted.remove(id);
            expected.forget(id);
        } else {
            transactions.put(id, new TransactionState(doubted.replay(id, (TransactionLogValue) value.message())));
            renewals.replay(id, (TransactionLogValue) value.message());
        }
    }

    private long now() {
        return context.time().milliseconds();
    }

    private static <T> CoordinatorResult<T, CoordinatorRecord> answer(T answer) {
        return new CoordinatorResult<>(List.of(), answer);
    }

    private <T> CoordinatorResult<T, CoordinatorRecord> append(String id, TransactionLogValue value, T answer) {
        return new CoordinatorResult<>(List.of(record(id, value)), answer);
    }

    /** Outcomes, whose markers are written once they are committed. */
    private <T> CoordinatorResult<T, CoordinatorRecord> decide(Map<String, TransactionLogValue> prepared, T answer) {
        CompletableFuture<Void> committed = new CompletableFuture<>();
        var unused =
                committed.thenRun(() -> prepared.forEach((id, value) -> markers.send(id, new TransactionState(value))));
        return new CoordinatorResult<>(records(prepared), answer, committed, true);
    }

    private List<CoordinatorRecord> records(Map<String, TransactionLogValue> values) {
        return values.entrySet().stream()
                .map(entry -> record(entry.getKey(), entry.getValue()))
                .toList();
    }

    private static CoordinatorRecord tombstone(String id) {
        return CoordinatorRecord.tombstone(new TransactionLogKey().setTransactionalId(id));
    }

    private CoordinatorRecord record(String id, TransactionLogValue value) {
        doubted.store(id, value);
        short version = clusterVersion.get().transactionLogValueVersion();
        if (version == 0) {
            value.setPreviousProducerId(-1).setNextProducerId(-1).setClientTransactionVersion((short) 0);
            value.unknownTaggedFields().clear();
        }
        return CoordinatorRecord.record(
                new TransactionLogKey().setTransactionalId(id), new ApiMessageAndVersion(value, version));
    }
}
