package io.highwater.broker.api.share;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.coordinator.share.SharePartition;
import io.highwater.broker.partition.DelayedFetch;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.PartitionLookup;
import io.highwater.coordination.delivery.AcquireRequest;
import io.highwater.coordination.share.SharePartitionId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/**
 * Acknowledges records and acquires others. Waits for records up to the request's max wait, and until the share
 * coordinator has stored the acknowledgements. v2: a strict limit of records, and renewal of locks.
 */
final class ShareFetchHandler implements ApiHandler<ShareFetchRequestData> {
    private static final byte WHOLE_BATCHES = 0;
    private static final byte RECORD_LIMIT = 1;

    /** The longest time for which the refusal of a session is held back. */
    private static final int MAX_REFUSAL_WAIT_MS = 5_000;

    private final ShareFetchServices services;

    ShareFetchHandler(ShareFetchServices services) {
        this.services = services;
    }

    @Override
    public Future<@Nullable ApiMessage> handle(ApiRequest request, ShareFetchRequestData body) {
        int epoch = body.shareSessionEpoch();
        ShareRequest share;
        ShareSession session;
        Map<SharePartitionId, AcknowledgementBatches> acknowledgements;
        try {
            share = new ShareRequest(services, request, body.groupId(), body.memberId());
            acknowledgements = acknowledgements(share, body);
            check(body, !acknowledgements.isEmpty());
            session = services.sessions().of(share.member(), epoch, request.client());
            if (epoch != ShareSessions.CLOSING_EPOCH) {
                services.sessions().update(share.member(), session, epoch, added(share, body), forgotten(share, body));
            }
        } catch (ApiException refusal) {
            return refuse(refusal, body.maxWaitMs());
        }
        share.acknowledge(acknowledgements);
        if (epoch == ShareSessions.CLOSING_EPOCH) {
            services.sessions().close(share.member());
        }
        Executor loop = services.here().get();
        ShareFetchAnswer answer = new ShareFetchAnswer(share);
        if (epoch == ShareSessions.OPENING_EPOCH) {
            answer.addAll(session.fetched());
        }
        CompletableFuture<Map<SharePartitionId, ApiError>> acknowledged = share.acknowledged();
        boolean fetches = !body.isRenewAck() && session.mayFetch(acknowledged);
        List<SharePartitionRead> reads = fetches ? reads(share, session, epoch, answer) : List.of();
        AcquireRequest wanted = new AcquireRequest(
                share.member().id(), body.maxRecords(), body.batchSize(), body.shareAcquireMode() == WHOLE_BATCHES);
        ShareFetchOperation fetch =
                new ShareFetchOperation(services, request, body, wanted, share.settings(), reads, loop);
        session.onFetch(fetch::endWait);
        CompletableFuture<Void> fetched = fetch.start(answer.namesOtherLeader());
        return Future.fromCompletionStage(
                fetched.thenCombineAsync(acknowledged, (done, results) -> answer.with(reads, results), loop));
    }

    private static void check(ShareFetchRequestData body, boolean acknowledges) {
        if (body.isRenewAck()
                && (body.maxBytes() != 0 || body.minBytes() != 0 || body.maxRecords() != 0 || body.maxWaitMs() != 0)) {
            throw Errors.INVALID_REQUEST.exception(
                    "A request that renews locks fetches nothing: its limits must be 0.");
        }
        if (body.shareAcquireMode() != WHOLE_BATCHES && body.shareAcquireMode() != RECORD_LIMIT) {
            throw Errors.INVALID_REQUEST.exception("The acquire mode " + body.shareAcquireMode() + " is unknown.");
        }
        if (body.shareSessionEpoch() == ShareSessions.OPENING_EPOCH && acknowledges) {
            throw Errors.INVALID_REQUEST.exception("The first request of a share session cannot acknowledge.");
        }
    }

    /** Some refusals wait, because clients repeat the request without a pause. */
    private Future<@Nullable ApiMessage> refuse(ApiException refusal, int maxWaitMs) {
        Errors error = Errors.forException(refusal);
        ApiMessage response =
                new ShareFetchResponseData().setErrorCode(error.code()).setErrorMessage(refusal.getMessage());
        boolean isLasting = error == Errors.SHARE_SESSION_LIMIT_REACHED || error == Errors.UNSUPPORTED_VERSION;
        if (!isLasting || maxWaitMs <= 0) {
            return Future.succeededFuture(response);
        }
        Promise<@Nullable ApiMessage> later = Promise.promise();
        new DelayedFetch(0, 1, services.broker().deadlines(), expired -> later.complete(response))
                .park(Math.min(maxWaitMs, MAX_REFUSAL_WAIT_MS));
        return later.future();
    }

    /** In an order that changes with the epoch, so that no partition starves. The others are put into the answer. */
    private List<SharePartitionRead> reads(
            ShareRequest share, ShareSession session, int epoch, ShareFetchAnswer answer) {
        List<SharePartitionRead> reads = new ArrayList<>();
        for (SharePartitionId id : session.fetched()) {
            PartitionLookup lookup = share.leader(id);
            Partition partition = lookup.partition();
            if (partition == null) {
                answer.addError(id, new ApiError(lookup.error()));
                continue;
            }
            SharePartition shared = session.joined(id, partition, services.shared(), share.owner());
            if (shared != null) {
                reads.add(new SharePartitionRead(id, shared, share.settings()));
            }
        }
        Collections.rotate(reads, -epoch);
        return reads;
    }

    private static Map<SharePartitionId, AcknowledgementBatches> acknowledgements(
            ShareRequest share, ShareFetchRequestData body) {
        Map<SharePartitionId, AcknowledgementBatches> all = new LinkedHashMap<>();
        body.topics()
                .forEach(topic -> topic.partitions().forEach(partition -> {
                    for (ShareFetchRequestData.AcknowledgementBatch batch : partition.acknowledgementBatches()) {
                        all.computeIfAbsent(
                                        share.id(topic.topicId(), partition.partitionIndex()),
                                        id -> new AcknowledgementBatches(body.isRenewAck()))
                                .add(batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes());
                    }
                }));
        return all;
    }

    private static Map<SharePartitionId, Boolean> added(ShareRequest share, ShareFetchRequestData body) {
        Map<SharePartitionId, Boolean> added = new LinkedHashMap<>();
        for (ShareFetchRequestData.FetchTopic topic : body.topics()) {
            for (ShareFetchRequestData.FetchPartition partition : topic.partitions()) {
                added.computeIfAbsent(share.id(topic.topicId(), partition.partitionIndex()), share::isReadable);
            }
        }
        return added;
    }

    private static List<SharePartitionId> forgotten(ShareRequest share, ShareFetchRequestData body) {
        return body.forgottenTopicsData().stream()
                .flatMap(topic -> topic.partitions().stream().map(index -> share.id(topic.topicId(), index)))
                .toList();
    }
}
