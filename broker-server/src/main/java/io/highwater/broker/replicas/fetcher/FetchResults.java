package io.highwater.broker.replicas.fetcher;

import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.quota.ReplicationThrottle;
import io.highwater.broker.partition.FetcherAction;
import io.highwater.broker.partition.FollowerSide;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.peer.LeaderAnswers;
import io.highwater.replication.FetchPosition;
import io.highwater.scheduling.Clock;
import io.highwater.wire.frame.ResponseMemory;
import io.vertx.core.Future;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands the responses of one {@link ReplicaFetcher} to its partitions, which decide what they mean, and does what these
 * ask for: wait, or ask for the leader's offsets. Used on its event loop.
 */
final class FetchResults {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaFetcher.class);

    private final LeaderConnector connector;
    private final PeerSettings settings;
    private final ReplicationThrottle throttle;
    private final Clock clock;
    private final Runnable onIdle;
    private final Runnable onSynced;
    private final SyncRound round;
    private final WaitingCopies copies;
    private final LongAdder bytes = new LongAdder();

    /**
     * @param onIdle called when the disk work of a partition has ended
     * @param onSynced called when a leader waits for a request that reports synced records
     */
    FetchResults(
            LeaderConnector connector,
            PeerSettings settings,
            ReplicationThrottle throttle,
            MemoryPool memory,
            Clock clock,
            Runnable onIdle,
            Runnable onSynced) {
        this.connector = connector;
        this.settings = settings;
        this.throttle = throttle;
        this.clock = clock;
        this.onIdle = onIdle;
        this.onSynced = onSynced;
        this.round = new SyncRound(
                connector.loop(), (followed, outcome) -> whenDone(followed, outcome, Errors.NONE), onIdle);
        this.copies = new WaitingCopies(memory, settings.responseMaxBytes() / 2, connector.loop(), onIdle);
    }

    /** Whether the next request has to wait for the syncs of the last response, or for its memory. */
    boolean holdsBack() {
        return round.holdsBack() || copies.holdsBackAll();
    }

    /** The records that wait for disk workers. */
    WaitingCopies copies() {
        return copies;
    }

    /** The number of bytes of records so far. Any thread. */
    long bytes() {
        return bytes.sum();
    }

    /** @param afterBounds called later, if the leader had to be asked for its offsets */
    void onResponse(
            FetchResponseData answer, FetchSessionHandler session, LeaderConnection leader, Runnable afterBounds) {
        Map<FollowedPartition, FetchPosition> outOfRange = new LinkedHashMap<>();
        SyncGroup transactions = new SyncGroup();
        try {
            for (FetchableTopicResponse topic : answer.responses()) {
                for (PartitionData data : topic.partitions()) {
                    FollowedPartition followed = session.asked(topic.topicId(), data.partitionIndex());
                    if (followed != null && !followed.isRemoved()) {
                        handle(followed, data, leader.peer().memory(), outOfRange, transactions);
                    }
                }
            }
        } finally {
            round.begin(clock.monotonicMs());
            reportWhenSynced(transactions);
        }
        if (!outOfRange.isEmpty()) {
            askBounds(leader, outOfRange, afterBounds);
        }
    }

    private void handle(
            FollowedPartition followed,
            PartitionData data,
            ResponseMemory memory,
            Map<FollowedPartition, FetchPosition> outOfRange,
            SyncGroup transactions) {
        FetchPosition asked = followed.sentPosition();
        if (asked == null) {
            return;
        }
        Errors error = Errors.forCode(data.errorCode());
        int sizeBytes = LeaderAnswers.records(data).sizeInBytes();
        bytes.add(sizeBytes);
        if (sizeBytes > 0) {
            throttle.record(followed.partition().topicPartition(), sizeBytes);
        }
        Partition partition = followed.partition();
        FollowerSide.Keeper keeper = (records, until) -> copies.keep(records, memory, partition.disk(), until);
        Future<FetcherAction> outcome =
                partition.followerSide().onAnswer(asked, LeaderAnswers.of(data), LeaderAnswers.records(data), keeper);
        if (error == Errors.NONE) {
            followed.updateLag(data.highWatermark());
        }
        boolean isSynced = sizeBytes > 0 && followed.partition().followerSide().syncsEachAppend();
        if (sizeBytes > 0 && !isSynced) {
            round.onPlainRecords(clock.monotonicMs());
        }
        if (outcome.isComplete() && outcome.result() == FetcherAction.ASK_BOUNDS) {
            outOfRange.put(followed, asked);
        } else if (isSynced) {
            round.add(followed, outcome);
        } else if (sizeBytes > 0
                && !outcome.isComplete()
                && followed.partition().log().mustSync()) {
            followed.beginWatchedWork();
            transactions.add(followed, outcome);
        } else {
            whenDone(followed, outcome, error);
        }
    }

    /** Unlike a {@link SyncRound}, this holds back no request: writes to other partitions must not wait for a sync. */
    private void reportWhenSynced(SyncGroup group) {
        if (!group.isEmpty()) {
            group.whenSynced(connector.loop(), () -> {
                group.handOver((followed, outcome) -> {
                    followed.endWork();
                    whenDone(followed, outcome, Errors.NONE);
                });
                onSynced.run();
            });
        }
    }

    /** Acts on the outcome of a partition; until it is known, the partition is not fetched. */
    void whenDone(FollowedPartition followed, Future<FetcherAction> outcome, Errors error) {
        if (outcome.isComplete()) {
            onOutcome(followed, outcome.result(), error);
            return;
        }
        followed.beginWork();
        followed.setDiskWork(outcome);
        outcome.onComplete(done -> connector.loop().execute(() -> {
            followed.endWork();
            onOutcome(followed, done.succeeded() ? done.result() : FetcherAction.BACK_OFF, error);
            onIdle.run();
        }));
    }

    private void onOutcome(FollowedPartition followed, FetcherAction outcome, Errors error) {
        switch (outcome) {
            case GO_ON, IGNORED, HALTED -> followed.succeeded();
            case ASK_BOUNDS, BACK_OFF -> backOff(followed, error);
        }
    }

    private void backOff(FollowedPartition followed, Errors error) {
        if (followed.failed(error, clock.monotonicMs(), settings.backoff()) && error != Errors.NONE) {
            LOG.info("{} received {} for {}; it tries again", connector, error, followed);
        }
    }

    private void askBounds(LeaderConnection leader, Map<FollowedPartition, FetchPosition> asked, Runnable afterBounds) {
        asked.keySet().forEach(FollowedPartition::beginWork);
        // If this callback throws, the connection fails and calls it again. The work must still end only once.
        Set<FollowedPartition> waiting = new HashSet<>(asked.keySet());
        new LeaderBounds(settings.nodeId(), asked).ask(leader, bounds -> {
            asked.forEach((followed, position) -> {
                if (!waiting.remove(followed)) {
                    return;
                }
                followed.endWork();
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
            afterBounds.run();
        });
    }
}
