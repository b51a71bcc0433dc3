package io.highwater.broker.peer;

import io.highwater.broker.partition.FetcherAction;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.quota.ReplicationThrottle;
import io.highwater.broker.time.Clock;
import io.highwater.replication.FetchPosition;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.ReplicaState;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches some partitions from one leader, with one connection, one fetch session and one request at a time. The
 * partitions decide what a response means. Runs on one event loop; other threads may call only the methods marked with
 * "any thread".
 */
final class ReplicaFetcher {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaFetcher.class);
    private static final short REPLICA_STATE_SINCE_VERSION = 15;
    private static final int MAX_LOGGED_PARTITIONS = 10;
    private static final int PARTITIONS_PER_GATHER_MS = 100;

    /** Time until a throttled partition is checked again. */
    private static final long THROTTLED_RETRY_MS = 100;

    /** Time between two checks whether the controller has registered this broker. */
    private static final long REGISTRATION_CHECK_MS = 20;

    private final LeaderConnector connector;
    private final PeerSettings settings;
    private final ReplicationThrottle throttle;
    private final Clock clock;
    private final EventLoop loop;
    private final Map<Partition, FollowedPartition> partitions = new LinkedHashMap<>();
    private final FetchSessionHandler session;
    private final LeaderConnector.Outcome outcome = new LeaderConnector.Outcome() {
        @Override
        public void connected(LeaderConnection connected) {
            connection = connected;
            fetchNext();
        }

        @Override
        public void retry() {
            fetchNextOrRetry();
        }
    };

    /** Partitions that were added and removed since the last log line. */
    private final List<FollowedPartition> added = new ArrayList<>();

    private final List<FollowedPartition> removed = new ArrayList<>();

    /** Null while not connected. */
    private @Nullable LeaderConnection connection;

    private final LongAdder requests = new LongAdder();
    private final LongAdder bytes = new LongAdder();

    private boolean fetching;
    private boolean longPollEnded;
    private boolean fetchScheduled;

    /** Whether a partition or a leader epoch has come since the last request. */
    private boolean hasUnsent;

    private boolean closed;
    private @Nullable ScheduledFuture<?> timer;

    ReplicaFetcher(LeaderConnector connector, PeerSettings settings, ReplicationThrottle throttle, Clock clock) {
        this.connector = connector;
        this.settings = settings;
        this.throttle = throttle;
        this.clock = clock;
        this.loop = connector.loop();
        this.session = new FetchSessionHandler(settings.partitionMaxBytes());
    }

    /** The partition follows this leader, or has a new leader epoch. Any thread. */
    void follow(Partition partition) {
        loop.execute(() -> {
            FollowedPartition followed = partitions.get(partition);
            if (followed == null) {
                followed = new FollowedPartition(partition);
                partitions.put(partition, followed);
                added.add(followed);
            }
            whenDone(followed, partition.followerSide().onNewLeaderEpoch(), Errors.NONE);
            hasUnsent = true;
            scheduleFetch();
        });
    }

    /** Otherwise writes to a new leader would wait for up to {@code replica.fetch.wait.max.ms}. */
    private void endLongPoll() {
        if (hasUnsent && fetching && !longPollEnded && connection != null) {
            longPollEnded = true;
            connection.endLongPoll();
        }
    }

    /** Stops fetching the partition. Completes when the disk work for its last response has ended. Any thread. */
    Future<Void> leave(Partition partition) {
        Promise<Void> left = Promise.promise();
        loop.execute(() -> {
            FollowedPartition followed = partitions.remove(partition);
            if (followed == null) {
                left.complete();
                return;
            }
            followed.onRemoved();
            removed.add(followed);
            scheduleFetch();
            followed.diskWork().onComplete(done -> left.complete());
        });
        return left.future();
    }

    /** The number of responses so far. Any thread. */
    long requests() {
        return requests.sum();
    }

    /** The number of bytes of records so far. Any thread. */
    long bytes() {
        return bytes.sum();
    }

    /** Stops fetching. Any thread. */
    void close() {
        loop.execute(() -> {
            closed = true;
            removed.addAll(partitions.values());
            partitions.values().forEach(FollowedPartition::onRemoved);
            partitions.clear();
            logChanges();
            connector.close();
            if (connection != null) {
                connection.close();
            }
            if (timer != null) {
                timer.cancel(false);
            }
        });
    }

    /** Fetches after all calls that are already in the queue of the event loop. */
    private void scheduleFetch() {
        if (!fetchScheduled) {
            fetchScheduled = true;
            var unused = loop.schedule(this::onChangesGathered, gatherMs(), TimeUnit.MILLISECONDS);
        }
    }

    private void onChangesGathered() {
        fetchScheduled = false;
        endLongPoll();
        fetchNextOrRetry();
    }

    /** A fetch costs both brokers time for each partition, so with many of them one is not sent for each change. */
    private long gatherMs() {
        return partitions.size() / PARTITIONS_PER_GATHER_MS;
    }

    /** Like {@link #fetchNext}, but logs an error and tries again later; otherwise fetching would stop silently. */
    private void fetchNextOrRetry() {
        try {
            fetchNext();
        } catch (RuntimeException e) {
            LOG.error("{} failed; it tries again in {} ms", connector, settings.backoffMs(), e);
            long nowMs = clock.monotonicMs();
            wakeAt(nowMs + settings.backoffMs(), nowMs);
        }
    }

    private void fetchNext() {
        assert loop.inEventLoop();
        logChanges();
        if (closed || fetching) {
            return;
        }
        long nowMs = clock.monotonicMs();
        if (connector.brokerEpoch() < 0) {
            // The controller may still know another process as this broker. The leader would take our log for the log
            // of that process.
            wakeAt(nowMs + REGISTRATION_CHECK_MS, nowMs);
            return;
        }
        long nextMs = Long.MAX_VALUE;
        List<FollowedPartition> wanted = new ArrayList<>(partitions.size());
        for (FollowedPartition followed : partitions.values()) {
            if (followed.isBusy()) {
                nextMs = Math.min(nextMs, nowMs + followed.missFetch());
                continue;
            }
            if (!followed.updatePosition(connector.leaderId())) {
                continue;
            }
            if (followed.retryAtMs() > nowMs) {
                nextMs = Math.min(nextMs, Math.max(followed.retryAtMs(), nowMs + gatherMs()));
            } else if (isThrottled(followed)) {
                nextMs = Math.min(nextMs, nowMs + THROTTLED_RETRY_MS);
            } else {
                wanted.add(followed);
            }
        }
        if (wanted.isEmpty()) {
            wakeAt(nextMs, nowMs);
        } else if (connection == null) {
            connect();
        } else {
            // The request must end when the next waiting partition can be fetched.
            fetch(connection, wanted, (int) Math.min(settings.waitMaxMs(), nextMs - nowMs));
        }
    }

    private boolean isThrottled(FollowedPartition followed) {
        return followed.isLagging()
                && throttle.appliesTo(followed.partition().topicPartition())
                && throttle.isExceeded();
    }

    private void wakeAt(long atMs, long nowMs) {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
        if (atMs != Long.MAX_VALUE) {
            timer = loop.schedule(this::fetchNextOrRetry, Math.max(1, atMs - nowMs), TimeUnit.MILLISECONDS);
        }
    }

    private void connect() {
        connector.connect(outcome);
    }

    private void fetch(LeaderConnection leader, List<FollowedPartition> wanted, int waitMs) {
        FetchRequestData request = new FetchRequestData()
                .setMaxWaitMs(waitMs)
                .setMinBytes(settings.minBytes())
                .setMaxBytes(settings.responseMaxBytes());
        short version = leader.versions().fetch();
        if (version >= REPLICA_STATE_SINCE_VERSION) {
            request.setReplicaState(
                    new ReplicaState().setReplicaId(settings.nodeId()).setReplicaEpoch(connector.brokerEpoch()));
        } else {
            request.setReplicaId(settings.nodeId());
        }
        session.write(request, wanted);
        fetching = true;
        hasUnsent = false;
        longPollEnded = false;
        leader.send(ApiKeys.FETCH, version, request, new PeerConnection.Answer() {
            @Override
            public void received(ApiMessage body) {
                fetching = false;
                onFetched(leader, (FetchResponseData) body);
            }

            @Override
            public void failed(IOException cause) {
                fetching = false;
                onDisconnected(cause);
            }
        });
    }

    private void onDisconnected(IOException cause) {
        connection = null;
        session.onFailed();
        if (!closed) {
            connector.onConnectionLost(cause, outcome);
        }
    }

    private void onFetched(LeaderConnection leader, FetchResponseData answer) {
        requests.increment();
        Errors error = session.onAnswer(answer);
        if (error != Errors.NONE) {
            LOG.info("{} received {} and starts a new session", connector, error);
            long nowMs = clock.monotonicMs();
            partitions.values().forEach(followed -> followed.failed(error, nowMs, settings.backoffMs()));
        }
        Map<FollowedPartition, FetchPosition> outOfRange = new LinkedHashMap<>();
        for (FetchableTopicResponse topic : answer.responses()) {
            for (PartitionData data : topic.partitions()) {
                FollowedPartition followed = session.asked(topic.topicId(), data.partitionIndex());
                if (followed != null && !followed.isRemoved()) {
                    handle(followed, data, outOfRange);
                }
            }
        }
        if (!outOfRange.isEmpty()) {
            askBounds(leader, outOfRange);
        }
        fetchNext();
        // At the end, because an exception above closes the connection and must count as a failure.
        if (error == Errors.NONE) {
            connector.onUsefulResponse();
        }
    }

    private void handle(
            FollowedPartition followed, PartitionData data, Map<FollowedPartition, FetchPosition> outOfRange) {
        FetchPosition asked = followed.sentPosition();
        if (asked == null) {
            return;
        }
        Errors error = Errors.forCode(data.errorCode());
        int sizeBytes = LeaderAnswers.records(data).sizeInBytes();
        bytes.add(sizeBytes);
        if (sizeBytes > 0 && throttle.appliesTo(followed.partition().topicPartition())) {
            throttle.record(sizeBytes);
        }
        Future<FetcherAction> outcome = followed.partition()
                .followerSide()
                .onAnswer(asked, LeaderAnswers.of(data), LeaderAnswers.records(data));
        if (error == Errors.NONE) {
            followed.updateLag(data.highWatermark());
        }
        if (outcome.isComplete() && outcome.result() == FetcherAction.ASK_BOUNDS) {
            outOfRange.put(followed, asked);
        } else {
            whenDone(followed, outcome, error);
        }
    }

    private void whenDone(FollowedPartition followed, Future<FetcherAction> outcome, Errors error) {
        if (outcome.isComplete()) {
            onOutcome(followed, outcome.result(), error);
            return;
        }
        followed.setBusy();
        followed.setDiskWork(outcome);
        outcome.onComplete(done -> loop.execute(() -> {
            followed.setIdle();
            onOutcome(followed, done.succeeded() ? done.result() : FetcherAction.BACK_OFF, error);
            fetchNextOrRetry();
        }));
    }

    private void onOutcome(FollowedPartition followed, FetcherAction outcome, Errors error) {
        switch (outcome) {
            case GO_ON, IGNORED, HALTED -> followed.succeeded();
            case ASK_BOUNDS, BACK_OFF -> backOff(followed, error);
        }
    }

    private void backOff(FollowedPartition followed, Errors error) {
        if (followed.failed(error, clock.monotonicMs(), settings.backoffMs()) && error != Errors.NONE) {
            LOG.info("{} received {} for {}; it tries again", connector, error, followed);
        }
    }

    private void askBounds(LeaderConnection leader, Map<FollowedPartition, FetchPosition> asked) {
        asked.keySet().forEach(FollowedPartition::setBusy);
        new LeaderBounds(settings.nodeId(), asked).ask(leader, bounds -> {
            asked.forEach((followed, position) -> {
                followed.setIdle();
                if (followed.isRemoved()) {
                    return;
                }
                LeaderBounds.LogRange range = bounds.of(followed);
                if (range.error() != Errors.NONE) {
                    backOff(followed, range.error());
                } else {
                    whenDone(
                            followed,
                            followed.partition().followerSide().onLeaderBounds(position, range.start(), range.end()),
                            Errors.OFFSET_OUT_OF_RANGE);
                }
            });
            fetchNext();
        });
    }

    private void logChanges() {
        if (!added.isEmpty()) {
            LOG.info("{} starts to fetch {}", connector, describe(added));
            added.clear();
        }
        if (!removed.isEmpty()) {
            LOG.info("{} stops fetching {}", connector, describe(removed));
            removed.clear();
        }
    }

    private static String describe(List<FollowedPartition> some) {
        String first = some.stream()
                .limit(MAX_LOGGED_PARTITIONS)
                .map(FollowedPartition::toString)
                .collect(Collectors.joining(", "));
        int more = some.size() - MAX_LOGGED_PARTITIONS;
        return some.size() + " partitions: " + first + (more > 0 ? " and " + more + " more" : "");
    }
}
