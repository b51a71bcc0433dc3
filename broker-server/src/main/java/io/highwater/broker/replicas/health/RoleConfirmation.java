package io.highwater.broker.replicas.health;

import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.QuorumState;
import io.highwater.replication.health.LocalBroker;
import io.highwater.replication.health.LocalBroker.Answer;
import io.vertx.core.Future;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One {@link LocalBroker#confirmRoles}. The heartbeat alone proves nothing: a controller that has fenced the broker
 * unfences it in its response, while other brokers keep the partitions. For one thread.
 */
final class RoleConfirmation implements Supplier<Answer> {
    private final ControlPlane controlPlane;
    private final Supplier<Future<Void>> applyImages;
    private final Future<Long> committedOffset;
    private @Nullable Future<Void> applied;

    /**
     * @param renewSession see {@link io.highwater.controlplane.BrokerLifecycle#renewSession}
     * @param applyImages completes when the replicas have the roles of all images so far
     */
    RoleConfirmation(
            ControlPlane controlPlane,
            Supplier<CompletionStage<Void>> renewSession,
            Supplier<Future<Void>> applyImages) {
        this.controlPlane = controlPlane;
        this.applyImages = applyImages;
        // The controller on this node also answers when it is cut off, and the others are electing another one.
        Future<Void> witness = controlPlane.isActiveController()
                ? Future.fromCompletionStage(controlPlane.quorumState()).compose(RoleConfirmation::requireMajority)
                : Future.succeededFuture();
        this.committedOffset = witness.compose(reached ->
                Future.fromCompletionStage(renewSession.get().thenCompose(renewed -> controlPlane.committedOffset())));
    }

    private static Future<Void> requireMajority(QuorumState quorum) {
        return quorum.voters().size() - quorum.silentVoters().size() >= quorum.majority()
                ? Future.succeededFuture()
                : Future.failedFuture("most controllers do not answer");
    }

    @Override
    public Answer get() {
        if (applied == null
                && committedOffset.succeeded()
                && controlPlane.progress().applied() >= committedOffset.result()) {
            applied = applyImages.get();
        }
        if (applied == null) {
            return committedOffset.failed() ? Answer.FAILED : Answer.PENDING;
        }
        return applied.succeeded() ? Answer.WELL : applied.failed() ? Answer.FAILED : Answer.PENDING;
    }
}
