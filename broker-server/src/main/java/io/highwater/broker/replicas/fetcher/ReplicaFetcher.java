package io.highwater.broker.replicas.fetcher;

import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.quota.ReplicationThrottle;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.peer.PeerConnection;
import io.highwater.scheduling.Clock;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.ReplicaState;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches some partitions from one leader, with one connection, one fetch session and one request at a time.
 * {@link FetcherPartitions} chooses them, and {@link FetchResults} hands the responses to them. Runs on one event loop; other threads may call only the methods marked with
 * "any thread".
 */
final class ReplicaFetcher {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaFetcher.class);
    private static final short REPLICA_STATE_SINCE_VERSION = 15;

    /** Time between two checks whether the controller has registered this broker. */
    private static final long REGISTRATION_CHECK_MS = 20;

    private final LeaderConnector connector;
    private final PeerSettings settings;
    private final MemoryPool memory;
    private final Clock clock;
    private final EventLoop loop;
    private final FetcherPartitions partitions;
    private final FetchResults results;
    private final FetchSessionHandler session;
    private final LeaderConnector.Outcome outcome = new LeaderConnector.Outcome() {
        @Override
        public void connected(LeaderConnection connected) {
            connection = connected;
            connected.peer().memory().reportTo(memory.open(MemoryPool.NODES)::resize);
            isFirstAfterFailure = connector.hasFailed();
            fetchNextOrRetry();
        }

        @Override
        public void retry() {
            fetchNextOrRetry();
        }
    };

    /** Null while not connected. */
    private @Nullable LeaderConnection connection;

    private final LongAdder requests = new LongAdder();

    private boolean fetching;
    private boolean longPollEnded;
    private boolean fetchScheduled;

    /** Whether a partition, a leader epoch or the end of a sync has come since the last request. */
    private boolean hasUnsent;

    /** Such a fetch does not wait: only the next one shows the leader that its responses arrive again. */
    private boolean isFirstAfterFailure;

    private boolean closed;
    private @Nullable ScheduledFuture<?> timer;

    ReplicaFetcher(
            LeaderConnector connector,
            PeerSettings settings,
            ReplicationThrottle throttle,
            MemoryPool memory,
            Clock clock) {
        this.memory = memory;
        this.connector = connector;
        this.settings = settings;
        this.clock = clock;
        this.loop = connector.loop();
        this.session = new FetchSessionHandler(settings.partitionMaxBytes());
        this.partitions = new FetcherPartitions(connector.leaderId(), connector, throttle::holdsBack, session);
        this.results =
                new FetchResults(connector, settings, throttle, memory, clock, this::fetchNextOrRetry, this::onSynced);
    }

    /** The partition follows this leader, or has a new leader epoch. Any thread. */
    void follow(Partition partition) {
        loop.execute(() -> {
            results.whenDone(partitions.add(partition), partition.followerSide().onNewLeaderEpoch(), Errors.NONE);
            hasUnsent = true;
            scheduleFetch();
        });
    }

    private void onSynced() {
        hasUnsent = true;
        endLongPoll();
        fetchNextOrRetry();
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
        return results.bytes();
    }

    /** See {@link ReplicaFetchers#unreachableLeaders}. Any thread. */
    boolean isLeaderUnreachable() {
        return connector.isUnreachable();
    }

    /** Stops fetching. Any thread. */
    void close() {
        loop.execute(() -> {
            closed = true;
            partitions.removeAll();
            connector.close();
            if (timer != null) {
                timer.cancel(false);
            }
        });
    }

    /** Fetches after all calls that are already in the queue of the event loop. */
    private void scheduleFetch() {
        if (!fetchScheduled) {
            fetchScheduled = true;
            var unused = loop.schedule(this::onChangesGathered, partitions.gatherMs(), TimeUnit.MILLISECONDS);
        }
    }

    private void onChangesGathered() {
        fetchScheduled = false;
        endLongPoll();
        fetchNextOrRetry();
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
        partitions.logChanges();
        if (closed || fetching || results.holdsBack()) {
            return;
        }
        long nowMs = clock.monotonicMs();
        if (connector.brokerEpoch() < 0) {
            // The controller may still know another process as this broker. The leader would take our log for the log
            // of that process.
            wakeAt(nowMs + REGISTRATION_CHECK_MS, nowMs);
            return;
        }
        results.copies().holdBack(partitions.all());
        long nextMs = partitions.choose(nowMs);
        if (!session.wantsAny()) {
            if (partitions.all().stream().noneMatch(followed -> followed.retryAtMs() > nowMs)) {
                connector.onNothingToFetch();
            }
            wakeAt(nextMs, nowMs);
        } else if (connection == null) {
            connect();
        } else if (isFirstAfterFailure) {
            isFirstAfterFailure = false;
            fetch(connection, 0);
        } else {
            // The request must end when the next waiting partition can be fetched.
            fetch(connection, (int) Math.min(settings.waitMaxMs(), nextMs - nowMs));
        }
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

    private void fetch(LeaderConnection leader, int waitMs) {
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
        session.write(request);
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
            partitions.all().forEach(followed -> followed.failed(error, nowMs, settings.backoff()));
        }
        results.onResponse(answer, session, leader, this::fetchNextOrRetry);
        fetchNext();
        // At the end, because an exception above closes the connection and must count as a failure.
        if (error == Errors.NONE) {
            connector.onUsefulResponse();
        }
    }
}
