package io.highwater.broker.api.fetch;

import io.highwater.broker.api.Client;
import io.highwater.broker.partition.FetchOutcome;
import io.highwater.broker.partition.Isolation;
import io.highwater.broker.partition.RestingFetch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;

/**
 * The partitions that a reader fetches again and again, so that a request only contains changes. Used by one reader, on
 * several threads. Guarded by itself.
 *
 * <p>Idle partitions rest: fetches skip them, until the reader asks anew for one or the partition wakes it.
 */
final class FetchSession {
    /** So many characters of a topic name, which an entry can hold twice, need the heap of one partition. */
    private static final int NAME_CHARS_PER_PARTITION = 50;

    /** Nothing wakes a consumer that has lost a right, or is watched by {@code why}. So its rests end this often. */
    static final long CONSUMER_REST_MS = 1_000;

    private static final Comparator<SessionPartition> BY_PLACE = Comparator.comparingLong(SessionPartition::place);

    private final int id;
    private final boolean byTopicId;

    /** Those that a fetch reads. Nearly in the order of their places, which makes sorting cheap. */
    private Map<RequestedPartition.Key, SessionPartition> partitions = new LinkedHashMap<>();

    /** The others; see {@link #rest}. */
    private Map<RequestedPartition.Key, Rest> resting = new HashMap<>();

    /** A partition that has returned records gets the last place, so that all have their turn. A rest keeps its place. */
    private long lastPlace;

    /** That of the last fetch; null if it let nothing rest. */
    private @Nullable Reader reader;

    private boolean isClosed;
    private volatile long lastFetchMs;

    /** Whether a partition has woken since {@link #wanted}. */
    private boolean hasWoken;

    private @Nullable Runnable onWoken;

    /** A map keeps the table of its largest size, which no limit counts. So it is replaced after many removals. */
    private int removals;

    /** The client whose connection has used it last; only set for followers. */
    private @Nullable Client client;

    /** What long topic names add to the size. */
    private long namesAsPartitions;

    /** How many partitions were unknown or forbidden in their last response. */
    private int unreadable;

    /** See {@link #listWhileUnreadable}. */
    private @Nullable Set<FetchSession> unreadableSessions;

    private boolean isListed;

    private int nextEpoch = FetchMetadata.nextEpoch(FetchMetadata.INITIAL_EPOCH);

    /**
     * What all fetches that skip a partition have in common.
     *
     * @param term a follower's broker epoch, or the number of a consumer's {@link #CONSUMER_REST_MS}
     */
    private record Reader(int replicaId, Isolation isolation, long term) {}

    /** One rest of a partition. */
    private final class Rest implements RestingFetch {
        private static final long NOT_ENDED = Long.MAX_VALUE;

        private final SessionPartition partition;

        /** The time of the last fetch that has skipped it. */
        private volatile long endMs = NOT_ENDED;

        private @Nullable Runnable onEnded;

        Rest(SessionPartition partition) {
            this.partition = partition;
        }

        @Override
        public long lastFetchMs() {
            return Math.min(lastFetchMs, endMs);
        }

        @Override
        public void whenEnded(Runnable task) {
            synchronized (FetchSession.this) {
                if (endMs == NOT_ENDED) {
                    onEnded = task;
                } else {
                    task.run();
                }
            }
        }

        @Override
        public void wake() {
            Runnable waiting;
            synchronized (FetchSession.this) {
                if (endMs != NOT_ENDED) {
                    return;
                }
                endRest(partition.wanted().key());
                hasWoken = true;
                waiting = onWoken;
                onWoken = null;
            }
            if (waiting != null) {
                waiting.run();
            }
        }
    }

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
        if (removals > size()) {
            partitions = new LinkedHashMap<>(partitions);
            resting = new HashMap<>(resting);
            removals = 0;
        }
        nextEpoch = FetchMetadata.nextEpoch(nextEpoch);
        updateListing();
        return Errors.NONE;
    }

    /** An incremental fetch counts for the partitions that rest, if it is like the one before. */
    synchronized void onFetch(FetchParams fetch, long nowMs) {
        // The id keeps the sessions from reading all their partitions at the same moment.
        long term = fetch.isFollower() ? fetch.body().replicaState().replicaEpoch() : (nowMs + id) / CONSUMER_REST_MS;
        Reader now = fetch.maySkipIdle() ? new Reader(fetch.replicaId(), fetch.isolation(), term) : null;
        if (!Objects.equals(now, reader)) {
            List.copyOf(resting.keySet()).forEach(this::endRest);
            reader = now;
        }
        lastFetchMs = nowMs;
    }

    /** Lets the partitions forget it. A fetch that still waits for them is answered. */
    void close() {
        List<Rest> rests;
        synchronized (this) {
            isClosed = true;
            rests = List.copyOf(resting.values());
        }
        rests.forEach(Rest::wake);
    }

    /**
     * Takes a partition out of {@link #wanted}, if the reader knows all that was read and the partition agrees.
     *
     * @param atPartition called without this session's lock
     */
    boolean rest(RequestedPartition asked, FetchOutcome read, Predicate<RestingFetch> atPartition) {
        Rest rest = beginRest(asked, read);
        boolean rests = rest != null && atPartition.test(rest);
        if (rest != null && !rests) {
            endRest(asked.key());
        }
        return rests;
    }

    private synchronized @Nullable Rest beginRest(RequestedPartition asked, FetchOutcome read) {
        RequestedPartition.Key key = asked.key();
        SessionPartition partition = partitions.get(key);
        if (partition == null
                || isClosed
                || !partition.wanted().equals(asked)
                || !partition.knows(read.highWatermark(), read.logStartOffset())) {
            return null;
        }
        Rest rest = new Rest(partition);
        partitions.remove(key);
        resting.put(key, rest);
        return rest;
    }

    private synchronized void endRest(RequestedPartition.Key key) {
        Rest rest = resting.isEmpty() ? null : resting.remove(key);
        if (rest != null) {
            rest.endMs = lastFetchMs;
            partitions.put(key, rest.partition);
            if (rest.onEnded != null) {
                rest.onEnded.run();
            }
        }
    }

    /** Whether a partition rests, or has woken too late for the last {@link #wanted}. */
    synchronized boolean hasSkipped() {
        return !resting.isEmpty() || hasWoken;
    }

    /** Runs the task once, on any thread, when a partition has woken since {@link #wanted}. */
    void whenWoken(Runnable task) {
        synchronized (this) {
            if (!hasWoken) {
                onWoken = task;
                return;
            }
        }
        task.run();
    }

    /** With those that rest. */
    synchronized List<RequestedPartition> all() {
        return Stream.concat(
                        partitions.values().stream(), resting.values().stream().map(rest -> rest.partition))
                .map(SessionPartition::wanted)
                .toList();
    }

    /** The partitions that a fetch must read, in their order. */
    synchronized List<RequestedPartition> wanted() {
        hasWoken = false;
        onWoken = null;
        List<SessionPartition> inOrder = new ArrayList<>(partitions.values());
        inOrder.sort(BY_PLACE);
        List<RequestedPartition> all = new ArrayList<>(inOrder.size());
        for (SessionPartition partition : inOrder) {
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
            partition.moveTo(++lastPlace);
        }
        unreadable -= partition.isUnreadable() ? 1 : 0;
        boolean isNews = partition.tell(answer);
        unreadable += partition.isUnreadable() ? 1 : 0;
        updateListing();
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
        return partitions.containsKey(partition) || resting.containsKey(partition);
    }

    synchronized int size() {
        return partitions.size() + resting.size();
    }

    /** The heap that it needs, as a number of partitions with short names. */
    synchronized long weight() {
        return size() + namesAsPartitions;
    }

    /** The {@link #weight} of a new session, unless a partition is named twice. */
    static long weightOf(List<RequestedPartition> wanted) {
        long weight = wanted.size();
        for (RequestedPartition one : wanted) {
            weight += one.topic().length() / NAME_CHARS_PER_PARTITION;
        }
        return weight;
    }

    /**
     * From now on, this session is in that set while most of its partitions are unknown or forbidden.
     *
     * @param sessions thread-safe, and changed under this session's lock; null to leave the set for good
     */
    synchronized void listWhileUnreadable(@Nullable Set<FetchSession> sessions) {
        if (unreadableSessions != null && isListed) {
            unreadableSessions.remove(this);
        }
        isListed = false;
        unreadableSessions = sessions;
        updateListing();
    }

    private void updateListing() {
        if (unreadableSessions != null && isListed != (unreadable > size() / 2)) {
            isListed = !isListed;
            if (isListed) {
                unreadableSessions.add(this);
            } else {
                unreadableSessions.remove(this);
            }
        }
    }

    private void want(RequestedPartition one) {
        RequestedPartition.Key key = one.key();
        endRest(key);
        SessionPartition known = partitions.get(key);
        if (known == null) {
            partitions.put(key, new SessionPartition(one, ++lastPlace));
            namesAsPartitions += one.topic().length() / NAME_CHARS_PER_PARTITION;
        } else {
            known.want(one);
        }
    }

    private void forget(RequestedPartition.Key key) {
        endRest(key);
        SessionPartition known = partitions.remove(key);
        if (known != null) {
            removals++;
            namesAsPartitions -= key.topic().length() / NAME_CHARS_PER_PARTITION;
            unreadable -= known.isUnreadable() ? 1 : 0;
        }
    }
}
