package io.highwater.broker.backup;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.backup.store.BackupHistories;
import io.highwater.broker.backup.store.BackupId;
import io.highwater.broker.backup.store.BackupStore;
import io.highwater.broker.cluster.balance.state.MoveJson;
import io.highwater.broker.metrics.Metrics;
import io.highwater.controlplane.MetadataIdentity;
import io.highwater.controlplane.access.AccessRule;
import io.highwater.scheduling.ThreadPool;
import io.highwater.scheduling.Timers;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers each {@link BackupStep}, for one {@link BackupSession} at a time, and knows the age of the newest backup.
 * Without a store it has no thread. Any thread.
 */
public final class Backups {
    static final Logger LOG = LoggerFactory.getLogger(Backups.class);

    /** A step that takes longer is answered as not done, and asked again. */
    private static final long ANSWER_AFTER_MS = 1_000;

    private static final long LOOK_AT_STORE_MINUTES = 5;
    private static final long NEVER = Long.MIN_VALUE;

    private final BackupServices services;
    private final @Nullable BackupStore store;

    /** One thread for each, because either may wait: the first for a disk, the second for the store. */
    private final Timers watch;

    private final Timers ages;

    /** It is never interrupted, because it reads logs. A session that hangs on a disk holds up the next. */
    private final ThreadPool worker = ThreadPool.single("highwater-backup", ThreadPool.LIMITED_BY_CALLER);

    /** The latest, which may have ended. Guarded by this. */
    private @Nullable BackupSession session;

    private volatile long newestMs = NEVER;

    /** The backups among which {@link #newestMs} was found. For the thread of {@link #ages}. */
    private List<BackupId> compared = List.of();

    /** As it was last logged. For the thread of {@link #ages}. */
    private String whyAgeIsUnknown = "";

    /** Throws a {@link ConfigException} if a setting of the store is wrong. */
    public Backups(BackupServices services) {
        this.services = services;
        this.watch = new Timers("highwater-backup-watch", services.clock());
        this.ages = new Timers("highwater-backup-age", services.clock());
        this.store = BackupStore.open(
                services.config().current(),
                ObjectWriter.UPLOADS + 1,
                BackupStore.usageFileOf(services.config().current()),
                services.clock());
    }

    /** Takes the steps out of DescribeConfigs, whose handler the router must have already. */
    public void addTo(RequestRouter.Builder routes) {
        routes.divert(
                ApiKeys.DESCRIBE_CONFIGS,
                DescribeConfigsRequestData.class,
                body -> BackupStep.isIn(nameIn(body)),
                AccessRule.cluster(AclOperation.ALTER),
                (request, body) -> answer(request, nameIn(body)));
    }

    /** Adds the age of the newest backup, if there is a store. */
    public void addTo(Metrics metrics) {
        if (store != null) {
            services.partitions().loaded().onSuccess(loaded -> watchAge());
            metrics.add(out -> out.gauge(
                            "highwater_backup_age_seconds",
                            "Time since the newest complete backup of this cluster was taken; +Inf if there is none.")
                    .sample(ageSeconds()));
        }
    }

    /** Returns all leases, unless a disk hangs. Blocks. */
    public void close() throws IOException, InterruptedException {
        synchronized (this) {
            if (session != null) {
                session.end("the broker is stopping");
            }
            worker.shutdown();
        }
        watch.shutdownNow();
        ages.shutdownNow();
        if (store != null) {
            store.close();
        }
        if (!worker.awaitTermination(5, TimeUnit.SECONDS)) {
            LOG.warn("A step of a backup has not ended after 5 s; the broker stops without it");
        }
    }

    private static String nameIn(DescribeConfigsRequestData body) {
        List<String> names =
                body.resources().size() == 1 ? body.resources().get(0).configurationKeys() : null;
        return names == null || names.size() != 1 ? "" : names.get(0);
    }

    private Future<@Nullable ApiMessage> answer(ApiRequest request, String name) {
        CompletableFuture<BackupStep.Answer> answer;
        try {
            answer = take(BackupStep.parse(name), request);
        } catch (IOException | IllegalArgumentException e) {
            answer = CompletableFuture.failedFuture(e);
        }
        Promise<@Nullable ApiMessage> response = Promise.promise();
        var unused = answer.whenComplete((value, failure) -> response.complete(response(value, failure)));
        return response.future();
    }

    private synchronized CompletableFuture<BackupStep.Answer> take(BackupStep step, ApiRequest request)
            throws IOException {
        if (store == null) {
            throw new IOException("its settings file has no " + BackupStore.SETTING);
        }
        if (worker.isShutdown()) {
            throw new TryAgainException("it is stopping");
        }
        BackupSession present = session;
        if (present == null || !present.isOf(step)) {
            if (step.kind() != BackupStep.Kind.OPEN) {
                throw new TryAgainException("it has restarted, or has given up this backup");
            }
            if (present != null && !present.isOver()) {
                throw new TryAgainException(present.whyNotOver());
            }
            LOG.info("{} begins a backup", request.caller());
            present = new BackupSession(step, services, store, worker, watch);
            session = present;
        }
        if (step.kind() == BackupStep.Kind.END) {
            if (present.end("its command has ended it")) {
                ages.execute(this::findNewest);
            }
            return services.clock()
                    .completeOnTimeout(
                            present.whenOver().thenApply(over -> BackupStep.Answer.DONE),
                            BackupStep.Answer.DONE,
                            ANSWER_AFTER_MS);
        }
        return services.clock().completeOnTimeout(present.take(step).copy(), present.progress(), ANSWER_AFTER_MS);
    }

    private static ApiMessage response(BackupStep.@Nullable Answer answer, @Nullable Throwable failure) {
        DescribeConfigsResult result = new DescribeConfigsResult()
                .setResourceType(ConfigResource.Type.BROKER.id())
                .setResourceName("");
        if (answer != null) {
            result.configs()
                    .add(new DescribeConfigsResourceResult().setName("answer").setValue(MoveJson.write(answer)));
        } else if (failure != null) {
            Throwable cause = Errors.maybeUnwrapException(failure);
            Errors error = cause instanceof TryAgainException ? Errors.BROKER_NOT_AVAILABLE : Errors.POLICY_VIOLATION;
            result.setErrorCode(error.code()).setErrorMessage(BackupSession.reasonOf(cause));
        }
        return new DescribeConfigsResponseData().setResults(List.of(result));
    }

    /** Only the metadata tell which backups are this cluster's, so this begins when the broker has them. */
    private void watchAge() {
        ages.every(0, TimeUnit.MINUTES.toMillis(LOOK_AT_STORE_MINUTES), this::findNewest);
    }

    private double ageSeconds() {
        long newest = newestMs;
        return newest == NEVER
                ? Double.POSITIVE_INFINITY
                : Math.max(0, services.clock().wallMs() - newest) / 1000.0;
    }

    /** If the store cannot be read, the age goes on growing. That is no warning: a directory is not there before its first backup. */
    private void findNewest() {
        try {
            BackupStore present = Objects.requireNonNull(store);
            BackupHistories histories = new BackupHistories(present);
            List<BackupId> candidates = histories.newestOf(services.clusterId());
            if (!candidates.equals(compared)) {
                BackupId newest =
                        histories.continuedBy(services.clusterId(), MetadataIdentity.of(services.currentImage()));
                newestMs = newest == null ? NEVER : present.manifest(newest).timeMs();
                compared = newest == null ? List.of() : candidates;
            }
            whyAgeIsUnknown = "";
        } catch (IOException | RuntimeException e) {
            String reason = BackupSession.reasonOf(e);
            if (!reason.equals(whyAgeIsUnknown)) {
                LOG.info("Cannot look for the newest backup: {}", reason);
            }
            whyAgeIsUnknown = reason;
        }
    }
}
