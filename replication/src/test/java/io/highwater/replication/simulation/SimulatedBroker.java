package io.highwater.replication.simulation;

import io.highwater.replication.FetchPosition;
import io.highwater.replication.FollowerReplica;
import io.highwater.replication.LeaderReplica;
import io.highwater.replication.Leadership;
import io.highwater.replication.LogBounds;
import io.highwater.replication.Membership;
import io.highwater.replication.Refusal;
import io.highwater.replication.ReplicaSettings;
import io.highwater.replication.simulation.Network.Channel;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One broker process with the replica under test. It does what {@code broker.partition} and {@code broker.peer} do in
 * the real broker.
 */
final class SimulatedBroker extends SimulatedNode {
    final Disk disk = new Disk();

    private long skewMs;
    private long brokerEpoch;
    private boolean stopping;
    private @Nullable Image image;

    /** The latest metadata that this broker knows. */
    private final Membership membership = new Membership() {
        @Override
        public boolean isActive(int brokerId) {
            return image().isActive(brokerId);
        }

        @Override
        public long brokerEpoch(int brokerId) {
            return image().brokerEpoch(brokerId);
        }
    };

    /** At most one of these two is not null. */
    private @Nullable Leading leading;

    private @Nullable Following following;

    /** The high watermark, kept between roles. */
    private long highWatermark;

    SimulatedBroker(int id, SimulatedCluster cluster) {
        super(id, cluster);
    }

    @Override
    String title() {
        return "broker " + id;
    }

    // start and stop

    void start() {
        boot();
        brokerEpoch = -1;
        stopping = false;
        Image stored = image;
        image = null;
        leave();
        highWatermark = bounds(disk.highWatermark).highWatermark();
        long lastCleanEpoch = disk.cleanBrokerEpoch;
        disk.cleanBrokerEpoch = -1;
        cluster.say("%d starts: log %d..%d, high watermark %d", id, start(log()), end(log()), highWatermark);
        if (stored != null) {
            onMetadata(stored); // a process first replays its copy of the metadata log
        }
        register(lastCleanEpoch);
        if (cluster.hasDamagedDisks) {
            Repairing.scrub(this, true);
        }
        if (cluster.settings.autonomous()) {
            later(cluster.settings.maxLagMs() / 2, this::tick);
            later(1_000 + cluster.random.nextInt(4_000), this::flush);
            later(cluster.settings.heartbeatMs(), this::checkpoint);
        }
    }

    /** The process dies; the operating system and the disk are not affected. */
    void die() {
        if (isUp()) {
            cluster.history.onDied(this);
            halt();
            stop();
        }
    }

    /** The machine dies. */
    void losePower() {
        die();
        disk.loseUnflushed(cluster.random);
    }

    /** The process dies, and its disk is lost. */
    void loseDisk() {
        cluster.history.onDied(this);
        if (isUp()) {
            halt();
            stop();
        }
        boolean foreignStart = cluster.settings.autonomous() && cluster.random.nextInt(3) == 0;
        disk.wipe(foreignStart ? cluster.random.nextInt((int) log().logEndOffset() + 10) : 0);
    }

    /** Asks the controller for a controlled shutdown, and stops when it agrees. */
    void stopGently() {
        stopping = true;
    }

    private void stop() {
        leave();
        halt();
        cluster.network.onDied(this);
    }

    private void stopCleanly() {
        flush();
        checkpoint();
        disk.cleanBrokerEpoch = brokerEpoch;
        cluster.say("%d stops cleanly", id);
        stop();
    }

    private void leave() {
        if (leading != null) {
            leading.end();
        }
        leading = null;
        following = null;
    }

    // the controller

    private void register(long lastCleanEpoch) {
        int life = life();
        cluster.network.<@Nullable Image>call(
                this,
                cluster.controller,
                Channel.HEARTBEATS,
                reply -> reply.accept(cluster.controller.register(id, life, lastCleanEpoch)),
                registered -> {
                    if (registered == null) {
                        later(cluster.settings.heartbeatMs(), () -> register(lastCleanEpoch));
                        return;
                    }
                    brokerEpoch = registered.broker(id).epoch();
                    onMetadata(registered);
                    heartbeat();
                },
                () -> later(cluster.settings.heartbeatMs(), () -> register(lastCleanEpoch)));
    }

    void heartbeat() {
        Image known = image;
        long version = known == null ? -1 : known.version();
        cluster.network.<Controller.@Nullable Pulse>call(
                this,
                cluster.controller,
                Channel.HEARTBEATS,
                reply -> reply.accept(cluster.controller.heartbeat(id, brokerEpoch, version, stopping)),
                pulse -> {
                    if (pulse != null) {
                        if (pulse.mayStop()) {
                            stopCleanly();
                            return;
                        }
                    }
                    scheduleHeartbeat();
                },
                this::scheduleHeartbeat);
    }

    private void scheduleHeartbeat() {
        if (cluster.settings.autonomous()) {
            later(cluster.settings.heartbeatMs(), this::heartbeat);
        }
    }

    /**
     * Called with new metadata, which is ignored before this process is registered. Older metadata than the known one
     * is passed to the replica only if its role is the same.
     */
    void onMetadata(Image news) {
        Image known = image;
        if (!news.isRegistered(id, brokerEpoch)) {
            return;
        }
        PartitionRegistration state = news.partition();
        if (known == null || news.version() > known.version()) {
            image = news;
        } else if (!isAsBefore(state)) {
            return;
        }
        if ((known != null && known.partition().equals(state)) || state.leaderEpoch() < leaderEpoch()) {
            return;
        }
        if (!state.replicas().contains(id)) {
            deleteReplica();
        } else if (state.leader() == id) {
            lead(state);
        } else {
            follow(state);
        }
    }

    private boolean isAsBefore(PartitionRegistration state) {
        return state.replicas().contains(id)
                && (leading != null
                        ? state.leader() == id
                        : following != null && state.leader() == following.leaderId());
    }

    private void deleteReplica() {
        leave();
        if (!log().isNew()) {
            cluster.say("%d deletes its replica", id);
        }
        disk.wipe(0);
        highWatermark = 0;
    }

    private void lead(PartitionRegistration state) {
        Leadership leadership = new Leadership(
                state.leaderEpoch(),
                state.partitionEpoch(),
                state.replicas(),
                state.inSync(),
                image().adding(),
                image().removing(),
                state.eligible());
        Leading leads = leading;
        if (leads != null) {
            leads.onLeadership(leadership);
            return;
        }
        following = null;
        log().startEpoch(state.leaderEpoch());
        LogBounds bounds = bounds(highWatermark);
        long flushedOffset = cluster.settings.leaderFlushes() ? log().flushedTo() : log().logEndOffset();
        LeaderReplica replica =
                new LeaderReplica(id, leadership, membership, settings(), bounds, flushedOffset, clockMs());
        leading = new Leading(this, replica, bounds.highWatermark());
        if (replica.awaitsFlush()) {
            leading.flushSoon();
        }
        cluster.say("%d leads in epoch %d from offset %d on", id, state.leaderEpoch(), end(log()));
        cluster.history.onLeading(this, state.leaderEpoch());
        leading.settle();
    }

    private void follow(PartitionRegistration state) {
        if (leading != null && state.partitionEpoch() < leading.replica().partitionEpoch()) {
            return;
        }
        Following follows = following;
        if (follows != null && follows.leaderId() == state.leader()) {
            follows.onNews(state);
            return;
        }
        leave();
        FollowerReplica replica =
                new FollowerReplica(state.leader(), state.leaderEpoch(), state.partitionEpoch(), bounds(highWatermark));
        following = new Following(this, replica);
        following.begin();
    }

    /** Runs work of a disk worker: at once in a story, otherwise after a delay. */
    void onDisk(Runnable work) {
        if (cluster.settings.autonomous()) {
            later(cluster.random.nextInt(4) == 0 ? cluster.random.nextInt(800) : 1, work);
        } else {
            work.run();
        }
    }

    // requests

    void onProduce(Produce request, Consumer<Produced> reply) {
        if (leading == null) {
            reply.accept(Produced.refused(Refusal.NOT_LEADER));
        } else {
            leading.onProduce(request, reply);
        }
    }

    void onFetch(int replicaId, long epochOfReplica, FetchPosition position, Consumer<Fetched> reply) {
        if (leading == null) {
            Refusal refusal = Refusal.of(position.leaderEpoch(), true, leaderEpoch(), false);
            reply.accept(Fetched.refused(refusal == null ? Refusal.NOT_LEADER : refusal));
        } else {
            leading.onFetch(replicaId, epochOfReplica, position, reply);
        }
    }

    void onAskedForBounds(int leaderEpoch, Consumer<@Nullable LogBounds> reply) {
        Refusal refusal = Refusal.of(leaderEpoch, true, leaderEpoch(), leading != null);
        reply.accept(refusal == null ? bounds(highWatermark) : null);
    }

    /** A consumer's read: committed records only, from a leader or from a follower. */
    Fetched onRead(long offset) {
        if (image == null || offset < start(log()) || offset > end(log())) {
            return Fetched.refused(Refusal.OFFSET_OUT_OF_RANGE);
        }
        return Fetched.records(
                log().read(offset, log().readableUpTo(offset, highWatermark), 20), highWatermark, start(log()));
    }

    @Override
    void onDisconnected(SimulatedNode peer) {
        if (leading != null) {
            leading.onDisconnected(peer.id);
        }
    }

    // time

    void tick() {
        if (leading != null) {
            leading.onTick();
        }
        if (cluster.settings.autonomous()) {
            later(cluster.settings.maxLagMs() / 2, this::tick);
        }
    }

    void flush() {
        log().flush();
        if (cluster.settings.autonomous()) {
            later(1_000 + cluster.random.nextInt(4_000), this::flush);
        }
    }

    void checkpoint() {
        disk.highWatermark = highWatermark;
        if (cluster.settings.autonomous()) {
            later(1_000, this::checkpoint);
        }
    }

    void jumpClock(long byMs) {
        skewMs += byMs;
    }

    // state

    /** The clock of this machine. */
    long clockMs() {
        return cluster.timeline.nowMs() + skewMs;
    }

    SimulatedLog log() {
        return disk.log;
    }

    long highWatermark() {
        return highWatermark;
    }

    void setHighWatermark(long newHighWatermark) {
        highWatermark = newHighWatermark;
    }

    String process() {
        return "process " + life() + " of broker " + id;
    }

    long brokerEpoch() {
        return brokerEpoch;
    }

    int leaderEpoch() {
        return leading != null ? leading.leaderEpoch() : following != null ? following.leaderEpoch() : -1;
    }

    @Nullable
    Image known() {
        return image;
    }

    @Nullable
    Leading leading() {
        return leading;
    }

    @Nullable
    Following following() {
        return following;
    }

    ReplicaSettings settings() {
        return new ReplicaSettings(
                cluster.settings.minInSync(), cluster.settings.maxLagMs(), cluster.settings.disconnectGraceMs());
    }

    LogBounds bounds(long lastKnownHighWatermark) {
        return new LogBounds(start(log()), lastKnownHighWatermark, end(log()));
    }

    private Image image() {
        if (image == null) {
            throw new IllegalStateException(id + " has no metadata");
        }
        return image;
    }

    private static long start(SimulatedLog log) {
        return log.logStartOffset();
    }

    private static long end(SimulatedLog log) {
        return log.logEndOffset();
    }
}
