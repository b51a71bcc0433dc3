package io.highwater.broker.replicas.health;

import io.highwater.broker.replicas.Partitions;
import io.highwater.controlplane.ControlPlane;
import io.highwater.replication.health.LocalBroker;
import io.highwater.replication.health.LocalBroker.Answer;
import io.vertx.core.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One {@link LocalBroker#confirmRoles}. The heartbeat alone proves nothing: a controller that has fenced the broker
 * unfences it in its response, while other brokers keep the partitions. For one thread.
 */
final class RoleConfirmation implements Supplier<Answer> {
    private final ControlPlane controlPlane;
    private final Partitions partitions;
    private final Future<Long> committedOffset;
    private @Nullable Future<Void> applied;

    RoleConfirmation(ControlPlane controlPlane, Partitions partitions) {
        this.controlPlane = controlPlane;
        this.partitions = partitions;
        this.committedOffset = Future.fromCompletionStage(
                controlPlane.lifecycle().renewSession().thenCompose(renewed -> controlPlane.committedOffset()));
    }

    @Override
    public Answer get() {
        if (applied == null
                && committedOffset.succeeded()
                && controlPlane.progress().applied() >= committedOffset.result()) {
            applied = partitions.applied();
        }
        if (applied == null) {
            return committedOffset.failed() ? Answer.FAILED : Answer.PENDING;
        }
        return applied.succeeded() ? Answer.WELL : applied.failed() ? Answer.FAILED : Answer.PENDING;
    }
}
