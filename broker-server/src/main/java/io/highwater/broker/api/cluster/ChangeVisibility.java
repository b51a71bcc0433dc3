package io.highwater.broker.api.cluster;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.api.RetryWait;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.access.ErrorAnswers;
import io.highwater.scheduling.Clock;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the response to a change of metadata back until all unfenced brokers have applied it, within the limits of
 * {@link RetryWait}. It asks the controller how much is committed, and then each broker how far it is. Nodes of Kafka
 * and of all our releases answer both questions. Any thread.
 */
public final class ChangeVisibility {
    /** The forwarded requests whose results a broker shows from its own metadata. */
    private static final List<ApiKeys> CHANGES = List.of(
            ApiKeys.CREATE_TOPICS,
            ApiKeys.CREATE_PARTITIONS,
            ApiKeys.DELETE_TOPICS,
            ApiKeys.ELECT_LEADERS,
            ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
            ApiKeys.UPDATE_FEATURES,
            ApiKeys.UNREGISTER_BROKER,
            ApiKeys.ALTER_CONFIGS,
            ApiKeys.INCREMENTAL_ALTER_CONFIGS,
            ApiKeys.ALTER_CLIENT_QUOTAS,
            ApiKeys.CREATE_ACLS,
            ApiKeys.DELETE_ACLS,
            ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
            ApiKeys.CREATE_DELEGATION_TOKEN,
            ApiKeys.RENEW_DELEGATION_TOKEN,
            ApiKeys.EXPIRE_DELEGATION_TOKEN);

    private static final Logger LOG = LoggerFactory.getLogger(ChangeVisibility.class);

    private final int nodeId;
    private final ControlPlane controlPlane;
    private final IntFunction<Future<Long>> appliedOffsetOf;
    private final Clock clock;
    private final OffsetQuestion committed;
    private final RetryWait forController;
    private final RetryWait forThisBroker;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /** At most one for each registered broker. */
    private final Map<Integer, Peer> peers = new ConcurrentHashMap<>();

    /** @param appliedOffsetOf asks another broker for the last offset of the metadata log that it has applied */
    public ChangeVisibility(
            int nodeId, ControlPlane controlPlane, IntFunction<Future<Long>> appliedOffsetOf, Clock clock) {
        this.nodeId = nodeId;
        this.controlPlane = controlPlane;
        this.appliedOffsetOf = appliedOffsetOf;
        this.clock = clock;
        this.committed = new OffsetQuestion(this::askController, clock);
        this.forController = new RetryWait(clock);
        this.forThisBroker = new RetryWait(clock);
    }

    /** Makes the handlers of all changes wait. Refusals wait too: a topic that "exists already" must be visible. */
    public void addTo(RequestRouter.Builder router) {
        for (ApiKeys api : CHANGES) {
            router.around(
                    api,
                    (request, handler) ->
                            handler.get().compose(response -> await(request).map(visible -> response)));
        }
    }

    /** Waits until the brokers have all that the controller has committed by now. Never fails. */
    public Future<Void> await(ApiRequest request) {
        if (controlPlane.isActiveController()) {
            return await(request, controlPlane.progress().committed());
        }
        Future<Long> offset = committed.ask();
        return forController
                .until(request, offset)
                .compose(ended -> await(
                        request,
                        offset.succeeded()
                                ? offset.result()
                                : controlPlane.progress().committed()));
    }

    private Future<Void> await(ApiRequest request, long offset) {
        ClusterImage image = controlPlane.image();
        peers.keySet().removeIf(id -> image.broker(id) == null);
        List<Future<Void>> waits = new ArrayList<>();
        waits.add(forThisBroker.untilTrue(request, () -> controlPlane.progress().applied() >= offset));
        for (BrokerView broker : image.brokers()) {
            if (broker.id() != nodeId && !broker.fenced()) {
                waits.add(peers.computeIfAbsent(broker.id(), Peer::new).await(request, offset));
            }
        }
        return Future.all(waits).mapEmpty();
    }

    private Future<Long> askController() {
        return Future.fromCompletionStage(controlPlane.committedOffset()).onFailure(failure -> {
            if (ErrorAnswers.unwrap(failure) instanceof ClusterAuthorizationException && !hasWarned.getAndSet(true)) {
                LOG.warn(
                        "this broker's user lacks the right Describe on the cluster, so changes of topics, settings and"
                                + " ACLs may be answered before all brokers show them");
            }
        });
    }

    /** Another broker. */
    private final class Peer {
        private final RetryWait wait = new RetryWait(clock);
        private final OffsetQuestion question;
        private volatile long appliedOffset = -1;

        Peer(int id) {
            question = new OffsetQuestion(
                    () -> appliedOffsetOf.apply(id).onSuccess(offset -> appliedOffset = offset), clock);
        }

        Future<Void> await(ApiRequest request, long offset) {
            return wait.untilConfirmed(
                    request,
                    () -> appliedOffset >= offset
                            ? Future.succeededFuture(true)
                            : question.ask().map(applied -> applied >= offset));
        }
    }
}
