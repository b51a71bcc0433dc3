package io.highwater.broker.boot;

import io.highwater.broker.cluster.balance.state.StoredMoves;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.limits.HeapWatch;
import io.highwater.broker.limits.LimitWatch;
import io.highwater.broker.limits.StateCounts;
import io.highwater.broker.limits.StateKind;
import io.highwater.broker.limits.StateLimit;
import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.observe.status.StateCensus;
import io.highwater.broker.replicas.Partitions;
import io.highwater.controlplane.LogDirectoryIdentity;
import io.highwater.coordination.runtime.Coordinator;
import io.highwater.coordination.runtime.StateRoom;
import io.highwater.scheduling.Repeater;
import io.vertx.core.Future;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the {@link StateLimit} and its thread, and tells the controller where new replicas have no room. */
final class LimitAssembly {
    private static final Logger LOG = LoggerFactory.getLogger(LimitAssembly.class);

    private final NodeParts node;
    private final StateLimit limit;
    private final LimitWatch watch;
    private final MemoryPool pool;
    private final MemoryPool.Holding inBudget;
    private final Partitions partitions;
    private final Repeater thread;
    private final List<Coordinator<?>> included = new CopyOnWriteArrayList<>();
    private @Nullable Set<Uuid> cordoned;

    LimitAssembly(NodeParts node, StateCensus census, Partitions partitions, StartSteps steps) {
        this.partitions = partitions;
        this.node = node;
        pool = node.network().memory().pool(Pool.STATE);
        inBudget = pool.open(this);
        thread = new Repeater("highwater-limits", this::tick, () -> {}, node.clock());
        limit = new StateLimit(node.config().nodeId(), node.clock()::monotonicMs);
        limit.update(StateCounts.NONE, maxBytes(), false);
        boolean sharesHeapWithTest = node.host().sharesJvm();
        watch = new LimitWatch(limit, census, sharesHeapWithTest ? nowMs -> false : HeapWatch.ofProcess()::isFull);
        node.metrics().add(limit);
        steps.done("the limits", thread::stopNow);
    }

    StateLimit limit() {
        return limit;
    }

    /** Counts what the coordinators keep, and limits it. */
    void include(StateKind kind, List<Coordinator<?>> coordinators) {
        StateRoom room = limit.include(
                kind,
                () -> coordinators.stream().mapToLong(Coordinator::stateBytes).sum());
        coordinators.forEach(coordinator -> coordinator.limitBy(room));
        included.addAll(coordinators);
    }

    /** @param loaded completes when the logs are open */
    void start(Future<Void> loaded) {
        cordon(node.live().current());
        node.live().onChange(this::cordon);
        node.live().onChange(now -> lookSoon());
        loaded.onSuccess(done -> thread.start());
    }

    /** Settings or metadata have changed. */
    void lookSoon() {
        thread.runWithin(LimitWatch.TICK_MS);
    }

    private long tick() {
        try {
            long nextMs = watch.onTick(node.clock().monotonicMs(), maxBytes());
            pool.setMaxBytes(maxBytes());
            inBudget.resize(limit.usedBytes());
            partitions.openSegments().limitSmallSegments(limit.maxSmallSegments());
            if (limit.isFull(StateKind.PRODUCERS)) {
                partitions.hosted().forEach(each -> each.producers().forgetThoseWithoutRecords());
            }
            if (watch.takeRelief(node.clock().monotonicMs())) {
                included.forEach(Coordinator::forgetExpired);
                partitions.hosted().forEach(each -> each.maintenance().expireProducers());
            }
            cordon(node.live().current());
            return HeapWatch.isHalfEmpty() ? nextMs : LimitWatch.TICK_MS;
        } catch (RuntimeException e) {
            LOG.error("could not check highwater.state.max.bytes", e);
            return LimitWatch.TICK_MS;
        }
    }

    private long maxBytes() {
        long wanted = node.live().current().getLong("highwater.state.max.bytes");
        return wanted > 0 ? wanted : StateLimit.defaultBytes(MemoryBudget.maxHeapBytes());
    }

    /**
     * The controller places no new replicas on a broker whose directories are all cordoned. Other brokers accept
     * new topics too, so a broker that is far above its limit needs that. So does one that is drained.
     */
    private synchronized void cordon(BrokerConfig now) {
        boolean isFull = limit.isFull(StateKind.PARTITIONS)
                && !limit.mayExistingGrow()
                && node.controlPlane().image().brokers().size() > 1;
        boolean isDrained = StoredMoves.isDrained(node.controlPlane().image(), now.nodeId());
        Set<Uuid> directories = node.identity().directories().stream()
                .filter(directory ->
                        isFull || isDrained || now.cordonedLogDirs().contains(directory.path()))
                .map(LogDirectoryIdentity::id)
                .collect(Collectors.toSet());
        if (!directories.equals(cordoned)) {
            cordoned = directories;
            if (isFull) {
                LOG.warn("cordoning all log directories while there is no room for new partitions");
            }
            node.controlPlane().lifecycle().cordon(directories);
        }
    }
}
