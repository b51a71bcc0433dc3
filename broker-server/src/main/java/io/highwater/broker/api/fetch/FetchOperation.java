package io.highwater.broker.api.fetch;

import io.highwater.broker.api.AbortSearches;
import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.inspection.journal.MissedRead;
import io.highwater.broker.inspection.journal.ReaderWatch;
import io.highwater.broker.partition.DelayedFetch;
import io.highwater.broker.partition.FetchOutcome;
import io.highwater.broker.partition.FetchSpec;
import io.highwater.broker.partition.Isolation;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.MovePauses;
import io.highwater.broker.replicas.PartitionLookup;
import io.highwater.broker.thread.FatalErrors;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.jspecify.annotations.Nullable;

/**
 * One fetch request: reads, waits and reads again if there are too few bytes, and creates the response. Runs on the
 * event loop of the connection; a disk worker loads records that are not in memory. Owns the slices that it has read
 * until they are in the response.
 */
final class FetchOperation {
    private static final int FOLLOWER_READS_FROM = 11;

    /** With more partitions, a disk worker reads them, even if all are in memory, because it takes long. */
    private static final int READ_ON_LOOP_MAX = 10_000;

    private final FetchServices services;
    private final ApiRequest request;
    private final FetchRequestData body;
    private final Function<FetchAnswer, FetchResponseData> conclusion;
    private final Isolation isolation;
    private final boolean leaderOnly;
    private final int replicaId;
    private final Executor loop;
    private final Promise<@Nullable ApiMessage> promise = Promise.promise();

    private List<RequestedPartition> wanted;
    private PartitionLookup[] lookups;

    /** The results of the reads, with slices that must be released. */
    private @Nullable FetchOutcome[] outcomes;

    /** Partitions that this fetch does not wait for, because they rest or their follower is throttled. */
    private boolean[] unwatched;

    /** A follower's session, whose idle partitions rest; null for other readers. */
    private @Nullable FetchSession session;

    /** Null without plugins. */
    private @Nullable PluginDecisions plugins;

    /** Null unless a consumer wants records that are in tiered storage. */
    private @Nullable RemoteReads remote;

    /** The end of a pause in which a partition had nothing for this fetch; null without one. */
    private @Nullable CompletableFuture<Void> moved;

    private int bytesRead;

    /** Whether there is a result that must be returned at once. */
    private boolean urgent;

    private int readable;

    /** Whether a disk worker has loaded the records. */
    private boolean warmed;

    FetchOperation(
            FetchServices services,
            ApiRequest request,
            FetchRequestData body,
            List<RequestedPartition> wanted,
            Function<FetchAnswer, FetchResponseData> conclusion) {
        this.services = services;
        this.request = request;
        this.body = body;
        this.conclusion = conclusion;
        this.replicaId = FetchRequest.replicaId(body);
        this.isolation = isolation(body, replicaId);
        this.leaderOnly = FetchRequest.isValidBrokerId(replicaId)
                || (FetchRequest.isConsumer(replicaId) && request.version() < FOLLOWER_READS_FROM);
        this.loop = services.here().get();
        want(wanted);
    }

    private void want(List<RequestedPartition> partitions) {
        wanted = partitions;
        lookups = new PartitionLookup[wanted.size()];
        outcomes = new @Nullable FetchOutcome[wanted.size()];
        unwatched = new boolean[wanted.size()];
    }

    /** Before the start: the wanted partitions are those of a follower's session that do not rest. */
    void restIn(FetchSession ofFollower) {
        session = ofFollower;
    }

    Future<@Nullable ApiMessage> start() {
        if (request.authorizer().mayWait() || (services.readReplicas().mayWait() && mayReadFromFollower())) {
            askPlugins();
        } else {
            turn(false);
        }
        return promise.future();
    }

    private void askPlugins() {
        PluginDecisions decisions = new PluginDecisions(services, request, wanted);
        plugins = decisions;
        if (!FetchRequest.isValidBrokerId(replicaId)) {
            decisions.authorize();
        }
        CompletableFuture<Void> chosen = mayReadFromFollower()
                ? CompletableFuture.runAsync(
                        () -> decisions.chooseReplicas(body.rackId()),
                        services.readReplicas().threadsFor(request))
                : CompletableFuture.completedFuture(null);
        Future.fromCompletionStage(chosen.thenRunAsync(() -> turn(false), loop)).onFailure(promise::tryFail);
    }

    private boolean mayReadFromFollower() {
        return FetchRequest.isConsumer(replicaId) && request.version() >= FOLLOWER_READS_FROM;
    }

    /** Reads all partitions, and continues with the results; {@code again} after a wait. On the event loop. */
    private void turn(boolean again) {
        try {
            look(again);
        } catch (RuntimeException | InternalError e) {
            FatalErrors.check(e);
            fail(e);
        }
    }

    private void look(boolean again) {
        if (again && session != null) {
            want(session.wanted());
        }
        for (int i = 0; i < lookups.length; i++) {
            RequestedPartition one = wanted.get(i);
            PartitionLookup found = services.partitions().lookup(one.topic(), one.topicId(), one.index());
            lookups[i] = FetchRequest.isValidBrokerId(replicaId) ? found : visible(i, found);
        }
        if (mayHaveManyAborts()) {
            decideAfter(services.searches().run(request, isLate -> read(again, isLate)), again);
        } else if (lookups.length > READ_ON_LOOP_MAX || isCold()) {
            decideAfter(services.disk().run(() -> readCold(again)), again);
        } else {
            read(again, () -> false);
            decide(again);
        }
    }

    private void decideAfter(Future<Void> reading, boolean again) {
        reading.onComplete(read -> loop.execute(() -> {
            if (read.failed()) {
                fail(read.cause());
            } else {
                afterDisk(() -> decide(again));
            }
        }));
    }

    private boolean mayHaveManyAborts() {
        if (isolation != Isolation.LAST_STABLE_OFFSET) {
            return false;
        }
        long left = AbortSearches.MANY_STEPS;
        for (int i = 0; i < lookups.length && left > 0; i++) {
            Partition partition = lookups[i].partition();
            if (partition != null) {
                left -= partition.reads().abortSearchSteps(wanted.get(i).fetchOffset(), left);
            }
        }
        return left <= 0;
    }

    /** What a consumer gets. If it may not read a topic, that is decided and logged once for all its partitions. */
    private PartitionLookup visible(int i, PartitionLookup found) {
        if (plugins != null) {
            return plugins.visible(i, found);
        }
        RequestedPartition one = wanted.get(i);
        boolean isDecided = i > 0 && FetchAccess.isDenied(lookups[i - 1]) && one.isOfTopicOf(wanted.get(i - 1));
        return isDecided ? lookups[i - 1] : FetchAccess.visible(found, one, request, services.image());
    }

    /** Continues. If that fails, the fetch fails. On the event loop. */
    private void afterDisk(Runnable next) {
        try {
            next.run();
        } catch (RuntimeException | InternalError e) {
            FatalErrors.check(e);
            fail(e);
        }
    }

    /** Whether finding the records may have to wait for the disk. */
    private boolean isCold() {
        for (int i = 0; i < lookups.length; i++) {
            Partition partition = lookups[i].partition();
            if (partition != null && partition.reads().isCold(wanted.get(i).fetchOffset(), isolation)) {
                return true;
            }
        }
        return false;
    }

    private void readCold(boolean again) throws IOException {
        read(again, () -> false);
        warm();
    }

    private void read(boolean again, BooleanSupplier isLate) {
        int budget = budget();
        for (int i = 0; i < outcomes.length; i++) {
            PartitionLookup lookup = lookups[i];
            Partition partition = lookup.partition();
            FetchOutcome outcome = partition == null
                    ? FetchOutcome.refused(lookup.error())
                    : read(partition, i, isLate.getAsBoolean() ? 0 : Math.max(0, budget - bytesRead), again);
            if (outcome.error() != Errors.NONE) {
                outcome = unlessMoving(i, outcome);
            }
            outcomes[i] = outcome;
            bytesRead += outcome.slice().sizeBytes();
            if (isUnknown(lookup.error())) {
                // A follower may learn of a partition before its leader, and nothing would wake this fetch for it.
                urgent |= FetchRequest.isValidBrokerId(replicaId);
            } else {
                readable++;
                // Java's consumer asks again without a pause, and damage or an outage of the store lasts.
                boolean isDamaged = outcome.error() == Errors.KAFKA_STORAGE_ERROR
                        && partition != null
                        && partition.reads().isDamagedAt(wanted.get(i).fetchOffset(), isolation);
                boolean lasts = isDamaged || (remote != null && remote.isWaiting(i));
                urgent |= (outcome.error() != Errors.NONE && !lasts)
                        || outcome.diverging() != null
                        || outcome.preferredReplica() != FetchOutcome.NO_OTHER;
            }
        }
        urgent |= bytesRead > 0 && isLate.getAsBoolean(); // or the same search would be repeated after a wait
    }

    /**
     * A leader that changes its log directory has no records for consumers, instead of an error. A follower gets the
     * error: it would take the watermark for a sign that its log agrees with the leader's.
     */
    private FetchOutcome unlessMoving(int at, FetchOutcome refusal) {
        RequestedPartition one = wanted.get(at);
        MovePauses.Pause pause = services.partitions().movePauses().of(one.topic(), one.topicId(), one.index());
        boolean mayRead = lookups[at].error() == Errors.NONE || lookups[at].error() == Errors.NOT_LEADER_OR_FOLLOWER;
        if (pause == null || !pause.replica().isGone() || !mayRead || !FetchRequest.isConsumer(replicaId)) {
            return refusal;
        }
        moved = pause.ended();
        return pause.replica().reads().nothing();
    }

    private void decide(boolean again) {
        // As in Kafka, a fetch that would not wait for new records still waits for the store.
        boolean awaitsStore = remote != null && remote.isWaiting();
        int minBytes = Math.min(awaitsStore ? Math.max(1, body.minBytes()) : body.minBytes(), budget());
        boolean wantsWait = body.maxWaitMs() > 0 || awaitsStore;
        // A rest ends with the first new record, so it does not suit a follower that waits for more.
        if (session != null && !again && minBytes <= 1) {
            restIdlePartitions(session);
        }
        boolean hasReadable = readable > 0 || (session != null && session.hasSkipped());
        if (again || !wantsWait || !hasReadable || urgent || bytesRead >= minBytes) {
            answer();
        } else {
            release();
            park(minBytes);
        }
    }

    private void restIdlePartitions(FetchSession in) {
        for (int i = 0; i < outcomes.length; i++) {
            RequestedPartition one = wanted.get(i);
            Partition partition = lookups[i].partition();
            FetchOutcome read = Objects.requireNonNull(outcomes[i]);
            if (partition != null && read.isAtEnd(one.fetchOffset())) {
                unwatched[i] |= in.rest(
                        one,
                        read,
                        rest -> partition
                                .leaderSide()
                                .rest(follower(one, false), one.currentLeaderEpoch(), read, rest));
            }
        }
    }

    private FetchSpec.Follower follower(RequestedPartition one, boolean again) {
        return new FetchSpec.Follower(replicaId, body.replicaState().replicaEpoch(), one.logStartOffset(), again);
    }

    private FetchOutcome read(Partition partition, int at, int limit, boolean again) {
        RequestedPartition one = wanted.get(at);

        FetchSpec.Follower follower = FetchRequest.isValidBrokerId(replicaId) ? follower(one, again) : null;
        if (mayReadFromFollower()) {
            int better = plugins != null
                    ? plugins.replica(at)
                    : services.readReplicas().choose(request, body.rackId(), partition, one.fetchOffset());
            if (better != ReadReplicas.LEADER) {
                return partition.reads().elsewhere(one.currentLeaderEpoch(), better);
            }
        }
        boolean isHeldBack = follower != null && isHeldBack(partition);
        unwatched[at] = isHeldBack;
        FetchSpec spec = new FetchSpec(
                one.fetchOffset(),
                isHeldBack ? 0 : Math.min(one.maxBytes(), limit),
                bytesRead == 0 && !isHeldBack,
                one.currentLeaderEpoch(),
                one.lastFetchedEpoch(),
                isolation,
                leaderOnly,
                follower);
        FetchOutcome local = partition.fetch(spec);
        if (wouldWaitInVain(partition, one.fetchOffset(), local)) {
            return FetchOutcome.refused(Errors.NOT_LEADER_OR_FOLLOWER);
        }
        if (!local.isRemote() || follower != null) {
            return local;
        }
        if (remote == null) {
            RemoteReads reads = new RemoteReads();
            promise.future().onComplete(ended -> reads.close());
            remote = reads;
        }
        return remote.read(at, partition.remote(), spec);
    }

    /**
     * A consumer that names no leader epoch stays with a deposed leader, which answers as a follower. If that one is out of
     * sync, new records may never arrive there. Repairs and comparisons read such replicas too, but do not wait.
     */
    private boolean wouldWaitInVain(Partition partition, long offset, FetchOutcome local) {
        return body.maxWaitMs() > 0
                && local.error() == Errors.NONE
                && offset >= local.highWatermark()
                && partition.isOutOfSync();
    }

    private boolean isHeldBack(Partition partition) {
        return services.throttle().holdsBack(partition.topicPartition(), replicaId)
                && !partition.leaderSide().inSyncReplicas().contains(replicaId);
    }

    private void park(int minBytes) {
        services.waits().fetch().parked();
        if (body.maxWaitMs() > ReaderWatch.LONG_FETCH_MS && minBytes > 1 && FetchRequest.isConsumer(replicaId)) {
            services.traffic()
                    .readers()
                    .onLongFetch(Objects.requireNonNullElse(request.clientId(), ""), body.maxWaitMs());
        }
        DelayedFetch delayed = new DelayedFetch(outcomes.length, minBytes, services.deadlines(), expired -> {
            services.waits().fetch().answered();
            if (expired) {
                services.waits().fetchExpired(FetchRequest.isValidBrokerId(replicaId));
            }
            loop.execute(() -> turn(true));
        });
        for (int i = 0; i < lookups.length; i++) {
            Partition partition = lookups[i].partition();
            if (partition != null && !unwatched[i] && !(remote != null && remote.isWaiting(i))) {
                RequestedPartition one = wanted.get(i);
                delayed.watch(partition, one.fetchOffset(), isolation, one.maxBytes(), one.knownHighWatermark());
            }
        }
        if (services.readReplicas().mayChooseFollowers()) {
            delayed.hurryWatermarks();
        }
        if (remote != null && remote.isWaiting()) {
            delayed.park(remote.maxWaitMs());
            remote.whenAnyHasRecords(delayed::wake);
        } else {
            delayed.park(body.maxWaitMs());
        }
        if (session != null) {
            session.whenWoken(delayed::wake);
        }
        if (moved != null) {
            var unused = moved.thenRun(delayed::wake);
        }
        request.whenAbandoned().accept(delayed::wake);
        request.memory().waits(lookups.length, delayed::wake);
        boolean awaitsStore = remote != null && remote.isWaiting();
        request.whenFollowed().accept(() -> {
            // This is also how a follower says that it wants to fetch more partitions.
            if (FetchRequest.isValidBrokerId(replicaId) || (delayed.isIdle() && !awaitsStore)) {
                delayed.wake();
            }
        });
    }

    /** Records that are not in memory would block the event loop when they are sent. A disk worker loads them first. */
    private void answer() {
        if (warmed || isHot()) {
            conclude();
            return;
        }
        services.disk().run(this::warm).onComplete(warmed -> loop.execute(() -> afterDisk(this::conclude)));
    }

    private boolean isHot() {
        try {
            for (FetchOutcome outcome : outcomes) {
                if (outcome != null && !outcome.slice().hot()) {
                    return false;
                }
            }
        } catch (IOException e) {
            // Mapping the slice for the response fails in the same way, and is handled there.
            return true;
        }
        return true;
    }

    private void warm() throws IOException {
        for (FetchOutcome outcome : outcomes) {
            if (outcome != null && !outcome.slice().hot()) {
                outcome.slice().load();
            }
        }
        warmed = true;
    }

    private void conclude() {
        count();
        promise.complete(
                conclusion.apply(new FetchAnswer(request, services.image().get(), wanted, outcomes)));
    }

    private void count() {
        boolean consumer = FetchRequest.isConsumer(replicaId);
        boolean isWatched = consumer && services.traffic().readers().isActive();
        for (int i = 0; i < outcomes.length; i++) {
            Partition partition = lookups[i].partition();
            FetchOutcome outcome = outcomes[i];
            if (partition == null || outcome == null) {
                continue;
            }
            int sizeBytes = outcome.slice().sizeBytes();
            if (isWatched) {
                services.traffic()
                        .readers()
                        .onFetch(
                                partition.topicPartition(),
                                request.client().address(),
                                Objects.requireNonNullElse(request.clientId(), ""),
                                wanted.get(i).fetchOffset(),
                                sizeBytes > 0);
            }
            if (outcome.error() != Errors.NONE && !outcome.isRemote()) {
                partition.traffic().fetchFailed();
                if (consumer && outcome.error() == Errors.OFFSET_OUT_OF_RANGE) {
                    reportIfDeleted(partition, wanted.get(i).fetchOffset());
                }
            } else if (consumer) {
                partition.traffic().fetched(sizeBytes);
            } else {
                partition.traffic().replicated();
            }
            if (!consumer && sizeBytes > 0) {
                services.traffic()
                        .replicatedOut(sizeBytes, partition.assignment().isAdding(replicaId));
                services.throttle().record(partition.topicPartition(), replicaId, sizeBytes);
            }
        }
    }

    /** A follower may have deleted what its leader still has. */
    private void reportIfDeleted(Partition partition, long offset) {
        long logStartOffset = partition.logStartOffset();
        if (offset >= 0 && offset < logStartOffset && partition.role().leading()) {
            services.traffic()
                    .missedReads()
                    .add(new MissedRead(
                            System.currentTimeMillis(),
                            partition.topicPartition().topic(),
                            partition.topicPartition().partition(),
                            offset,
                            logStartOffset,
                            Objects.requireNonNullElse(request.clientId(), ""),
                            request.client().address().getAddress().getHostAddress()));
        }
    }

    private void release() {
        for (int i = 0; i < outcomes.length; i++) {
            FetchOutcome outcome = outcomes[i];
            if (outcome != null) {
                outcome.slice().release();
                outcomes[i] = null;
            }
        }
        bytesRead = 0;
        readable = 0;
        warmed = false;
    }

    /** The response has taken over the slices that are no longer in {@link #outcomes}. */
    private void fail(Throwable cause) {
        release();
        if (!promise.tryFail(cause)) {
            throw new IllegalStateException("a fetch failed after it was answered", cause);
        }
    }

    private int budget() {
        return Math.min(body.maxBytes(), services.maxBytes().getAsInt());
    }

    private static boolean isUnknown(Errors lookupError) {
        return lookupError == Errors.UNKNOWN_TOPIC_ID || lookupError == Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }

    private static Isolation isolation(FetchRequestData body, int replicaId) {
        if (!FetchRequest.isConsumer(replicaId)) {
            return Isolation.LOG_END;
        }
        return body.isolationLevel() == IsolationLevel.READ_COMMITTED.id()
                ? Isolation.LAST_STABLE_OFFSET
                : Isolation.HIGH_WATERMARK;
    }
}
