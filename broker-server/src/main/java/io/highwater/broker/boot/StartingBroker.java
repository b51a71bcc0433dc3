package io.highwater.broker.boot;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.limits.StateKind;
import io.highwater.broker.limits.StateLimit;
import io.highwater.controlplane.ControlPlane;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What a {@link Preparation} may use. Its waits show in the log and in the readiness, and end if the node must stop. */
public final class StartingBroker {
    private static final long LOOK_EVERY_MS = 10;

    private final NodeParts node;
    private final StateLimit limit;
    private final Waits waits;
    private final Readiness readiness;

    StartingBroker(NodeParts node, StateLimit limit, Waits waits, Readiness readiness) {
        this.node = node;
        this.limit = limit;
        this.waits = waits;
        this.readiness = readiness;
    }

    /** With the dynamic settings. */
    public BrokerConfig config() {
        return node.live().current();
    }

    public String clusterId() {
        return node.identity().clusterId();
    }

    public ControlPlane controlPlane() {
        return node.controlPlane();
    }

    /** Why this broker would refuse a client so many new partitions; null if it would not. */
    public @Nullable String whyNoRoom(long partitions) {
        return limit.hasRoomForPartitions(partitions, controlPlane().image().partitionCount())
                ? null
                : limit.refuse(StateKind.PARTITIONS);
    }

    /** Waits for a stage. The text follows "waiting for". */
    public void await(Supplier<String> what, CompletionStage<?> stage) throws IOException {
        readiness.setNotReady(() -> "it is waiting for " + what.get());
        waits.starting(what, stage);
    }

    /** The same for a condition, which an event loop asks. */
    public void await(Supplier<String> what, BooleanSupplier condition) throws IOException {
        CompletableFuture<@Nullable Void> holds = new CompletableFuture<>();
        Runnable endLooks = node.timers().every(0, LOOK_EVERY_MS, () -> {
            if (condition.getAsBoolean()) {
                holds.complete(null);
            }
        });
        try {
            await(what, holds);
        } finally {
            endLooks.run();
        }
    }
}
