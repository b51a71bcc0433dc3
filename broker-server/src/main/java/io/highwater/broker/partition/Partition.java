package io.highwater.broker.partition;

import io.highwater.broker.disk.DirectoryDisk;
import io.highwater.broker.disk.DiskWorkers.Lane;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.broker.metrics.TopicTraffic;
import io.highwater.replication.DiskHealth;
import io.highwater.replication.Leadership;
import io.highwater.storage.log.LogSnapshot;
import io.highwater.storage.log.PartitionLog;
import io.highwater.storage.log.SharedLog;
import io.vertx.core.Future;
import java.util.concurrent.Callable;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * One replica hosted here: its log, its role, and the requests that wait for it. Any thread may call. Changes are made
 * under one short lock, see {@link PartitionLock}; checksums are verified before it, and waiting requests are completed
 * after it. Hot: {@link #fetch}.
 */
public final class Partition {
    private final TopicPartition topicPartition;
    private final Uuid topicId;
    private final PartitionServices services;
    private final SharedLog log;
    private final DirectoryDisk disk;
    private final PublishedState state;
    private final PartitionLock lock;
    private final PartitionReads reads;
    private final LogMaintenance maintenance;
    private final LogCleaning cleaning;
    private final LeaderSide leaderSide;
    private final FollowerSide followerSide;
    private final PartitionProducers producers;
    private final TopicTraffic traffic;

    /**
     * A replica without a role.
     *
     * @param highWatermark from the checkpoint; brought into the log's bounds
     * @param tasks of the log
     */
    public Partition(
            Uuid topicId,
            PartitionLog log,
            long highWatermark,
            LagLimits lagLimits,
            PartitionServices services,
            DirectoryTasks tasks) {
        ReplicaRole role = new ReplicaRole(
                services.nodeId(), log, services.membership(), lagLimits.with(log.settings()), highWatermark);
        this.topicPartition = log.topicPartition();
        this.topicId = topicId;
        this.services = services;
        this.log = log;
        this.disk = tasks.directory().disk();
        this.state = role.published();
        this.lock = new PartitionLock(log, topicId, role, services);
        this.reads = new PartitionReads(log, state, tasks.directory());
        this.maintenance = new LogMaintenance(log, lock, services, tasks);
        this.cleaning = new LogCleaning(topicId, log, lock, state, services.clock(), tasks);
        this.leaderSide = new LeaderSide(lock, log, state, services, tasks, maintenance);
        this.followerSide = new FollowerSide(topicId, lock, log, services, tasks, maintenance);
        this.producers = new PartitionProducers(lock, log, services.clock());
        this.traffic = services.metrics().traffic().topic(topicPartition.topic());
        tasks.onOpened(log);
    }

    /** Reads that need no lock. */
    public PartitionReads reads() {
        return reads;
    }

    /** The disk of its log directory. */
    public DirectoryDisk disk() {
        return disk;
    }

    /** Runs a read that may wait for that disk on one of its readers. */
    public <T> Future<T> onReader(Callable<T> read) {
        return services.disk().submit(Lane.READ, disk, read);
    }

    /** Writes, and what the leader knows of its followers. */
    public LeaderSide leaderSide() {
        return leaderSide;
    }

    /** What a follower asks its leader, and does with the answers. */
    public FollowerSide followerSide() {
        return followerSide;
    }

    /** The idempotent and transactional producers that write to it. */
    public PartitionProducers producers() {
        return producers;
    }

    /** What its log needs beside requests. */
    public LogMaintenance maintenance() {
        return maintenance;
    }

    /** Its records in tiered storage. */
    public RemotePart remote() {
        return new RemotePart(
                new TopicIdPartition(topicId, topicPartition),
                log,
                state,
                lock,
                reads,
                services.remote(),
                services.clock());
    }

    /** The compaction of its log. */
    public LogCleaning cleaning() {
        return cleaning;
    }

    /**
     * What there is for a reader, which then owes {@link FetchOutcome#slice()} a release. Waits for the disk if the
     * offset {@link PartitionReads#isCold}. A
     * follower's fetch also shows the leader how far the follower is.
     */
    public FetchOutcome fetch(FetchSpec spec) {
        FetchSpec.Follower replica = spec.follower();
        if (replica == null && isRedirected(spec.fetchOffset())) {
            return FetchOutcome.refused(Errors.NOT_LEADER_OR_FOLLOWER);
        }
        if (replica == null) {
            FetchOutcome outcome = reads.fetch(spec);
            return outcome.error() == Errors.OFFSET_OUT_OF_RANGE && mayBeElsewhere(spec.fetchOffset())
                    ? FetchOutcome.refused(Errors.NOT_LEADER_OR_FOLLOWER)
                    : outcome;
        }
        // A second read that finds no records needs no second check of the follower.
        if (replica.reread() && spec.fetchOffset() == log.logEndOffset()) {
            return reads.fetch(spec);
        }
        int leaderEpoch = state.role().leaderEpoch();
        Errors error = lock.ask(role -> role.asLeader().mayFetch(replica, spec));
        if (error != Errors.NONE) {
            return FetchOutcome.refused(error);
        }
        FetchOutcome outcome = reads.fetch(spec);
        if (!replica.reread() && outcome.error() == Errors.NONE && outcome.diverging() == null) {
            lock.change(
                    (role, nowMs) -> role.asLeader().onFollowerFetch(replica, spec.fetchOffset(), leaderEpoch, nowMs));
        }
        return outcome;
    }

    /** Whether a consumer would wait here for records that only a successor gets. */
    private boolean isRedirected(long offset) {
        return services.membership().redirectsReaders()
                && offset >= state.lastStableOffset()
                && assignment().inSync().size() > 1;
    }

    /** Whether a successor that this broker has not heard of may have that offset. The consumer must then keep it. */
    private boolean mayBeElsewhere(long offset) {
        return offset > log.logEndOffset()
                && assignment().replicas() > 1
                && services.membership().mayBeStale();
    }

    /**
     * The controller says that this replica leads. An older leader epoch is ignored.
     *
     * @return false if that has to wait, because the log is lent: see {@link #whenLogIsBack}
     */
    public boolean lead(Leadership leadership) {
        Given given = lock.changeLog(Given.NOT_YET, (owned, role, nowMs) -> given(role.lead(owned, leadership, nowMs)));
        if (given == Given.NEW_ROLE) {
            services.roles().onRoleChanged(this);
            maintenance.syncIfLeaderWaits();
            services.events().onLeading(topicPartition, leadership.leaderEpoch(), logEndOffset(), highWatermark());
        }
        return given != Given.NOT_YET;
    }

    /**
     * The controller says that another replica leads, or none ({@code leaderId} -1). An older leader epoch is ignored.
     *
     * @return as of {@link #lead}
     */
    public boolean follow(int leaderId, int leaderEpoch, int partitionEpoch) {
        Given given = lock.changeLog(
                Given.NOT_YET,
                (owned, role, nowMs) -> given(role.follow(owned, leaderId, leaderEpoch, partitionEpoch)));
        if (given == Given.NEW_ROLE) {
            services.roles().onRoleChanged(this);
            services.events().onFollowing(topicPartition, leaderId, leaderEpoch, logEndOffset());
        }
        return given != Given.NOT_YET;
    }

    private enum Given {
        NOT_YET,
        SAME_ROLE,
        NEW_ROLE
    }

    private static Changed<Given> given(Completions left) {
        return new Changed<>(left.roleChanged() ? Given.NEW_ROLE : Given.SAME_ROLE, left);
    }

    /** Calls {@code then} as soon as the log is not lent, perhaps at once; of several only the last. */
    public void whenLogIsBack(Runnable then) {
        lock.whenLogIsBack(then);
    }

    /** What else the controller says of the partition, before {@link #lead} or {@link #follow}. */
    public void assign(Assignment assignment) {
        state.setAssignment(assignment);
    }

    /** Nothing goes from now on; waiting requests are answered {@code reason}. The log is left to the caller. */
    public void stop(Errors reason) {
        if (lock.change((role, nowMs) -> role.stop(reason)).roleChanged()) {
            services.roles().onRoleChanged(this);
        }
    }

    /** Topic name and partition index. */
    public TopicPartition topicPartition() {
        return topicPartition;
    }

    /** The id of its topic. */
    public Uuid topicId() {
        return topicId;
    }

    /** What it is at the moment. */
    public RoleView role() {
        return state.role();
    }

    /** What else the controller says of it. */
    public Assignment assignment() {
        return state.assignment();
    }

    /** Whether another replica leads, and the metadata do not have this one in the ISR. */
    public boolean isOutOfSync() {
        RoleView role = role();
        return !role.leading() && role.leaderId() >= 0 && !assignment().inSync().contains(services.nodeId());
    }

    /** First offset kept. */
    public long logStartOffset() {
        return log.logStartOffset();
    }

    /** Next offset to be written (exclusive end of the log). */
    public long logEndOffset() {
        return log.logEndOffset();
    }

    /** All below is committed (exclusive). */
    public long highWatermark() {
        return state.highWatermark();
    }

    /** Why it was stopped (deleted, offline, or the broker is closing), NONE while it works. Hot. */
    public Errors gone() {
        return state.gone();
    }

    /** Whether it has been stopped. */
    public boolean isGone() {
        return state.gone() != Errors.NONE;
    }

    /** Its log, as far as any thread may use it. */
    public SharedLog log() {
        return log;
    }

    /** What metrics and the console read, in one look under the lock. Null instead of a wait for a disk that hangs. */
    public @Nullable ReplicaState stateUnlessHung() {
        long nowMs = services.clock().monotonicMs();
        long wallMs = services.clock().wallMs();
        return lock.askUnless(
                () -> disk.state() == DiskHealth.State.HANGS,
                role -> StateReader.read(log, role, followerSide.fetcherLag(), nowMs, wallMs));
    }

    /**
     * The committed records of a leader, which stay readable whatever becomes of this replica. To be closed.
     *
     * @return null unless it leads in that epoch, and knows what its predecessors have committed
     */
    public @Nullable LogSnapshot snapshotCommitted(int leaderEpoch) {
        return lock.<@Nullable LogSnapshot>ask(role -> {
            RoleView now = state.role();
            boolean knows = now.leading()
                    && now.leaderEpoch() == leaderEpoch
                    && state.highWatermark() >= now.epochStartOffset();
            return knows && !isGone() ? log.snapshot(state.highWatermark()) : null;
        });
    }

    /** Where the traffic of its topic is counted. */
    public TopicTraffic traffic() {
        return traffic;
    }

    /** The commits of the writes of a leader epoch; null unless this replica has been the leader ever since. */
    public @Nullable LeaderCommits commitsSince(int leaderEpoch) {
        RoleView role = state.role();
        LeaderCommits commits = state.commits(); // of that role or a later one
        return role.leading() && commits.firstEpoch() <= leaderEpoch ? commits : null;
    }

    DelayedFetches delayedFetches() {
        return lock.delayedFetches();
    }
}
