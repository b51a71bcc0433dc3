package io.highwater.broker.boot;

import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.partition.RemoteLogs;
import io.highwater.broker.peer.PeerRequests;
import io.highwater.broker.replicas.Partitions;
import io.highwater.broker.replicas.tier.TieredStorage;
import io.highwater.broker.replicas.tier.TieringMetrics;
import java.util.function.Function;
import java.util.function.Supplier;

/** Creates tiered storage if it is switched on. Otherwise none of its classes is loaded. */
final class TieringAssembly {
    private static final long REPORT_MS = 1_000;

    private TieringAssembly() {}

    static RemoteLogs create(
            NodeParts node,
            Supplier<Partitions> partitions,
            Function<String, PeerRequests> peers,
            StatusAssembly status,
            StartSteps steps) {
        if (!node.config().getBoolean("remote.log.storage.system.enable")) {
            return RemoteLogs.NONE;
        }
        MemoryPool cache = node.network().memory().pool(Pool.TIERED_CACHE);
        TieredStorage storage = new TieredStorage(
                node.live(),
                node.identity().clusterId(),
                node.controlPlane(),
                partitions,
                peers,
                status.journal(),
                cache,
                node.clock());
        steps.done("tiered storage", storage::stop);
        MemoryPool.Holding cached = cache.open(storage);
        Runnable endCounts = node.timers()
                .every(
                        REPORT_MS,
                        REPORT_MS,
                        () -> cached.resize(storage.tiering().cachedBytes()));
        steps.done("the count of the tiered cache", endCounts::run);
        node.metrics().add(new TieringMetrics(storage.tiering()));
        status.brokerStatus().showRemoteParts(storage::stateOf);
        return storage;
    }
}
