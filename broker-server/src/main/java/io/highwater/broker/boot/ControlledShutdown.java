package io.highwater.broker.boot;

import io.highwater.broker.api.groups.StopNotice;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.UnconfirmedWrites;
import io.highwater.controlplane.ControlPlane;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives up a stopping broker's leaderships, so that no record is lost or duplicated. On the main thread. */
final class ControlledShutdown {
    /** A follower that is dead or frozen has left the ISR by then. */
    private static final long FOLLOWERS_WAIT_MS = 10_000;

    /** If another broker has crashed, the controller would wait for the end of its session. */
    private static final long LEAVE_WAIT_MS = 5_000;

    /** The same if no other broker could take over. */
    private static final long LEAVE_ALONE_WAIT_MS = 2_000;

    private static final long ANSWERS_WAIT_MS = 3_000;
    private static final long POLL_MS = 2;
    private static final Logger LOG = LoggerFactory.getLogger(ControlledShutdown.class);

    private final NodeParts node;
    private final ReplicaAssembly replicas;
    private final UnconfirmedWrites unconfirmed;
    private final StopNotice notice;
    private final Waits waits;

    ControlledShutdown(
            NodeParts node, ReplicaAssembly replicas, UnconfirmedWrites unconfirmed, StopNotice notice, Waits waits) {
        this.node = node;
        this.replicas = replicas;
        this.unconfirmed = unconfirmed;
        this.notice = notice;
        this.waits = waits;
    }

    void run() {
        replicas.healthWatch().onStopping();
        awaitFollowers();
        awaitAnswers(); // a successor below min.insync.replicas could not commit them
        if (node.config().getBoolean("controlled.shutdown.enable")) {
            leave(node.controlPlane());
        }
        awaitAnswers();
    }

    private void awaitAnswers() {
        await("the answers to writes without idempotence", () -> !unconfirmed.hasAny(), ANSWERS_WAIT_MS);
    }

    /** Only for the records so far, because writes with {@code acks=0} go on. */
    private void awaitFollowers() {
        Map<Partition, Long> ends = new HashMap<>();
        replicas.partitions().hosted().stream()
                .filter(partition -> partition.leaderSide().acksSeen().lastAtMs() > 0)
                .forEach(partition -> ends.put(partition, partition.logEndOffset()));
        await(
                "the followers to fetch the records that were written with acks=1 or 0",
                () -> {
                    ends.entrySet().removeIf(end -> !end.getKey().leaderSide().awaitsFollowersAt(end.getValue()));
                    return ends.isEmpty();
                },
                FOLLOWERS_WAIT_MS);
    }

    private void leave(ControlPlane controlPlane) {
        int nodeId = node.config().nodeId();
        boolean alone = controlPlane.image().brokers().stream()
                .allMatch(broker -> broker.id() == nodeId || broker.fenced() || broker.inControlledShutdown());
        long noticeMs = alone ? 0 : notice.durationMs();
        try {
            waits.stopping(
                    () -> "the controlled shutdown",
                    controlPlane.lifecycle().beginControlledShutdown(noticeMs),
                    alone ? LEAVE_ALONE_WAIT_MS : LEAVE_WAIT_MS + noticeMs);
        } catch (IOException e) {
            LOG.warn(
                    "stopping although the controller has not confirmed that all leaderships have moved: {}",
                    Reason.of(e));
        }
    }

    private void await(String what, BooleanSupplier isDone, long maxMs) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        poll(isDone, done);
        try {
            waits.stopping(() -> what, done, maxMs);
        } catch (IOException e) {
            done.cancel(false);
            LOG.warn("the stop goes on: {}", Reason.of(e));
        }
    }

    private void poll(BooleanSupplier isDone, CompletableFuture<Void> done) {
        if (done.isDone() || isDone.getAsBoolean()) {
            done.complete(null);
        } else {
            node.clock().after(POLL_MS, () -> poll(isDone, done));
        }
    }
}
