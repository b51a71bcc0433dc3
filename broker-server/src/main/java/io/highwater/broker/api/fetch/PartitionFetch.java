package io.highwater.broker.api.fetch;

import io.highwater.broker.partition.DelayedFetch;
import io.highwater.broker.partition.FetchOutcome;
import io.highwater.broker.partition.FetchSpec;
import io.highwater.broker.partition.Isolation;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.RestingConsumer;
import io.highwater.broker.partition.RoleView;
import io.highwater.broker.replicas.MovePauses;
import io.highwater.broker.replicas.PartitionLookup;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** One partition in one {@link FetchRound}: reads it, and owns the records until the response has them. Hot. */
final class PartitionFetch {
    /** What the read has found, as far as that decides about a wait. */
    enum Status {
        /** Records, or none yet. New ones wake the fetch. */
        READ,
        /** An error until a repair. It waits, because Java's consumer would ask again without a pause. */
        CORRUPT,
        /** The reader has all, and its session skips the partition until that changes. */
        RESTING,
        /** The follower is out of sync, and has used up its quota. */
        THROTTLED,
        /** Responses that their clients have not read keep too many segments open. */
        NO_ROOM,
        /** The records are in tiered storage, which is late or fails. */
        AWAITS_STORE,
        /** The leader is changing its log directory. */
        MOVING,
        /** There is no such topic or partition. */
        UNKNOWN,
        /** Any other error. */
        FAILED,
        /** The follower has records that this log lacks. */
        DIVERGING,
        /** Another replica is better for this consumer. */
        REDIRECTED
    }

    private record Result(Status status, FetchOutcome outcome, MovePauses.@Nullable Pause move) {
        Result(Status status, FetchOutcome outcome) {
            this(status, outcome, null);
        }
    }

    private final FetchParams fetch;
    private final FetchRound round;
    private final int position;
    private final RequestedPartition wanted;
    private final PartitionLookup lookup;

    /** From before the read; null without a partition. */
    private final @Nullable RoleView role;

    /** Null before the read. */
    private @Nullable Result result;

    private boolean ownsRecords;

    /** @param position among the partitions of the round */
    PartitionFetch(
            FetchParams fetch, FetchRound round, int position, RequestedPartition wanted, PartitionLookup lookup) {
        this.fetch = fetch;
        this.round = round;
        this.position = position;
        this.wanted = wanted;
        this.lookup = lookup;
        Partition partition = lookup.partition();
        this.role = partition == null ? null : partition.role();
    }

    /** @param minOneBatch whether the first batch may exceed {@code maxBytes} */
    void read(int maxBytes, boolean minOneBatch) {
        Partition partition = lookup.partition();
        result = partition == null
                ? refused(FetchOutcome.refused(lookup.error()))
                : read(partition, Math.min(wanted.maxBytes(), maxBytes), minOneBatch);
        ownsRecords = true;
    }

    /** Lets the session skip the partition, if the reader has all of it from the leader. */
    void restIfIdle(FetchSession session) {
        Partition partition = lookup.partition();
        RoleView before = role;
        FetchOutcome read = outcome();
        if (partition != null
                && before != null
                && before.leading()
                && read.isAtEnd(wanted.fetchOffset())
                && session.rest(
                        wanted,
                        read,
                        rest -> fetch.isFollower()
                                ? partition.leaderSide().rest(follower(), wanted.currentLeaderEpoch(), read, rest)
                                : RestingConsumer.rest(partition, before, read, fetch.isolation(), rest))) {
            result = new Result(Status.RESTING, read);
        }
    }

    /** Before the fetch is parked: new records wake it, if it can use them. */
    void watchWith(DelayedFetch delayed) {
        Partition partition = lookup.partition();
        if (partition != null && role != null && (status() == Status.READ || status() == Status.CORRUPT)) {
            delayed.watch(
                    partition,
                    role,
                    wanted.fetchOffset(),
                    fetch.isolation(),
                    wanted.maxBytes(),
                    wanted.knownHighWatermark());
        }
    }

    /** After the fetch was parked. */
    void wakeAfterMove(DelayedFetch delayed) {
        MovePauses.Pause move = result().move;
        if (move != null) {
            var unused = move.ended().thenRun(delayed::wake);
        }
    }

    /** The response owns the records now. */
    void onTaken() {
        ownsRecords = false;
    }

    void release() {
        if (ownsRecords) {
            ownsRecords = false;
            outcome().slice().release();
        }
    }

    RequestedPartition wanted() {
        return wanted;
    }

    PartitionLookup lookup() {
        return lookup;
    }

    Status status() {
        return result().status;
    }

    FetchOutcome outcome() {
        return result().outcome;
    }

    /** Whether finding the records may have to wait for the disk. */
    boolean isCold() {
        Partition partition = lookup.partition();
        boolean committedOnly = fetch.isolation() == Isolation.LAST_STABLE_OFFSET;
        return partition != null
                && partition.reads().isCold(wanted.fetchOffset(), fetch.isolation())
                && !partition.log().readAhead().covers(wanted.fetchOffset(), wanted.maxBytes(), committedOnly);
    }

    boolean isFarBehind() {
        Partition partition = lookup.partition();
        return partition != null && partition.reads().isFarBehind(wanted.fetchOffset(), fetch.isolation());
    }

    /** See {@link io.highwater.broker.partition.PartitionReads#abortSearchSteps}. */
    long abortSearchSteps(long enough) {
        Partition partition = lookup.partition();
        return partition == null ? 0 : partition.reads().abortSearchSteps(wanted.fetchOffset(), enough);
    }

    private Result result() {
        return Objects.requireNonNull(result);
    }

    private Result read(Partition partition, int maxBytes, boolean minOneBatch) {
        int preferred = round.preferredReplica(position, partition, wanted.fetchOffset());
        if (preferred != ReadReplicas.LEADER) {
            return unlessRefused(
                    Status.REDIRECTED, partition.reads().elsewhere(wanted.currentLeaderEpoch(), preferred));
        }
        boolean isThrottled = isThrottled(partition);
        FetchSpec spec = new FetchSpec(
                wanted.fetchOffset(),
                isThrottled ? 0 : maxBytes,
                minOneBatch && !isThrottled,
                wanted.currentLeaderEpoch(),
                wanted.lastFetchedEpoch(),
                fetch.isolation(),
                fetch.isLeaderOnly(),
                fetch.isFollower() ? follower() : null);
        FetchOutcome local = partition.fetch(spec);
        if (wouldWaitInVain(partition, local)) {
            local.slice().release();
            return refused(FetchOutcome.refused(Errors.NOT_LEADER_OR_FOLLOWER));
        }
        if (local.isRemote() && !fetch.isFollower()) {
            FetchOutcome remote = round.remote().read(wanted, partition.remote(), spec);
            return new Result(round.remote().isWaiting(wanted) ? Status.AWAITS_STORE : Status.READ, remote);
        }
        if (local.diverging() != null) {
            return new Result(Status.DIVERGING, local);
        }
        if (!local.slice().isEmpty() && !round.hold(local.slice())) {
            return new Result(Status.NO_ROOM, local.withoutRecords());
        }
        Callable<?> readAhead = partition.log().readAhead().after(local.slice(), wanted.maxBytes());
        if (readAhead != null) {
            var unused = partition.onReader(readAhead);
        }
        Status status = round.hasRoom() ? Status.READ : Status.NO_ROOM;
        return unlessRefused(isThrottled ? Status.THROTTLED : status, local);
    }

    private Result unlessRefused(Status status, FetchOutcome outcome) {
        return outcome.error() == Errors.NONE ? new Result(status, outcome) : refused(outcome);
    }

    private Result refused(FetchOutcome refusal) {
        if (lookup.error() == Errors.UNKNOWN_TOPIC_ID || lookup.error() == Errors.UNKNOWN_TOPIC_OR_PARTITION) {
            return new Result(Status.UNKNOWN, refusal);
        }
        MovePauses.Pause move = move();
        if (move != null) {
            return new Result(Status.MOVING, move.replica().reads().nothing(), move);
        }
        Partition partition = lookup.partition();
        boolean isCorrupt = refusal.error() == Errors.KAFKA_STORAGE_ERROR
                && partition != null
                && partition.reads().isDamagedAt(wanted.fetchOffset(), fetch.isolation());
        return new Result(isCorrupt ? Status.CORRUPT : Status.FAILED, refusal);
    }

    /**
     * A leader that changes its log directory has no records for consumers, instead of an error. A follower gets the
     * error: it would take the watermark for a sign that its log agrees with the leader's.
     */
    private MovePauses.@Nullable Pause move() {
        MovePauses.Pause pause =
                fetch.services().partitions().movePauses().of(wanted.topic(), wanted.topicId(), wanted.index());
        boolean mayRead = lookup.error() == Errors.NONE || lookup.error() == Errors.NOT_LEADER_OR_FOLLOWER;
        return pause != null && pause.replica().isGone() && mayRead && fetch.isConsumer() ? pause : null;
    }

    /**
     * A consumer that names no leader epoch stays with a deposed leader, which answers as a follower. If that one is out of
     * sync, new records may never arrive there. Repairs and comparisons read such replicas too, but do not wait.
     */
    private boolean wouldWaitInVain(Partition partition, FetchOutcome local) {
        return fetch.body().maxWaitMs() > 0
                && local.error() == Errors.NONE
                && wanted.fetchOffset() >= local.highWatermark()
                && partition.isOutOfSync();
    }

    private boolean isThrottled(Partition partition) {
        return fetch.isFollower()
                && fetch.services().throttle().holdsBack(partition.topicPartition(), fetch.replicaId())
                && !partition.leaderSide().inSyncReplicas().contains(fetch.replicaId());
    }

    private FetchSpec.Follower follower() {
        return new FetchSpec.Follower(
                fetch.replicaId(),
                fetch.body().replicaState().replicaEpoch(),
                wanted.logStartOffset(),
                round.hasWaited());
    }
}
