package io.highwater.broker.replicas.fetcher;

import io.highwater.replication.FetchPosition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.jspecify.annotations.Nullable;

/**
 * The follower's side of a fetch session: the leader remembers the partitions, so that a request only contains what has
 * changed. A full request starts a session; if the leader does not create one, every request is full. Used on the event
 * loop of its fetcher.
 */
final class FetchSessionHandler {
    private final int partitionMaxBytes;

    /** Session id and epoch of the next request. */
    private FetchMetadata metadata = FetchMetadata.INITIAL;

    /** The partitions that the leader knows in this session. */
    private final Map<Key, FollowedPartition> known = new HashMap<>();

    /** The number of requests so far. With it, a partition that stays in the session needs no lookup. */
    private long requests;

    /** A partition as in responses. */
    private record Key(Uuid topicId, int index) {
        static Key of(FollowedPartition followed) {
            return new Key(followed.topicId(), followed.index());
        }
    }

    FetchSessionHandler(int partitionMaxBytes) {
        this.partitionMaxBytes = partitionMaxBytes;
    }

    /**
     * Adds the session and the changed partitions to {@code request}.
     *
     * @param wanted all partitions to fetch, each with its {@link FollowedPartition#position()}; the leader forgets all
     *     others
     */
    void write(FetchRequestData request, Collection<FollowedPartition> wanted) {
        boolean full = metadata.isFull();
        request.setSessionId(metadata.sessionId()).setSessionEpoch(metadata.epoch());
        Map<Uuid, FetchTopic> topics = new LinkedHashMap<>();
        if (full) {
            known.clear();
        }
        requests++;
        for (FollowedPartition followed : wanted) {
            boolean isNew = full || followed.lastRequest() != requests - 1;
            followed.setLastRequest(requests);
            if (isNew) {
                known.put(Key.of(followed), followed);
            }
            FetchPosition position = followed.position();
            if (isNew || !Objects.equals(position, followed.sentPosition())) {
                followed.setSentPosition(position);
                topics.computeIfAbsent(followed.topicId(), id -> new FetchTopic().setTopicId(id))
                        .partitions()
                        .add(partition(followed.index(), position));
            }
        }
        request.setTopics(new ArrayList<>(topics.values()));
        if (known.size() > wanted.size()) {
            List<Key> left = known.values().stream()
                    .filter(followed -> followed.lastRequest() != requests)
                    .map(Key::of)
                    .toList();
            left.forEach(known::remove);
            request.setForgottenTopicsData(forgotten(left));
        }
    }

    private FetchPartition partition(int index, FetchPosition position) {
        return new FetchPartition()
                .setPartition(index)
                .setCurrentLeaderEpoch(position.leaderEpoch())
                .setFetchOffset(position.fetchOffset())
                .setLastFetchedEpoch(position.lastFetchedEpoch())
                .setLogStartOffset(position.logStartOffset())
                .setHighWatermark(position.highWatermark())
                .setPartitionMaxBytes(partitionMaxBytes);
    }

    private static List<ForgottenTopic> forgotten(Collection<Key> keys) {
        Map<Uuid, ForgottenTopic> topics = new LinkedHashMap<>();
        for (Key key : keys) {
            topics.computeIfAbsent(key.topicId(), id -> new ForgottenTopic().setTopicId(id))
                    .partitions()
                    .add(key.index());
        }
        return new ArrayList<>(topics.values());
    }

    /**
     * The leader has responded. Continues the session or starts a new one.
     *
     * @return the error of the whole request
     */
    Errors onAnswer(FetchResponseData answer) {
        Errors error = Errors.forCode(answer.errorCode());
        if (error == Errors.FETCH_SESSION_ID_NOT_FOUND) {
            metadata = FetchMetadata.INITIAL;
        } else if (error != Errors.NONE) {
            metadata = metadata.nextCloseExistingAttemptNew();
        } else if (metadata.isFull()) {
            metadata = answer.sessionId() == FetchMetadata.INVALID_SESSION_ID
                    ? FetchMetadata.INITIAL
                    : FetchMetadata.newIncremental(answer.sessionId());
        } else {
            metadata = metadata.nextIncremental();
        }
        return error;
    }

    /** No response came, so it is unknown what the leader remembers. The next request starts a new session. */
    void onFailed() {
        metadata = metadata.nextCloseExistingAttemptNew();
    }

    /** The partition in the current session, or null. */
    @Nullable
    FollowedPartition asked(Uuid topicId, int index) {
        return known.get(new Key(topicId, index));
    }
}
