package io.highwater.testkit;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.UnanswerableException;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.TopicView;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/**
 * Lets clients go on that stay connected while a reset or a restore takes logs back, which no real cluster does. A
 * consumer's old position would make it skip new records. So a fetch from there is out of range, and a commit of it
 * succeeds, but stores no offset. A leader never reports a truncation before it. Consumers are told apart by their
 * client ids. Any thread.
 */
final class ConnectedClients {
    private static final int NO_EPOCH = -1;
    private static final long NO_OFFSET = -1;

    private final Supplier<Optional<ClusterImage>> metadata;
    private final Map<Reader, Position> positions = new HashMap<>();
    private final Map<Reader, LostOffsets> lost = new HashMap<>();
    private final Set<String> connections = new HashSet<>();

    /** The topics that the kit has deleted, or that a restore has taken back. */
    private final Set<Uuid> goneTopics = new HashSet<>();

    /** Null before the first restore. */
    private volatile @Nullable RestoredResponses restored;

    /** One partition at one moment. */
    record Log(long endOffset, int leaderEpoch) {}

    private record Reader(String clientId, String topic, int partition) {}

    /** Of a reader's last fetch. It may have got more since. */
    private record Position(TopicIdPartition log, long offset, String connection) {}

    /**
     * Where a reader may stand, both inclusive.
     *
     * @param deleted the id of a topic that it can still fetch from until that is gone
     * @param connection whose end shows that the reader has ended; empty if none does
     */
    private record LostOffsets(long first, long last, Uuid deleted, String connection) {
        boolean isIn(TopicView topic) {
            return !deleted.equals(topic.id());
        }

        boolean contains(long offset) {
            return offset >= first && offset <= last;
        }
    }

    /** @param metadata the newest of the running brokers */
    ConnectedClients(Supplier<Optional<ClusterImage>> metadata) {
        this.metadata = metadata;
    }

    /** The kit is about to delete the topics of these logs. */
    synchronized void onDeleting(Map<TopicIdPartition, Log> logs) {
        logs.keySet().forEach(log -> goneTopics.add(log.topicId()));
        positions.forEach((reader, at) -> {
            Log log = logs.get(at.log);
            if (log != null) {
                long last = Math.max(at.offset, log.endOffset); // it may still stand in an earlier topic of this name
                lost.put(reader, new LostOffsets(Math.max(1, at.offset), last, at.log.topicId(), at.connection));
            }
        });
    }

    /** A restore goes back from some logs to others, when it has ended all brokers with {@code stop}. */
    void restore(Map<TopicIdPartition, Log> from, Map<TopicIdPartition, Log> to, Runnable stop) {
        Map<Reader, LostOffsets> undone = undone(from, to);
        stop.run();
        synchronized (this) {
            lost.putAll(undone);
            from.keySet().forEach(log -> goneTopics.add(log.topicId()));
            to.keySet().forEach(log -> goneTopics.remove(log.topicId()));
            restored = RestoredResponses.after(restored, from);
        }
    }

    private synchronized Map<Reader, LostOffsets> undone(
            Map<TopicIdPartition, Log> from, Map<TopicIdPartition, Log> to) {
        Map<Reader, LostOffsets> undone = new HashMap<>();
        positions.forEach((reader, at) -> {
            Log before = from.get(at.log);
            Log after = to.get(at.log);
            long first = Math.max(at.offset, after == null ? 1 : after.endOffset + 1);
            if (before != null && first <= before.endOffset) {
                undone.put(reader, new LostOffsets(first, before.endOffset, Uuid.ZERO_UUID, ""));
            }
        });
        return undone;
    }

    /**
     * Answers a client's request, usually by its handler.
     *
     * @param isServing false once the test stops or kills the broker
     */
    Future<@Nullable ApiMessage> answer(
            ApiRequest request, BooleanSupplier isServing, Supplier<Future<@Nullable ApiMessage>> handler) {
        if (request.body() instanceof FetchRequestData fetch) {
            ClusterImage image = metadata.get().orElse(null);
            if (image == null && hasLostOffsets(request.clientId())) {
                // The first broker serves a moment before its start returns, and the fetch cannot be judged yet.
                return Future.failedFuture(new UnanswerableException(Errors.NETWORK_EXCEPTION, "the cluster starts"));
            }
            FetchResponseData refusal = image == null ? null : onFetch(request, fetch, image, isServing);
            return refusal == null ? handler.get() : Future.succeededFuture(refusal);
        }
        if (request.body() instanceof ListOffsetsRequestData list) {
            metadata.get().ifPresent(image -> onListOffsets(request.clientId(), list, image));
        }
        if (request.body() instanceof OffsetCommitRequestData commit) {
            metadata.get().ifPresent(image -> clearLostOffsets(request.clientId(), commit, image));
            return handler.get().map(this::withoutGoneTopics);
        }
        if (request.body() instanceof OffsetForLeaderEpochRequestData) {
            return handler.get().map(response -> withoutTruncation(request.clientId(), response));
        }
        RestoredResponses responses = restored;
        return responses == null ? handler.get() : handler.get().map(responses::change);
    }

    /**
     * The new log has the same leader epochs with other records. A consumer that learns of an earlier end of its epoch
     * would go on from that end. This way it keeps its position, and its next fetch is refused.
     */
    private synchronized @Nullable ApiMessage withoutTruncation(String clientId, @Nullable ApiMessage response) {
        if (response instanceof OffsetForLeaderEpochResponseData ends) {
            for (OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult topic : ends.topics()) {
                for (OffsetForLeaderEpochResponseData.EpochEndOffset one : topic.partitions()) {
                    LostOffsets range = lost.get(new Reader(clientId, topic.topic(), one.partition()));
                    if (range != null && one.endOffset() != NO_OFFSET) {
                        one.setEndOffset(Math.max(one.endOffset(), range.last));
                    }
                }
            }
        }
        return response;
    }

    /** Otherwise the consumer would return to its old position after a rebalance, or its successor would. */
    private synchronized void clearLostOffsets(String clientId, OffsetCommitRequestData commit, ClusterImage image) {
        for (OffsetCommitRequestData.OffsetCommitRequestTopic asked : commit.topics()) {
            TopicView topic = topic(image, asked.name(), asked.topicId());
            if (topic == null) {
                continue;
            }
            for (OffsetCommitRequestData.OffsetCommitRequestPartition one : asked.partitions()) {
                LostOffsets range = lost.get(new Reader(clientId, topic.name(), one.partitionIndex()));
                if (range != null && range.isIn(topic) && range.contains(one.committedOffset())) {
                    one.setCommittedOffset(NO_OFFSET).setCommittedLeaderEpoch(NO_EPOCH);
                }
            }
        }
    }

    /** A consumer repeats its commit for a deleted topic until its rebalance times out. */
    private synchronized @Nullable ApiMessage withoutGoneTopics(@Nullable ApiMessage response) {
        if (response instanceof OffsetCommitResponseData commit) {
            commit.topics().stream()
                    .filter(topic -> goneTopics.contains(topic.topicId()))
                    .flatMap(topic -> topic.partitions().stream())
                    .filter(one -> one.errorCode() == Errors.UNKNOWN_TOPIC_ID.code())
                    .forEach(one -> one.setErrorCode(Errors.NONE.code()));
        }
        return response;
    }

    private static @Nullable TopicView topic(ClusterImage image, String name, Uuid id) {
        return name.isEmpty() ? image.topic(id) : image.topic(name);
    }

    private synchronized boolean hasLostOffsets(String clientId) {
        return lost.keySet().stream().anyMatch(reader -> reader.clientId.equals(clientId));
    }

    /** Returns null if the fetch may read. */
    private synchronized @Nullable FetchResponseData onFetch(
            ApiRequest request, FetchRequestData fetch, ClusterImage image, BooleanSupplier isServing) {
        String connection = request.client().connectionId();
        boolean isRefused = false;
        // The session does not hear of a refused fetch, so the client's next one fails, and it begins a new session.
        var response = new FetchResponseData().setSessionId(fetch.sessionEpoch() > 0 ? fetch.sessionId() : 0);
        for (FetchRequestData.FetchTopic asked : fetch.topics()) {
            TopicView topic = topic(image, asked.topic(), asked.topicId());
            var ofTopic = new FetchResponseData.FetchableTopicResponse()
                    .setTopic(asked.topic())
                    .setTopicId(asked.topicId());
            response.responses().add(ofTopic);
            for (FetchRequestData.FetchPartition one : asked.partitions()) {
                boolean isLost = topic != null && onFetch(request.clientId(), connection, topic, one);
                isRefused |= isLost;
                ofTopic.partitions()
                        .add(new FetchResponseData.PartitionData()
                                .setPartitionIndex(one.partition())
                                .setErrorCode((isLost ? Errors.OFFSET_OUT_OF_RANGE : Errors.NONE).code())
                                .setHighWatermark(-1)
                                .setRecords(MemoryRecords.EMPTY));
            }
        }
        if (connections.add(connection)) {
            request.client().closed().onComplete(closed -> onClosed(connection, isServing.getAsBoolean()));
        }
        return isRefused ? response : null;
    }

    /** Returns whether the reader's offset is one that was taken back. */
    private boolean onFetch(
            String clientId, String connection, TopicView topic, FetchRequestData.FetchPartition asked) {
        Reader reader = new Reader(clientId, topic.name(), asked.partition());
        long offset = asked.fetchOffset();
        if (topic.partition(asked.partition()) != null) {
            var log = new TopicIdPartition(topic.id(), asked.partition(), topic.name());
            positions.put(reader, new Position(log, offset, connection));
        }
        LostOffsets range = lost.get(reader);
        if (range != null && range.isIn(topic) && range.contains(offset)) {
            return true; // again and again: the consumer may drop the response unread
        }
        forgetLost(reader, topic);
        return false;
    }

    /** A consumer that asks for an offset has given its position up, or is a new one with the same client id. */
    private synchronized void onListOffsets(String clientId, ListOffsetsRequestData list, ClusterImage image) {
        for (ListOffsetsRequestData.ListOffsetsTopic asked : list.topics()) {
            TopicView topic = image.topic(asked.name());
            if (topic != null) {
                asked.partitions()
                        .forEach(one -> forgetLost(new Reader(clientId, topic.name(), one.partitionIndex()), topic));
            }
        }
    }

    private void forgetLost(Reader reader, TopicView topic) {
        lost.computeIfPresent(reader, (same, range) -> range.isIn(topic) ? null : range);
    }

    private synchronized void onClosed(String connection, boolean byClient) {
        connections.remove(connection);
        if (!byClient) {
            return; // its readers still have their positions
        }
        positions.values().removeIf(position -> position.connection.equals(connection));
        lost.values().removeIf(range -> range.connection.equals(connection));
    }
}
