package io.highwater.broker.limits.quota;

import io.highwater.broker.limits.quota.ClientRates.Active;
import io.highwater.broker.limits.quota.ClientRates.Share;
import io.highwater.controlplane.access.ClientRequest;
import io.highwater.controlplane.quota.ClientQuotas;
import io.highwater.controlplane.quota.QuotaKind;
import io.highwater.scheduling.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ShareFetchResponse;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/**
 * Holds one connection to the quotas of its client: after a request above them, the next one is not read until the
 * client has waited. Responses are not held back, and say how long that will be. Used on the event loop of the
 * connection. Hot: while no client has a quota, a request costs one read of a volatile field.
 *
 * <p>Produce requests count when they arrive, so that a client that does not wait for responses is held back too;
 * fetches when their size is known. Requests of other brokers do not count.
 *
 * <p>A quota for everybody also matches the followers, whose principal may be that of clients. Their fetches must not
 * count, or that quota would limit {@code acks=all}.
 */
public final class ConnectionQuota {
    /** The connection is checked this often while it waits, because its quota may have changed. */
    private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * A consumer gets at most what its quota allows in this time, or one batch. Not less, because the last batch of a
     * response may be incomplete, and counts nevertheless.
     */
    private static final double FETCH_SECONDS = 0.5;

    private static final double PERCENT = 100;
    private static final double NANOS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

    private final Clock clock;
    private final ClientRates rates;
    private final @Nullable CallbackLimits byCallback;

    /** Those that the fields below are made of; null while no client has a quota. */
    private @Nullable Active active;

    private KafkaPrincipal user = KafkaPrincipal.ANONYMOUS;
    private String clientId = "";
    private @Nullable Share produce;
    private @Nullable Share fetch;
    private @Nullable Share time;

    /** The principal of the login that has proved to be another broker. A thread of the authorizer may set it. */
    private volatile @Nullable KafkaPrincipal broker;

    /** The last question to the authorizer about that. */
    private @Nullable CompletableFuture<Void> brokerCheck;

    /** A consumer must not wait for the debt of producers that have the same owner, nor the reverse. */
    private boolean produces;

    private boolean fetches;

    private boolean held;
    private long heldUntilNanos;
    private boolean resumeScheduled;

    /** The quota of a new connection. */
    public ConnectionQuota(ClientRates rates, Clock clock) {
        this.clock = clock;
        this.rates = rates;
        this.byCallback = rates.newCallbackLimits();
    }

    /**
     * Whether the next request may be read. If not, runs {@code resume} on the event loop to ask again.
     */
    public boolean mayContinue(ScheduledExecutorService loop, Runnable resume) {
        if (!held) {
            return true;
        }
        long nowNanos = clock.nanos();
        followCallback(nowNanos);
        long leftNanos = leftNanos(nowNanos);
        if (leftNanos == 0) {
            return true;
        }
        if (!resumeScheduled) {
            resumeScheduled = true;
            var unused = clock.schedule(
                    loop,
                    () -> {
                        resumeScheduled = false;
                        resume.run();
                    },
                    Math.min(leftNanos, MAX_PAUSE_NANOS),
                    TimeUnit.NANOSECONDS);
        }
        return false;
    }

    /** Whether a request waits because of the quota. */
    public boolean isPaused() {
        return resumeScheduled;
    }

    /** How long the next request is not read. If the quota has changed, the wait for the old one ends. */
    private long leftNanos(long nowNanos) {
        long leftNanos = held ? Math.max(0, heldUntilNanos - nowNanos) : 0;
        if (leftNanos == 0 || !isActive(rates.active()) || isOfBroker()) {
            held = false;
            return 0;
        }
        return leftNanos;
    }

    @SuppressWarnings("ReferenceEquality") // each change of quotas makes a new object
    private boolean isActive(@Nullable Active now) {
        return now == active;
    }

    /** A request has arrived. */
    public void onRequest(
            ClientRequest request, ApiMessage body, String requestClientId, int sizeBytes, long nowNanos) {
        Active now = rates.active();
        if (now == null) {
            active = null;
            return;
        }
        KafkaPrincipal principal = request.caller().principal();
        if (!isActive(now) || !requestClientId.equals(clientId) || !principal.equals(user)) {
            findQuotas(now, request, requestClientId, nowNanos);
        }
        user = principal;
        produces |= body instanceof ProduceRequestData;
        fetches |= body instanceof FetchRequestData || body instanceof ShareFetchRequestData;
        if (byCallback != null) {
            byCallback.onBytes(sizeBytes);
        }
        followCallback(nowNanos);
        if (!isOfBroker() && (request.api().clusterAction || isFollower(body))) {
            checkBroker(request);
        }
        if (byCallback != null && body instanceof ProduceRequestData) {
            byCallback.onCounted(sizeBytes, 0);
        }
        if (isOfBroker()) {
            held = false;
        } else if (produce != null && body instanceof ProduceRequestData) {
            hold(produce.take(sizeBytes, nowNanos), nowNanos);
        } else if (fetch != null && body instanceof FetchRequestData wanted) {
            wanted.setMaxBytes(Math.min(wanted.maxBytes(), maxFetchBytes(fetch)));
        } else if (fetch != null && body instanceof ShareFetchRequestData wanted) {
            wanted.setMaxBytes(Math.min(wanted.maxBytes(), maxFetchBytes(fetch)));
        }
    }

    private static int maxFetchBytes(Share quota) {
        return (int) Math.max(1, Math.min(Integer.MAX_VALUE, quota.perSecond() * FETCH_SECONDS));
    }

    private void findQuotas(Active now, ClientRequest request, String requestClientId, long nowNanos) {
        active = now;
        clientId = requestClientId;
        if (byCallback != null) {
            byCallback.onChange(request, nowNanos);
            return;
        }
        String name = request.caller().principal().getName();
        ClientQuotas quotas = rates.quotas();
        produce = now.share(QuotaKind.PRODUCE, quotas.of(QuotaKind.PRODUCE, name, clientId));
        fetch = now.share(QuotaKind.FETCH, quotas.of(QuotaKind.FETCH, name, clientId));
        time = now.share(QuotaKind.REQUEST, quotas.of(QuotaKind.REQUEST, name, clientId));
    }

    /** With new limits, the wait is what the client's debt takes at the new rate. */
    private void followCallback(long nowNanos) {
        if (byCallback == null || active == null || isOfBroker()) {
            return;
        }
        CallbackLimits.Change change = byCallback.refresh(nowNanos);
        if (change == null) {
            return;
        }
        Share oldProduce = produce;
        Share oldFetch = fetch;
        produce = active.share(QuotaKind.PRODUCE, byCallback.of(QuotaKind.PRODUCE));
        fetch = active.share(QuotaKind.FETCH, byCallback.of(QuotaKind.FETCH));
        time = active.share(QuotaKind.REQUEST, byCallback.of(QuotaKind.REQUEST));
        held = false;
        if (produce != null && produces) {
            hold(produce.take(change.produceBytes() * produce.unpaidPartOf(oldProduce), nowNanos), nowNanos);
        }
        if (fetch != null && fetches) {
            hold(fetch.take(change.fetchBytes() * fetch.unpaidPartOf(oldFetch), nowNanos), nowNanos);
        }
    }

    /** A client that only pretends to be a broker has its quota. So has a broker, until a plugin has answered. */
    private void checkBroker(ClientRequest request) {
        if (brokerCheck == null || brokerCheck.isDone()) {
            brokerCheck = CompletableFuture.completedFuture(request)
                    .thenAcceptAsync(
                            asking -> {
                                if (asking.mayActAsNode()) {
                                    broker = asking.caller().principal();
                                }
                            },
                            request.authorizerThreads());
        }
    }

    @SuppressWarnings("ReferenceEquality") // a repeated login has an equal principal, perhaps with other rights
    private boolean isOfBroker() {
        return broker == user;
    }

    private static boolean isFollower(ApiMessage body) {
        return body instanceof FetchRequestData fetch && FetchRequest.isValidBrokerId(FetchRequest.replicaId(fetch));
    }

    /** A request has used the event loop for this long. */
    public void onHandled(long nanos, long nowNanos) {
        if (active != null && time != null && !isOfBroker()) {
            long waitNanos = time.take(nanos * PERCENT / NANOS_PER_SECOND, nowNanos);
            // As in Kafka, at most one window for each request.
            hold(Math.min(waitNanos, TimeUnit.SECONDS.toNanos(active.windows().sizeSeconds())), nowNanos);
        }
    }

    /**
     * Counts a response and writes into it how long the client must wait.
     *
     * @return that time in nanoseconds, or -1 if no client has a quota
     */
    public long onAnswer(@Nullable ApiMessage answer, long nowNanos) {
        if (active == null || isOfBroker()) {
            return -1;
        }
        boolean isFetch = answer instanceof FetchResponseData || answer instanceof ShareFetchResponseData;
        long bytes = answer != null && isFetch && (byCallback != null || fetch != null) ? recordBytes(answer) : 0;
        if (byCallback != null) {
            byCallback.onBytes(bytes);
            followCallback(nowNanos);
            byCallback.onCounted(0, bytes);
        }
        if (answer == null) {
            return leftNanos(nowNanos);
        }
        if (fetch != null && isFetch) {
            hold(fetch.take((double) bytes, nowNanos), nowNanos);
        }
        hold(TimeUnit.MILLISECONDS.toNanos(ThrottleTime.byController(answer)), nowNanos);
        long leftNanos = leftNanos(nowNanos);
        if (leftNanos > 0) {
            long leftMs = TimeUnit.NANOSECONDS.toMillis(leftNanos) + 1;
            ThrottleTime.set(answer, (int) Math.min(Integer.MAX_VALUE, leftMs));
        }
        return leftNanos;
    }

    private static long recordBytes(ApiMessage answer) {
        if (answer instanceof ShareFetchResponseData shared) {
            return shared.responses().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .mapToLong(ShareFetchResponse::recordsSize)
                    .sum();
        }
        long bytes = 0;
        for (FetchResponseData.FetchableTopicResponse topic : ((FetchResponseData) answer).responses()) {
            for (FetchResponseData.PartitionData partition : topic.partitions()) {
                BaseRecords records = partition.records();
                bytes += records == null ? 0 : records.sizeInBytes();
            }
        }
        return bytes;
    }

    private void hold(long waitNanos, long nowNanos) {
        if (waitNanos > 0) {
            long untilNanos = nowNanos + waitNanos;
            heldUntilNanos = held ? Math.max(heldUntilNanos, untilNanos) : untilNanos;
            held = true;
        }
    }
}
