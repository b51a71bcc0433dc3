package io.highwater.broker.coordinator.share;

import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.RoleView;
import io.highwater.coordination.delivery.AcknowledgeRefusal;
import io.highwater.coordination.delivery.Acknowledgement;
import io.highwater.coordination.delivery.AcquireRequest;
import io.highwater.coordination.delivery.AcquiredRange;
import io.highwater.coordination.delivery.DeadLetters;
import io.highwater.coordination.delivery.DeliveryLimits;
import io.highwater.coordination.delivery.InFlightRecords;
import io.highwater.coordination.delivery.LogBatches;
import io.highwater.coordination.delivery.StateUpdate;
import io.highwater.coordination.share.SharePartitionId;
import io.highwater.coordination.share.ShareState;
import io.highwater.coordination.share.StateRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One partition as one share group reads it, in one leader epoch. Any thread. Guarded by itself; each change collects
 * what is left to do, and that is done after the lock is released.
 *
 * <p>One write to the share coordinator is in flight, with the whole state. If the coordinator is away, the waiting
 * acknowledgements fail, and the write is repeated. It ends when the leadership does, when the coordinator refuses its
 * state, or when no member uses it and all is stored.
 */
public final class SharePartition {
    private static final Logger LOG = LoggerFactory.getLogger(SharePartition.class);

    /** For each unit of {@link InFlightRecords#weight}: a range, with its copies on the way to the coordinator. */
    static final int RECORD_BYTES = 200;

    /** A share partition and its request, without the id of its group. */
    private static final int LOAD_BYTES = 2 << 10;

    private final SharePartitionId id;
    private final Partition partition;
    private final int leaderEpoch;
    private final Object client;
    private final MemoryPool.Holding memory;
    private final ShareServices services;
    private final Consumer<SharePartition> onEnded;

    private final Set<String> members = new HashSet<>();
    private final Watchers watchers = new Watchers();
    private final PendingAcknowledgements pending = new PendingAcknowledgements();

    /** Null before the state is loaded. */
    private @Nullable InFlightRecords records;

    /** The records for which it has {@link #memory}. */
    private long weight;

    private int stateEpoch;
    private long storedStartOffset;
    private boolean isReading;
    private boolean isWriting;
    private boolean hasWriteFailed;
    private boolean isWritingDeadLetters;

    /** For the first lock that runs out; null if it is not set. */
    private @Nullable Runnable endAlarm;

    private long alarmAtMs;
    private volatile @Nullable ApiError ended;

    SharePartition(
            SharePartitionId id,
            Partition partition,
            int leaderEpoch,
            Object client,
            ShareServices services,
            Consumer<SharePartition> onEnded) {
        this.id = id;
        this.partition = partition;
        this.leaderEpoch = leaderEpoch;
        this.client = client;
        this.memory = services.deliveries().open(client);
        this.services = services;
        this.onEnded = onEnded;
    }

    public Partition partition() {
        return partition;
    }

    public int leaderEpoch() {
        return leaderEpoch;
    }

    /** Why it has ended; null while it works. */
    public @Nullable ApiError ended() {
        return ended;
    }

    // -- members

    /**
     * Each new member makes it read the state: while the group was empty, its offsets may have been set or deleted.
     *
     * @return false if it has ended
     */
    boolean join(String member) {
        return change(tasks -> {
            if (ended == null && members.add(member) && !isReading) {
                isReading = true;
                tasks.add(records == null ? this::load : verifying(storedStartOffset));
            }
            return ended == null;
        });
    }

    /** The member fetches no more, and all that it holds is released. */
    public void leave(String member) {
        DeliveryLimits limits = limits();
        update(tasks -> {
            if (members.remove(member) && records != null) {
                records.onMemberLeft(member, limits);
            }
        });
    }

    /** False once it has ended, too. */
    public synchronized boolean has(String member) {
        return ended == null && members.contains(member);
    }

    public synchronized boolean isAnyHeldBy(String member) {
        return ended == null && records != null && records.isAnyHeldBy(member);
    }

    /** Where to read for {@link #acquire}; {@link InFlightRecords#NONE} while nothing can be delivered. */
    public long nextFetchOffset(DeliveryLimits limits) {
        long logStartOffset = partition.logStartOffset();
        return change(tasks -> {
            if (ended == null && records != null && logStartOffset > records.startOffset()) {
                records.onLogStartOffset(logStartOffset);
            }
            return fetchOffset(limits);
        });
    }

    /** See {@link InFlightRecords#acquire}. The batches must be in memory. */
    public List<AcquiredRange> acquire(
            AcquireRequest request, long fetchOffset, LogBatches batches, DeliveryLimits limits) {
        return change(tasks -> {
            if (ended != null || isReading || records == null || !members.contains(request.member())) {
                return List.of();
            }
            long nowMs = services.clock().monotonicMs();
            setAlarm(nowMs + limits.lockMs());
            return records.acquire(request, fetchOffset, batches, limits, room(), nowMs);
        });
    }

    /** Completes when the acknowledgements are stored or refused. After other errors they may still take effect. */
    public CompletableFuture<ApiError> acknowledge(
            String member, List<Acknowledgement> acknowledgements, DeliveryLimits limits) {
        return change(tasks -> {
            ApiError cause = ended;
            if (cause != null) {
                return CompletableFuture.completedFuture(ShareErrors.ofAcknowledgement(cause));
            }
            if (records == null) {
                return CompletableFuture.completedFuture(ShareErrors.of(AcknowledgeRefusal.NOT_HELD));
            }
            AcknowledgeRefusal refusal = records.acknowledge(
                    member, acknowledgements, limits, services.clock().monotonicMs());
            if (refusal != null) {
                return CompletableFuture.completedFuture(ShareErrors.of(refusal));
            }
            acknowledgements.forEach(services.metrics()::acknowledged);
            return pending.add(records.version());
        });
    }

    /** Calls the watcher once, perhaps at once, when there are records before {@code seenOffset}, or it has ended. */
    public void watch(Runnable watcher, long seenOffset) {
        update(tasks -> {
            if (ended == null) {
                watchers.add(watcher, seenOffset);
            } else {
                tasks.add(watcher);
            }
        });
    }

    public synchronized void unwatch(Runnable watcher) {
        watchers.remove(watcher);
    }

    /** Ends it if this broker does not lead in its epoch any more. */
    void checkRole() {
        RoleView role = partition.role();
        if (partition.isGone() || !role.leading() || role.leaderEpoch() != leaderEpoch) {
            update(tasks -> end(ShareErrors.NOT_LEADER, tasks));
        }
    }

    /** Null while it loads. */
    synchronized @Nullable SharePartitionView view() {
        if (records == null) {
            return null;
        }
        return new SharePartitionView(
                id.group(),
                partition.topicPartition(),
                records.startOffset(),
                records.endOffset(),
                records.unfinishedCount(partition.logStartOffset(), partition.highWatermark()),
                records.endOffset() - records.startOffset() >= limits().maxInFlight(),
                records.nextDeadlineMs().isPresent(),
                records.oldest());
    }

    // -- the share coordinator and the dead-letter queue

    private void load() {
        MemoryPool.Holding loading = services.loads().open(client);
        if (!loading.tryTake(LOAD_BYTES + 2L * id.group().length())) {
            update(tasks -> end(notNow(services.loads()), tasks));
            return;
        }
        var unused = new ShareStateLoader(id, partition, leaderEpoch, services)
                .load()
                .thenAccept(stored -> update(tasks -> {
                    loading.releaseAll();
                    isReading = false;
                    if (stored.error().isFailure()) {
                        if (ShareErrors.isPassing(stored.error())) { // others could come with each fetch
                            onRefused(stored.error(), tasks);
                        }
                        end(stored.error(), tasks);
                        return;
                    }
                    if (stored.batches().size() > InFlightRecords.OFFSETS_WITHOUT_ROOM && memory.roomBytes() == 0) {
                        end(notNow(services.deliveries()), tasks);
                        return;
                    }
                    stateEpoch = stored.stateEpoch();
                    storedStartOffset = stored.startOffset();
                    records = new InFlightRecords(stored.startOffset(), stored.batches(), limits());
                }));
    }

    private static ApiError notNow(MemoryPool full) {
        return new ApiError(
                Errors.OFFSET_NOT_AVAILABLE, "The partition is loaded later, because " + full.whyFull() + ".");
    }

    /** A group that was deleted and created again can have the same state epoch, but begins without an offset. */
    private Runnable verifying(long knownStartOffset) {
        return () -> {
            var unused = new ShareStateLoader(id, partition, leaderEpoch, services)
                    .read()
                    .thenAccept(stored -> update(tasks -> {
                        isReading = false;
                        if (stored.error().isFailure()) {
                            onRefused(stored.error(), tasks);
                        } else if (stored.stateEpoch() != stateEpoch || stored.startOffset() < knownStartOffset) {
                            end(ShareErrors.STATE_REPLACED, tasks);
                        }
                    }));
        };
    }

    private void write(InFlightRecords written, int epoch, StateUpdate update) {
        var unused = services.states()
                .ask(StateRequest.WRITE, ShareState.of(id, epoch, leaderEpoch, update))
                .thenAccept(answer -> update(tasks -> {
                    isWriting = false;
                    boolean hadFailed = hasWriteFailed;
                    hasWriteFailed = answer.error().isFailure();
                    if (answer.error().isSuccess()) {
                        written.onStored(update.version());
                        storedStartOffset = update.startOffset();
                    } else {
                        services.metrics().writeFailed();
                        pending.failAll(ShareErrors.ofUnstored(answer.error(), hadFailed), tasks);
                        onRefused(answer.error(), tasks);
                    }
                }));
    }

    private void onRefused(ApiError error, List<Runnable> tasks) {
        if (error.is(Errors.POLICY_VIOLATION)) {
            services.refused().add(id); // which has logged it
        } else if (ended == null && !ShareErrors.isFenced(error)) {
            tasks.add(() -> LOG.warn(
                    "The state of share group {} for {} cannot be used: {}",
                    id.group(),
                    partition.topicPartition(),
                    error.messageWithFallback()));
        }
        if (!ShareErrors.isPassing(error)) {
            end(error, tasks);
        }
    }

    private void writeDeadLetters(InFlightRecords from, List<DeadLetters> letters) {
        var unused = services.deadLetters()
                .write(id.group(), partition, letters, () -> ended == null)
                .thenAccept(done -> update(tasks -> {
                    isWritingDeadLetters = false;
                    done.forEach(each -> from.onDeadLettersDone(each.firstOffset(), each.lastOffset()));
                }));
    }

    private void onAlarm() {
        DeliveryLimits limits = limits();
        update(tasks -> {
            cancelAlarm();
            if (ended == null && records != null) {
                services.metrics()
                        .locksExpired(records.onTick(limits, services.clock().monotonicMs()));
                records.nextDeadlineMs().ifPresent(this::setAlarm);
            }
        });
    }

    // -- under the lock

    private void update(Consumer<List<Runnable>> step) {
        var unused = change(tasks -> {
            step.accept(tasks);
            return tasks;
        });
    }

    private <T> T change(Function<List<Runnable>, T> step) {
        List<Runnable> tasks = new ArrayList<>();
        T result;
        synchronized (this) {
            result = step.apply(tasks);
            if (ended == null && records != null) {
                planNextSteps(records, tasks);
            }
            weigh();
        }
        tasks.forEach(Runnable::run);
        return result;
    }

    private void weigh() {
        // The room of its sessions covers the first few.
        long now = records == null || ended != null
                ? 0
                : Math.max(0, records.weight() - InFlightRecords.OFFSETS_WITHOUT_ROOM);
        if (now != weight) {
            memory.resize(now * RECORD_BYTES);
            weight = now;
        }
    }

    private long room() {
        return services.refused().has(id) ? 0 : (memory.roomBytes() + RECORD_BYTES - 1) / RECORD_BYTES;
    }

    private void planNextSteps(InFlightRecords now, List<Runnable> tasks) {
        pending.confirmUpTo(now.storedVersion(), tasks);
        if (!isWriting && now.version() > now.storedVersion()) {
            isWriting = true;
            StateUpdate update = now.update();
            int epoch = stateEpoch;
            tasks.add(() -> write(now, epoch, update));
        }
        List<DeadLetters> letters = isWritingDeadLetters ? List.of() : now.deadLetters();
        if (!letters.isEmpty()) {
            isWritingDeadLetters = true;
            tasks.add(() -> writeDeadLetters(now, letters));
        }
        if (!watchers.isEmpty()) {
            watchers.wake(fetchOffset(limits()), tasks);
        }
        if (members.isEmpty() && !isReading && !isWriting && !isWritingDeadLetters) {
            end(ShareErrors.NOT_LEADER, tasks);
        }
    }

    private long fetchOffset(DeliveryLimits limits) {
        return ended != null || isReading || records == null
                ? InFlightRecords.NONE
                : records.nextFetchOffset(limits, room());
    }

    private void end(ApiError cause, List<Runnable> tasks) {
        if (ended == null) {
            ended = cause;
            records = null; // sessions keep this object until their next fetch
            cancelAlarm();
            tasks.add(() -> onEnded.accept(this));
            pending.failAll(ShareErrors.ofAcknowledgement(cause), tasks);
            watchers.wakeAll(tasks);
        }
    }

    private void setAlarm(long atMs) {
        if (endAlarm == null || atMs < alarmAtMs) {
            cancelAlarm();
            alarmAtMs = atMs;
            endAlarm = services.deadlines()
                    .after(Math.max(1, atMs - services.clock().monotonicMs()), this::onAlarm);
        }
    }

    private void cancelAlarm() {
        if (endAlarm != null) {
            endAlarm.run();
            endAlarm = null;
        }
    }

    private DeliveryLimits limits() {
        return services.settings().apply(id.group()).limits();
    }
}
