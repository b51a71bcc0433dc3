package io.highwater.broker.api.fetch;

import io.highwater.broker.api.Client;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;

/**
 * The partitions that a reader fetches again and again, so that a request only contains changes. Used by one reader, on
 * several threads. Guarded by itself.
 */
final class FetchSession {
    /** So many characters of a topic name, which an entry can hold twice, need the heap of one partition. */
    private static final int NAME_CHARS_PER_PARTITION = 50;

    private final int id;
    private final boolean byTopicId;

    /**
     * In the order in which they are read. Partitions that have returned records are moved to the end, so that all have
     * their turn.
     */
    private Map<RequestedPartition.Key, SessionPartition> partitions = new LinkedHashMap<>();

    /** A map keeps the table of its largest size, which no limit counts. So it is replaced after many removals. */
    private int removals;

    /** The client whose connection has used it last; only set for followers. */
    private @Nullable Client client;

    /** What long topic names add to the size. */
    private long namesAsPartitions;

    /** How many partitions were unknown or forbidden in their last response. */
    private int unreadable;

    private int nextEpoch = FetchMetadata.nextEpoch(FetchMetadata.INITIAL_EPOCH);

    FetchSession(int id, boolean byTopicId, List<RequestedPartition> wanted) {
        this.id = id;
        this.byTopicId = byTopicId;
        wanted.forEach(this::want);
    }

    int id() {
        return id;
    }

    /** Applies the changes of an incremental fetch, if it has the expected epoch. Returns NONE or the error. */
    synchronized Errors update(
            int epoch, boolean requestByTopicId, List<RequestedPartition> wanted, List<ForgottenTopic> forgotten) {
        if (epoch != nextEpoch) {
            return Errors.INVALID_FETCH_SESSION_EPOCH;
        }
        if (requestByTopicId != byTopicId) {
            return Errors.FETCH_SESSION_TOPIC_ID_ERROR;
        }
        wanted.forEach(this::want);
        for (ForgottenTopic topic : forgotten) {
            for (int index : topic.partitions()) {
                forget(new RequestedPartition.Key(topic.topic(), topic.topicId(), index));
            }
        }
        if (removals > partitions.size()) {
            partitions = new LinkedHashMap<>(partitions);
            removals = 0;
        }
        nextEpoch = FetchMetadata.nextEpoch(nextEpoch);
        return Errors.NONE;
    }

    /** All partitions, in the order to read them. */
    synchronized List<RequestedPartition> wanted() {
        List<RequestedPartition> all = new ArrayList<>(partitions.size());
        for (SessionPartition partition : partitions.values()) {
            all.add(partition.wanted());
        }
        return all;
    }

    /**
     * Stores the response for a partition. Returns false if nothing has changed, so that the response can leave it out.
     */
    synchronized boolean tell(RequestedPartition wanted, PartitionData answer) {
        RequestedPartition.Key key = wanted.key();
        SessionPartition partition = partitions.get(key);
        if (partition == null) {
            return false;
        }
        if (FetchResponse.recordsSize(answer) > 0) {
            partitions.remove(key);
            partitions.put(key, partition);
        }
        unreadable -= partition.isUnreadable() ? 1 : 0;
        boolean isNews = partition.tell(answer);
        unreadable += partition.isUnreadable() ? 1 : 0;
        return isNews;
    }

    /** Stores that this client's connection uses it. Returns whether that has changed. */
    synchronized boolean moveTo(Client newClient) {
        boolean moved = !isOn(newClient);
        client = newClient;
        return moved;
    }

    synchronized boolean isOn(Client one) {
        return client != null && client.connectionId().equals(one.connectionId());
    }

    synchronized boolean holds(RequestedPartition.Key partition) {
        return partitions.containsKey(partition);
    }

    synchronized int size() {
        return partitions.size();
    }

    /** The heap that it needs, as a number of partitions with short names. */
    synchronized long weight() {
        return partitions.size() + namesAsPartitions;
    }

    /** Whether most of its partitions are unknown or forbidden. */
    synchronized boolean isMostlyUnreadable() {
        return unreadable > partitions.size() / 2;
    }

    private void want(RequestedPartition one) {
        SessionPartition known = partitions.get(one.key());
        if (known == null) {
            partitions.put(one.key(), new SessionPartition(one));
            namesAsPartitions += one.topic().length() / NAME_CHARS_PER_PARTITION;
        } else {
            known.want(one);
        }
    }

    private void forget(RequestedPartition.Key key) {
        SessionPartition known = partitions.remove(key);
        if (known != null) {
            removals++;
            namesAsPartitions -= key.topic().length() / NAME_CHARS_PER_PARTITION;
            unreadable -= known.isUnreadable() ? 1 : 0;
        }
    }
}
