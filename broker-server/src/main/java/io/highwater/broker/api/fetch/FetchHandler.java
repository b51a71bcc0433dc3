package io.highwater.broker.api.fetch;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.PartitionsPerRequest;
import io.highwater.broker.api.UnanswerableException;
import io.highwater.replication.health.FollowerLinks;
import io.vertx.core.Future;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.jspecify.annotations.Nullable;

/**
 * Returns records to consumers and followers.
 *
 * <p>Waits until there are {@code minBytes}, at most {@code maxWaitMs}; not if a partition has an error, or if a
 * follower must truncate its log. The first batch is always returned, even if it is larger than the limits. v7:
 * sessions, whose responses contain only changes. v11: consumers can read from followers. v12: followers learn where
 * their log differs from the leader's. v13: topic ids instead of names. v15: the follower's broker epoch. v16: the
 * address of the current leader.
 */
public final class FetchHandler implements ApiHandler<FetchRequestData> {
    private static final int TOPIC_IDS_FROM = 13;

    private final FetchServices services;
    private final FetchSessions sessions;
    private final FollowerWatch followers;
    private final PartitionsPerRequest limit;

    /**
     * Several handlers can share the sessions.
     *
     * @param links records the progress of followers
     */
    public FetchHandler(FetchServices services, FetchSessions sessions, FollowerLinks links) {
        this.services = services;
        this.sessions = sessions;
        this.followers = new FollowerWatch(services.partitions(), links);
        this.limit = new PartitionsPerRequest(services.image());
    }

    @Override
    public Future<@Nullable ApiMessage> handle(ApiRequest request, FetchRequestData body) {
        int replicaId = FetchRequest.replicaId(body);
        return FetchRequest.isValidBrokerId(replicaId) && services.image().get().broker(replicaId) != null
                ? followers.watchProgress(request.client(), body, () -> answer(request, body))
                : answer(request, body);
    }

    private Future<@Nullable ApiMessage> answer(ApiRequest request, FetchRequestData body) {
        UnanswerableException refusal =
                limit.refusal(PartitionsPerRequest.count(body.topics(), FetchRequestData.FetchTopic::partitions), 1);
        if (refusal != null) {
            return Future.failedFuture(refusal);
        }
        boolean byTopicId = request.version() >= TOPIC_IDS_FROM;
        List<RequestedPartition> asked = asked(body);
        FetchMetadata metadata = new FetchMetadata(body.sessionId(), body.sessionEpoch());
        if (!metadata.isFull()) {
            return incremental(request, body, metadata, byTopicId, asked);
        }
        if (metadata.sessionId() != FetchMetadata.INVALID_SESSION_ID) {
            sessions.close(metadata.sessionId());
        }
        boolean wantsSession = metadata.epoch() != FetchMetadata.FINAL_EPOCH;
        int replicaId = FetchRequest.replicaId(body);
        boolean follower = FetchRequest.isValidBrokerId(replicaId);
        return new FetchOperation(new FetchParams(services, request, body), asked, null, answered -> {
                    FetchSession session =
                            wantsSession && !asked.isEmpty() ? sessions.create(follower, byTopicId, asked) : null;
                    if (follower && session != null) {
                        followers.watch(session, replicaId, request.client());
                    }
                    return answered.all(session);
                })
                .start();
    }

    private Future<@Nullable ApiMessage> incremental(
            ApiRequest request,
            FetchRequestData body,
            FetchMetadata metadata,
            boolean byTopicId,
            List<RequestedPartition> asked) {
        FetchSession session = sessions.find(metadata.sessionId());
        if (session == null) {
            return refused(Errors.FETCH_SESSION_ID_NOT_FOUND);
        }
        Errors error = session.update(metadata.epoch(), byTopicId, asked, body.forgottenTopicsData());
        if (error != Errors.NONE) {
            return refused(error);
        }
        int size = session.size();
        if (size == 0) {
            sessions.close(session.id());
            return new FetchOperation(
                            new FetchParams(services, request, body), asked, null, answered -> answered.all(null))
                    .start();
        }
        UnanswerableException refusal = limit.refusal(size, 1);
        if (refusal != null) {
            sessions.close(session.id());
            return Future.failedFuture(refusal);
        }
        sessions.touch(session);
        FetchParams fetch = new FetchParams(services, request, body);
        session.onFetch(fetch, sessions.nowMs());
        if (fetch.isFollower()) {
            followers.watch(session, fetch.replicaId(), request.client());
        }
        return new FetchOperation(
                        fetch,
                        session.wanted(),
                        fetch.maySkipIdle() ? session : null,
                        answered -> answered.news(session))
                .start();
    }

    /** If a partition is in the request several times, the last one counts. */
    private static List<RequestedPartition> asked(FetchRequestData body) {
        if (body.topics().size() == 1 && body.topics().get(0).partitions().size() == 1) {
            FetchRequestData.FetchTopic topic = body.topics().get(0);
            return List.of(RequestedPartition.of(
                    topic.topic(), topic.topicId(), topic.partitions().get(0)));
        }
        Map<RequestedPartition.Key, RequestedPartition> asked = new LinkedHashMap<>();
        for (FetchRequestData.FetchTopic topic : body.topics()) {
            for (FetchRequestData.FetchPartition partition : topic.partitions()) {
                RequestedPartition wanted = RequestedPartition.of(topic.topic(), topic.topicId(), partition);
                asked.put(wanted.key(), wanted);
            }
        }
        return List.copyOf(asked.values());
    }

    private static Future<@Nullable ApiMessage> refused(Errors error) {
        return Future.succeededFuture(new FetchResponseData().setErrorCode(error.code()));
    }
}
