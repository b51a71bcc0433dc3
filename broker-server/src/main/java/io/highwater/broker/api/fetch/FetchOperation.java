package io.highwater.broker.api.fetch;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.partition.DelayedFetch;
import io.highwater.scheduling.FatalErrors;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * One fetch request. It reads its partitions in a {@link FetchRound}, and asks {@link FetchDecision} whether to respond.
 * If not, it waits and reads once more. Runs on the event loop of the connection; workers do the reads that may be slow.
 */
final class FetchOperation {
    private final FetchParams fetch;
    private final FetchServices services;
    private final ApiRequest request;
    private final List<RequestedPartition> wanted;
    private final @Nullable FetchSession session;
    private final Function<FetchAnswer, FetchResponseData> toResponse;
    private final Executor loop;
    private final Promise<@Nullable ApiMessage> response = Promise.promise();

    /** Null without plugins. */
    private final @Nullable PluginDecisions plugins;

    /** Null until a consumer wants records that are in tiered storage. */
    private @Nullable RemoteReads remote;

    /** @param session if given, its idle partitions rest, and {@code wanted} are the others */
    FetchOperation(
            FetchParams fetch,
            List<RequestedPartition> wanted,
            @Nullable FetchSession session,
            Function<FetchAnswer, FetchResponseData> toResponse) {
        this.fetch = fetch;
        this.services = fetch.services();
        this.request = fetch.request();
        this.wanted = wanted;
        this.session = session;
        this.toResponse = toResponse;
        this.loop = services.here().get();
        this.plugins = fetch.hasPlugins() ? new PluginDecisions(services, request, wanted) : null;
    }

    Future<@Nullable ApiMessage> start() {
        if (plugins == null) {
            beginRound(false);
        } else {
            Future.fromCompletionStage(ask(plugins).thenRunAsync(() -> beginRound(false), loop))
                    .onFailure(response::tryFail);
        }
        return response.future();
    }

    private CompletableFuture<Void> ask(PluginDecisions decisions) {
        if (!fetch.isFollower()) {
            decisions.authorize();
        }
        return fetch.mayReadFromFollower()
                ? CompletableFuture.runAsync(
                        () -> decisions.chooseReplicas(fetch.body().rackId()),
                        services.readReplicas().threadsFor(request))
                : CompletableFuture.completedFuture(null);
    }

    private void beginRound(boolean hasWaited) {
        FetchRound round = null;
        try {
            List<RequestedPartition> partitions = hasWaited && session != null ? session.wanted() : wanted;
            round = new FetchRound(fetch, partitions, plugins, this::remote, hasWaited);
            readPartitions(round);
        } catch (RuntimeException | InternalError e) {
            FatalErrors.check(e);
            fail(round, e);
        }
    }

    private void readPartitions(FetchRound round) {
        Future<Void> read = round.readAll();
        if (read.succeeded()) {
            respondOrWait(round);
        } else {
            respondAfter(read, round);
        }
    }

    private void respondOrWait(FetchRound round) {
        if (session != null && !round.hasWaited()) {
            for (PartitionFetch one : round.partitions()) {
                one.restIfIdle(session);
            }
        }
        boolean hasSkipped = session != null && session.hasSkipped();
        if (FetchDecision.of(round.facts(hasSkipped)) == FetchDecision.WAIT) {
            round.release();
            park(round);
        } else {
            completeResponse(round);
        }
    }

    private void park(FetchRound round) {
        List<PartitionFetch> partitions = round.partitions();
        boolean awaitsStore = round.awaitsStore();
        FetchCounts.onParked(fetch, round);
        DelayedFetch delayed = new DelayedFetch(partitions.size(), round.minBytes(), services.deadlines(), expired -> {
            FetchCounts.onWoken(fetch, expired);
            loop.execute(() -> beginRound(true));
        });
        partitions.forEach(one -> one.watchWith(delayed));
        if (services.readReplicas().mayChooseFollowers()) {
            delayed.hurryWatermarks();
        }
        delayed.park(awaitsStore ? remote().maxWaitMs() : fetch.body().maxWaitMs());

        if (awaitsStore) {
            remote().whenAnyHasRecords(delayed::wake);
        }
        if (session != null) {
            session.whenWoken(delayed::wake);
        }
        partitions.forEach(one -> one.wakeAfterMove(delayed));
        request.whenAbandoned().accept(delayed::wake);
        request.memory().waits(partitions.size(), delayed::wake);
        request.whenFollowed().accept(() -> {
            // This is also how a follower says that it wants to fetch more partitions.
            if (fetch.isFollower() || (delayed.isIdle() && !awaitsStore)) {
                delayed.wake();
            }
        });
    }

    private void completeResponse(FetchRound round) {
        FetchCounts.onAnswered(fetch, round.partitions());
        response.complete(
                toResponse.apply(new FetchAnswer(request, services.image().get(), round.partitions())));
    }

    /** Continues on the event loop. If the work or the next step fails, so does the fetch. */
    private void respondAfter(Future<Void> work, FetchRound round) {
        work.onComplete(done -> loop.execute(() -> {
            if (done.failed()) {
                fail(round, done.cause());
                return;
            }
            try {
                respondOrWait(round);
            } catch (RuntimeException | InternalError e) {
                FatalErrors.check(e);
                fail(round, e);
            }
        }));
    }

    private void fail(@Nullable FetchRound round, Throwable cause) {
        if (round != null) {
            round.release();
        }
        if (!response.tryFail(cause)) {
            throw new IllegalStateException("a fetch failed after it was answered", cause);
        }
    }

    private RemoteReads remote() {
        if (remote == null) {
            RemoteReads reads = new RemoteReads();
            response.future().onComplete(ended -> reads.close());
            remote = reads;
        }
        return remote;
    }
}
