package io.highwater.broker.api.records;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.NotLeaderErrors;
import io.highwater.broker.api.ProducedBatch;
import io.highwater.broker.api.UnanswerableException;
import io.highwater.broker.inspection.MoveFields;
import io.highwater.broker.limits.StateLimit;
import io.highwater.broker.partition.AppendOutcome;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.PartitionLookup;
import io.highwater.broker.replicas.Partitions;
import io.highwater.broker.replicas.UnconfirmedWrites;
import io.highwater.controlplane.ClusterImage;
import io.highwater.scheduling.FatalErrors;
import io.highwater.storage.log.MoveState;
import io.highwater.storage.validation.ValidationBudget;
import io.vertx.core.Future;
import java.util.Iterator;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/**
 * Appends records, at most one batch for each partition unless they bring their offsets ({@link MoveFields}).
 *
 * <p>Answers when every partition has what {@code acks} asks: 0 is not answered at all (any error closes the
 * connection), 1 when the leader has it, -1 when all in-sync replicas have it or {@code timeoutMs} has passed. v7:
 * zstd. v8: which records are to blame. v10: where the leader is now. v13: topic ids instead of names. Hot.
 *
 * <p>A request first waits for partitions that this broker is about to lead or may have lost, see {@link AppendWait}.
 * The records of a transaction then wait until its coordinator has confirmed their partitions, see
 * {@link TransactionCheck}. If a leader changes after the append, see {@link UnconfirmedWrites}.
 *
 * <p>Records are checked on the event loop as long as that is quick. Where it is not (a small compressed batch may hold
 * gigabytes), or a log needs new files, a worker goes on with the request, batch by batch.
 * The connection hands over no other request meanwhile,
 * so that its batches keep their order.
 */
final class ProduceHandler implements ApiHandler<ProduceRequestData> {
    /** More than this of one request is not checked on an event loop: a millisecond or two. */
    static final int CHECKED_ON_LOOP_BYTES = 1 << 20;

    private static final int TOPIC_IDS_FROM = 13;
    private static final int ZSTD_FROM = 7;
    private static final String ADMIN_CLIENT_ID = "__admin_client";

    private final Partitions partitions;
    private final Supplier<ClusterImage> image;
    private final Executor workers;
    private final TransactionCheck transactions;
    private final ProducerAdmission admission;
    private final AppendWait wait;
    private final UnconfirmedWrites unconfirmed;
    private final RefusedBatches refusedBatches = new RefusedBatches();

    /**
     * Keeps only the {@link RefusedBatches} and the {@link AppendWait} between requests.
     *
     * @param image the newest: where leaders are
     * @param workers check records that take long
     */
    ProduceHandler(
            Partitions partitions,
            Supplier<ClusterImage> image,
            Executor workers,
            TransactionCheck transactions,
            ProducerAdmission admission,
            UnconfirmedWrites unconfirmed) {
        this.unconfirmed = unconfirmed;
        this.wait = new AppendWait(partitions, workers);
        this.admission = admission;
        this.transactions = transactions;
        this.partitions = partitions;
        this.image = image;
        this.workers = workers;
    }

    @Override
    public Future<@Nullable ApiMessage> handle(ApiRequest request, ProduceRequestData body) {
        Future<@Nullable ApiMessage> response = append(request, body);
        return partitions.isCutOff() ? response.compose(ProduceHandler::disconnectIfAllRefused) : response;
    }

    /** The client would ask this broker for the leaders, whose metadata are old. Without its connection, it asks another. */
    private static Future<@Nullable ApiMessage> disconnectIfAllRefused(@Nullable ApiMessage response) {
        return NotLeaderErrors.isInAllPartitions(response)
                ? Future.failedFuture(new UnanswerableException(
                        Errors.BROKER_NOT_AVAILABLE, "this broker is cut off, and others may lead these partitions"))
                : Future.succeededFuture(response);
    }

    private Future<@Nullable ApiMessage> append(ApiRequest request, ProduceRequestData body) {
        ProduceTurn turn = new ProduceTurn(request, body, image);
        Appends appends = new Appends(request, body, turn);
        Future<Void> prepared = appends.prepare();
        if (!prepared.succeeded()) {
            prepared.onSuccess(ready -> workers.execute(appends)).onFailure(turn::fail);
            return turn.answer();
        }
        ValidationBudget onLoop =
                ValidationBudget.postponedBeyond(CHECKED_ON_LOOP_BYTES).rewritingIn(appends.rewrites);
        while (appends.hasNext()) {
            if (!appends.appendNext(onLoop)) {
                return turn.answer();
            }
        }
        appends.end();
        return turn.answer();
    }

    /**
     * The batches of one request, appended one after the other; as a task, by a worker that takes turns with other
     * requests.
     */
    private final class Appends implements Runnable {
        private final ApiRequest request;
        private final ProduceRequestData body;
        private final ProduceTurn turn;
        private final ProduceAccess access;
        private final RewriteMemory rewrites;
        private final Iterator<TopicProduceData> topics;
        private @Nullable TopicProduceData topic;
        private int next;
        private boolean hasAnnounced;
        private @Nullable ValidationBudget onWorker;

        /** Set before the first append. */
        private TransactionCheck.Result checked = TransactionCheck.Result.NOTHING;

        Appends(ApiRequest request, ProduceRequestData body, ProduceTurn turn) {
            this.request = request;
            this.body = body;
            this.turn = turn;
            this.rewrites = new RewriteMemory(request);
            this.access = ProduceAccess.of(request, body, image);
            this.topics = body.topicData().iterator();
        }

        /** Completes when the first batch may be appended. */
        Future<Void> prepare() {
            Future<Void> waited = wait.of(request, body, access);
            if (!ProducedBatch.isTransactional(body)) {
                return waited;
            }
            if (waited.succeeded()) {
                return checkTransaction();
            }
            // On a worker, because the check takes the locks of partitions.
            return waited.compose(ended ->
                            Future.fromCompletionStage(CompletableFuture.supplyAsync(this::checkTransaction, workers)))
                    .compose(check -> check);
        }

        private Future<Void> checkTransaction() {
            return transactions
                    .check(request, body, access)
                    .map(result -> checked = result)
                    .mapEmpty();
        }

        boolean hasNext() {
            while (topic == null || next == topic.partitionData().size()) {
                if (!topics.hasNext()) {
                    return false;
                }
                topic = topics.next();
                next = 0;
            }
            return true;
        }

        /** False if another thread goes on with the request. */
        boolean appendNext(ValidationBudget work) {
            TopicProduceData of = Objects.requireNonNull(topic);
            PartitionProduceData partition = of.partitionData().get(next);
            Future<AppendOutcome> outcome;
            try {
                outcome = produce(this, of, partition, work);
            } catch (RuntimeException | Error e) {
                rewrites.release();
                throw e;
            }
            if (outcome.result() instanceof AppendOutcome.Postponed) {
                rewrites.whenReady(() -> workers.execute(this));
                return false;
            }
            if (outcome.result() instanceof AppendOutcome.Queued queued) {
                announceWrites();
                queued.released()
                        .andThen(released -> {
                            add(of, partition, queued.answer());
                            goOn();
                        })
                        .onFailure(turn::fail);
                return false;
            }
            add(of, partition, outcome);
            return true;
        }

        /** One partition has needed the disk, so others may too. In turn, each would wait for its own reads. */
        private void announceWrites() {
            if (hasAnnounced) {
                return;
            }
            hasAnnounced = true;
            for (TopicProduceData of : body.topicData()) {
                if (access.error(of) == Errors.NONE) {
                    of.partitionData().stream()
                            .map(data -> partitions
                                    .lookup(of.name(), of.topicId(), data.index())
                                    .partition())
                            .filter(Objects::nonNull)
                            .forEach(partition -> partition.leaderSide().expectWrite());
                }
            }
        }

        private void add(TopicProduceData of, PartitionProduceData partition, Future<AppendOutcome> outcome) {
            rewrites.release();
            if (outcome.succeeded() && outcome.result().error() != Errors.NONE) {
                refusedBatches.onRefused(of, partition, outcome.result().error(), request.arrivalNanos());
            }
            turn.add(of, partition, outcome);
            next++;
        }

        private void goOn() {
            if (hasNext()) {
                workers.execute(this);
            } else {
                end();
            }
        }

        void end() {
            rewrites.release();
            checked.end().run();
            request.doneWithRecords();
            turn.allAdded();
        }

        /**
         * Whether this broker has closed the connection, so that the client will send the rest of its records again. With
         * acks=0 it will not. A close by the client shows only after the append.
         */
        private boolean isGivenUp() {
            return body.acks() != 0 && request.client().closed().isComplete();
        }

        @Override
        public void run() {
            try {
                if (isGivenUp() || !hasNext()) {
                    end();
                    return;
                }
                if (onWorker == null) {
                    onWorker = ValidationBudget.ofRequest(request.sizeBytes()).rewritingIn(rewrites);
                }
                if (appendNext(onWorker)) {
                    goOn();
                }
            } catch (RuntimeException | Error e) {
                FatalErrors.check(e);
                turn.fail(e);
            }
        }
    }

    private Future<AppendOutcome> produce(
            Appends appends, TopicProduceData topic, PartitionProduceData data, ValidationBudget work) {
        ApiRequest request = appends.request;
        ProduceRequestData body = appends.body;
        if (request.version() >= TOPIC_IDS_FROM && ClusterImage.isByName(topic.topicId())) {
            return refused(Errors.UNKNOWN_TOPIC_ID, null);
        }
        Errors accessError = appends.access.error(topic);
        if (accessError == Errors.TOPIC_AUTHORIZATION_FAILED) {
            return refused(accessError, null);
        }
        // Also for an unknown id, whose batches come again.
        boolean isBehindRefused = refusedBatches.arrivesBehindRefused(topic, data, request.arrivalNanos());
        if (accessError != Errors.NONE) {
            return refused(accessError, null);
        }
        PartitionLookup lookup = partitions.lookup(topic.name(), topic.topicId(), data.index());
        Partition partition = lookup.partition();
        if (lookup.error() == Errors.UNKNOWN_TOPIC_ID || lookup.error() == Errors.UNKNOWN_TOPIC_OR_PARTITION) {
            return refused(lookup.error(), null);
        }
        if (!(data.records() instanceof MemoryRecords records)) {
            return refused(Errors.INVALID_RECORD, "there are no records");
        }
        if (body.acks() < -1 || body.acks() > 1) {
            return refused(Errors.INVALID_REQUIRED_ACKS, null);
        }
        if (request.version() < ZSTD_FROM && ProducedBatch.isZstd(records)) {
            return refused(Errors.UNSUPPORTED_COMPRESSION_TYPE, "zstd needs Produce v7");
        }
        if (partition == null) {
            return refused(lookup.error(), null);
        }
        if (Topic.isInternal(partition.topicPartition().topic())
                && !request.clientId().equals(ADMIN_CLIENT_ID)) {
            return refused(Errors.INVALID_TOPIC_EXCEPTION, "the topic is internal");
        }
        Errors error = appends.checked.error(partition.topicPartition(), records);
        if (error != Errors.NONE) {
            return refused(error, null);
        }
        if (isBehindRefused && !partition.producers().knows(ProducedBatch.producerId(records))) {
            // Every client retries after these errors. OUT_OF_ORDER_SEQUENCE_NUMBER can be fatal.
            return partition.role().leading()
                    ? refused(Errors.NOT_ENOUGH_REPLICAS, "an earlier batch was refused and has to be sent again first")
                    : refused(Errors.NOT_LEADER_OR_FOLLOWER, null);
        }
        String noRoom = admission.refusal(partition, records);
        if (noRoom != null) {
            return refused(StateLimit.ERROR, noRoom);
        }
        MoveState placing = MoveFields.placingOf(topic);
        if (placing != null) {
            return partition.leaderSide().place(records, placing, body.timeoutMs(), work);
        }
        long guard = appends.checked.guard(partition.topicPartition());
        boolean isDoubledByRetry = body.acks() != 0 && !ProducedBatch.hasProducer(records);
        Future<AppendOutcome> outcome =
                partition.leaderSide().produce(records, guard, body.acks(), body.timeoutMs(), work);
        return isDoubledByRetry
                ? unconfirmed.follow(partition, outcome, request.arrivalNanos(), body.timeoutMs())
                : outcome;
    }

    private static Future<AppendOutcome> refused(Errors error, @Nullable String message) {
        return Future.succeededFuture(AppendOutcome.refused(error, message));
    }
}
