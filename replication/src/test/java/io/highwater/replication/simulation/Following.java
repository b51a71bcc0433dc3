package io.highwater.replication.simulation;

import io.highwater.replication.FetchPosition;
import io.highwater.replication.FollowerAction;
import io.highwater.replication.FollowerReplica;
import io.highwater.replication.LogBounds;
import io.highwater.replication.simulation.Network.Channel;
import org.jspecify.annotations.Nullable;

/**
 * A broker as a follower: performs what a {@link FollowerReplica} decides. A response is passed to the current
 * follower, even if its request was sent in an older role.
 */
final class Following {
    private static final int BACKOFF_MS = 60;

    private final SimulatedBroker broker;
    private final SimulatedCluster cluster;
    private final FollowerReplica replica;

    /** Number of fetches without a response yet. */
    private int underWay;

    /** Whether a disk worker is truncating the log; no fetch until it has finished. */
    private boolean truncating;

    /** A decision, made by the follower that the broker is when it is run. */
    @FunctionalInterface
    private interface Decision {
        FollowerAction by(FollowerReplica follower);
    }

    Following(SimulatedBroker broker, FollowerReplica replica) {
        this.broker = broker;
        this.cluster = broker.cluster;
        this.replica = replica;
    }

    /** A leader epoch begins. */
    void begin() {
        if (replica.leaderId() == -1) {
            cluster.say("%d has no leader in epoch %d", broker.id, replica.leaderEpoch());
            return;
        }
        cluster.say("%d follows %d in epoch %d", broker.id, replica.leaderId(), replica.leaderEpoch());
        decide(follower -> follower.onNewLeaderEpoch(broker.log()));
    }

    void onNews(PartitionRegistration state) {
        boolean newEpoch = state.leaderEpoch() > replica.leaderEpoch();
        replica.onFollowing(state.leaderEpoch(), state.partitionEpoch());
        if (newEpoch) {
            begin();
        }
    }

    /** Fetches from the leader, if there is one. Sometimes sends a second fetch before the response to the first. */
    void fetch() {
        if (underWay == 0) {
            ask();
            if (cluster.settings.autonomous() && cluster.random.nextInt(16) == 0) {
                broker.later(cluster.random.nextInt(10), this::ask);
            }
        }
    }

    /** The position of its next fetch. */
    @Nullable
    FetchPosition next() {
        return replica.nextFetch(broker.log());
    }

    private void ask() {
        FetchPosition position = truncating || isOver() ? null : next();
        if (position == null) {
            return;
        }
        underWay++;
        SimulatedBroker leader = cluster.broker(position.leaderId());
        long brokerEpoch = broker.brokerEpoch();
        cluster.network.<Fetched>call(
                broker,
                leader,
                Channel.DATA,
                reply -> leader.onFetch(broker.id, brokerEpoch, position, reply),
                fetched -> {
                    underWay--;
                    arrived(position, fetched);
                    if (cluster.settings.autonomous() && cluster.random.nextInt(8) == 0) {
                        // A duplicate response that arrives late.
                        int delayMs = cluster.random.nextInt(fetched.answer().diverging() == null ? 1_000 : 20);
                        broker.later(delayMs, () -> arrived(position, fetched));
                    }
                },
                () -> {
                    underWay--;
                    next(BACKOFF_MS);
                });
    }

    private void arrived(FetchPosition asked, Fetched fetched) {
        Following now = broker.following();
        if (now != null) {
            now.onFetched(asked, fetched);
        }
    }

    private void onFetched(FetchPosition asked, Fetched fetched) {
        FollowerAction step = replica.onAnswer(asked, fetched.answer(), broker.log());
        switch (step.kind()) {
            case ASK_TIER -> throw new IllegalStateException("no simulated log is tiered");
            case APPEND -> {
                append(fetched);
                next(0);
            }
            case ASK_BOUNDS -> askBounds(asked);
            case IGNORE, TRUNCATE, RESTART, BACK_OFF, HALT ->
                carryOut(step, follower -> follower.onAnswer(asked, fetched.answer(), broker.log()));
        }
    }

    private void askBounds(FetchPosition asked) {
        underWay++;
        SimulatedBroker leader = cluster.broker(asked.leaderId());
        cluster.network.<@Nullable LogBounds>call(
                broker,
                leader,
                Channel.DATA,
                reply -> leader.onAskedForBounds(asked.leaderEpoch(), reply),
                bounds -> {
                    underWay--;
                    Following now = broker.following();
                    if (bounds == null) {
                        next(BACKOFF_MS);
                    } else if (now != null) {
                        now.decide(follower -> follower.onLeaderBounds(
                                asked, bounds.logStartOffset(), bounds.logEndOffset(), broker.log()));
                    }
                },
                () -> {
                    underWay--;
                    next(BACKOFF_MS);
                });
    }

    private void decide(Decision decision) {
        carryOut(decision.by(replica), decision);
    }

    private void carryOut(FollowerAction step, Decision decision) {
        switch (step.kind()) {
            case ASK_TIER -> throw new IllegalStateException("no simulated log is tiered");
            case IGNORE -> next(0);
            case BACK_OFF, HALT -> next(BACKOFF_MS);
            case TRUNCATE, RESTART -> {
                truncating = true;
                broker.onDisk(() -> {
                    truncating = false;
                    Following now = broker.following();
                    if (now != null) {
                        now.cut(decision);
                    }
                    next(0);
                });
            }
            case APPEND, ASK_BOUNDS -> throw new IllegalStateException(step.toString());
        }
    }

    /** Makes the decision again, because there may be new metadata since the first time. */
    private void cut(Decision decision) {
        FollowerAction step = decision.by(replica);
        SimulatedLog log = broker.log();
        if (step.kind() == FollowerAction.Kind.TRUNCATE) {
            cluster.say("%d truncates %s", broker.id, log.describe(step.offset(), log.logEndOffset()));
            cluster.history.onCutting(broker, step.offset(), replica.keepAsideFrom(step, log));
            log.truncateTo(step.offset());
            replica.onTruncated(log.logEndOffset());
        } else if (step.kind() == FollowerAction.Kind.RESTART) {
            cluster.say("%d removes its whole log and begins at %d", broker.id, step.offset());
            cluster.history.onCutting(broker, log.logStartOffset(), replica.keepAsideFrom(step, log));
            log.restartAt(step.offset());
            replica.onTruncated(step.offset());
            replica.onLogStartRaised(step.offset());
        }
        broker.setHighWatermark(replica.highWatermark());
    }

    private void append(Fetched fetched) {
        SimulatedLog log = broker.log();
        long before = log.logEndOffset();
        for (Entry entry : fetched.records()) {
            log.append(entry);
            cluster.history.onAppended(broker, log.logEndOffset() - 1, entry, false);
        }
        replica.onFetched(fetched.answer().highWatermark(), log.logStartOffset(), log.logEndOffset());
        long leaderStart = fetched.answer().logStartOffset();
        if (leaderStart > log.logStartOffset() && leaderStart <= replica.highWatermark()) {
            log.raiseStart(leaderStart);
            replica.onLogStartRaised(leaderStart);
        }
        if (!fetched.records().isEmpty()) {
            cluster.say("%d stores %s", broker.id, log.describe(before, log.logEndOffset()));
        }
        if (replica.highWatermark() != broker.highWatermark()) {
            cluster.say("%d learns high watermark %d", broker.id, replica.highWatermark());
        }
        broker.setHighWatermark(replica.highWatermark());
    }

    private void next(long delayMs) {
        if (cluster.settings.autonomous()) {
            broker.later(delayMs, this::fetch);
        }
    }

    private boolean isOver() {
        return broker.following() != this;
    }

    int leaderId() {
        return replica.leaderId();
    }

    int leaderEpoch() {
        return replica.leaderEpoch();
    }
}
