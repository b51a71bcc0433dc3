package io.highwater.broker.boot;

import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.api.configs.DynamicConfigListener;
import io.highwater.broker.api.groups.StateTopics;
import io.highwater.broker.api.groups.StopNotice;
import io.highwater.broker.api.telemetry.store.TelemetryService;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.coordinator.Coordinators;
import io.highwater.broker.disk.DiskFaults;
import io.highwater.broker.limits.StateKind;
import io.highwater.broker.limits.StateLimit;
import io.highwater.broker.metrics.BrokerStateMetrics;
import io.highwater.broker.observe.status.StateCensus;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.peer.PeerRequests;
import io.highwater.broker.replicas.Partitions;
import io.highwater.broker.replicas.UnconfirmedWrites;
import io.highwater.broker.replicas.health.HealthWatch;
import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.ImageListener;
import io.highwater.coordination.group.GroupCoordination;
import io.highwater.coordination.txn.TransactionCoordination;
import io.highwater.scheduling.ThreadPool;
import io.highwater.storage.dir.LogDirectory;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Joins the parts that only brokers have, from {@link ReplicaAssembly}, {@link CoordinatorAssembly}, {@link
 * OperationsAssembly} and {@link BrokerRouter}. They start to work with {@link #follow}, and stop in the reverse order
 * of their creation.
 */
final class BrokerAssembly {
    private final NodeParts node;
    private final ReplicaAssembly replicas;
    private final Partitions partitions;
    private final CoordinatorAssembly coordination;
    private final LimitAssembly limits;
    private final OperationsAssembly operations;
    private final RequestRouter router;
    private final UnconfirmedWrites unconfirmed;
    private final ImageDispatcher feed;
    private final StopNotice stopNotice;

    /** Creates all parts, and adds to {@code steps} how to stop each of them. */
    BrokerAssembly(NodeParts node, StatusAssembly status, StartSteps steps, StopRequest stopRequest) {
        this.node = node;
        this.stopNotice = new StopNotice(node.clock());
        BrokerConfig atStart = node.config();
        ControlPlane controlPlane = node.controlPlane();
        Coordinators coordinators = new Coordinators();
        replicas = new ReplicaAssembly(node, status, steps, stopRequest, coordinators, this::onRoleChanged);
        partitions = replicas.partitions();
        coordination = new CoordinatorAssembly(node, replicas, coordinators, status, steps);
        GroupCoordination groups = coordination.groups();
        TransactionCoordination transactions = coordination.transactions();
        node.metrics()
                .add(new BrokerStateMetrics(
                        () -> controlPlane.lifecycle().state().code(),
                        replicas.health()::answer,
                        () -> coordinators.conditions().size()));
        status.conditions().add(coordinators::conditions);

        // Each connection has at most one request here.
        ThreadPool batchWorkers = new ThreadPool(
                "highwater-batches", Runtime.getRuntime().availableProcessors(), ThreadPool.LIMITED_BY_CALLER);
        steps.done("batch workers", batchWorkers::shutdown);
        limits = new LimitAssembly(
                node,
                new StateCensus(atStart.nodeId(), controlPlane::image, partitions, groups, transactions),
                partitions,
                steps);
        limits.include(StateKind.GROUPS, List.of(groups, coordination.shares().coordinator()));
        limits.include(StateKind.TRANSACTIONAL_IDS, List.of(transactions));
        TelemetryService telemetry = TelemetryAssembly.start(node, replicas.deadlines(), steps);
        StateTopics stateTopics = coordination.newStateTopics();
        operations = new OperationsAssembly(node, replicas, transactions, status, steps);

        PeerRequests progress = replicas.peerRequests("metadata-offsets");
        steps.done("questions about applied metadata", progress::close);
        PeerRequests successors = replicas.peerRequests("unconfirmed-writes");
        steps.done("questions about unconfirmed writes", successors::close);
        BrokerRouter routes = new BrokerRouter(node, replicas, coordination, limits, stateTopics, successors);
        unconfirmed = routes.unconfirmed();
        router = routes.build(batchWorkers, progress, telemetry, operations, status, stopNotice);
        feed = new ImageDispatcher(
                new DynamicConfigListener(node.live()),
                partitions,
                coordinators,
                groups,
                new IsrWatch(
                        atStart.nodeId(),
                        status.journal(),
                        status.isrHistory(),
                        node.metrics().replicas().isrChanges()),
                node.network()::follow,
                telemetry,
                status.recordHistory());
        steps.done("following the metadata", feed::stop);
        status.serves(
                partitions,
                groups,
                transactions,
                coordination.shares().partitions(),
                limits.limit(),
                stateTopics,
                replicas.health()::facts,
                replicas.disk());
        status.callListeners(replicas.peers(), groups, steps);
    }

    /** The router for requests of clients and other brokers. */
    RequestRouter clientRouter() {
        return router;
    }

    /**
     * Starts to use the directories and to follow the cluster's metadata.
     *
     * @return the broker epoch of the previous process, -1 if it did not shut down cleanly
     * @throws IOException if a directory cannot be used
     */
    long follow(List<LogDirectory> directories) throws IOException {
        partitions.startWithout(node.identity().failedDirectories());
        long previousEpoch = partitions.use(directories);
        limits.start(partitions.loaded());
        // A new replica is throttled from its first fetch, so the moves come before the partitions.
        List.<ImageListener>of(replicas.moves(), operations.balancer(), feed, change -> limits.lookSoon())
                .forEach(node.controlPlane()::listen);
        partitions.loaded().onSuccess(loaded -> operations.balancer().start());
        return previousEpoch;
    }

    /** Completes when all logs are open and have the roles of the first image. */
    Future<Void> loaded() {
        return partitions.loaded();
    }

    void cancelLoading() {
        partitions.cancelLoading();
    }

    /** How this broker gives up its partitions before it stops. */
    ControlledShutdown controlledShutdown(Waits waits) {
        return new ControlledShutdown(node, replicas, unconfirmed, stopNotice, waits);
    }

    StateLimit stateLimit() {
        return limits.limit();
    }

    HealthWatch healthWatch() {
        return replicas.healthWatch();
    }

    boolean isIdle() {
        return replicas.disk().pending().isIdle();
    }

    void setDiskFaults(DiskFaults faults) {
        partitions.disks().forEach(each -> each.setFaults(faults));
    }

    String loadProgress() {
        return partitions.loadProgress();
    }

    /** The replica on this broker, or null. */
    @Nullable
    Partition partition(TopicPartition partition) {
        return partitions.lookup(partition.topic(), partition.partition()).partition();
    }

    /** Completes when the partitions have followed all metadata that this broker has seen so far. */
    Future<Void> partitionsApplied() {
        return partitions.applied();
    }

    /** For the partitions, which are created first. */
    private void onRoleChanged(Partition partition) {
        coordination.onRoleChanged(partition);
    }
}
