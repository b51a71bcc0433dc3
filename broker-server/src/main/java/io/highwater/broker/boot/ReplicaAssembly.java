package io.highwater.broker.boot;

import io.highwater.broker.api.fetch.ReadReplicas;
import io.highwater.broker.api.records.DescribeLogDirsHandler;
import io.highwater.broker.cluster.balance.state.CurrentMoves;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.coordinator.Coordinators;
import io.highwater.broker.disk.DiskWorkers;
import io.highwater.broker.inspection.Condition;
import io.highwater.broker.limits.memory.HeapBound;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.limits.quota.ReplicationThrottle;
import io.highwater.broker.metrics.CleanerMetrics;
import io.highwater.broker.metrics.FetcherMetrics;
import io.highwater.broker.metrics.QuotaMetrics;
import io.highwater.broker.metrics.ScrubMetrics;
import io.highwater.broker.net.ConnectionLimits;
import io.highwater.broker.partition.PartitionEvents;
import io.highwater.broker.partition.PartitionServices;
import io.highwater.broker.partition.RemoteLogs;
import io.highwater.broker.partition.RoleListener;
import io.highwater.broker.peer.PeerConnector;
import io.highwater.broker.peer.PeerRequests;
import io.highwater.broker.replicas.ImageMembership;
import io.highwater.broker.replicas.Partitions;
import io.highwater.broker.replicas.ProcessLimits;
import io.highwater.broker.replicas.cleaner.LogCleaner;
import io.highwater.broker.replicas.diskwatch.DiskWatch;
import io.highwater.broker.replicas.fetcher.ReplicaFetchers;
import io.highwater.broker.replicas.health.HealthWatch;
import io.highwater.broker.replicas.health.OwnHealth;
import io.highwater.broker.replicas.recovery.DamageEventLog;
import io.highwater.broker.replicas.recovery.NetworkPeerLogs;
import io.highwater.broker.replicas.recovery.RecoveryServices;
import io.highwater.broker.replicas.recovery.RepairEvents;
import io.highwater.broker.replicas.recovery.Scrubber;
import io.highwater.controlplane.ControlPlane;
import io.highwater.scheduling.DeadlineWheel;
import io.highwater.storage.segment.EvictionWatch;
import io.highwater.storage.segment.FileLoan;
import io.highwater.storage.validation.BatchValidator;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.kafka.common.config.ConfigResource;

/** Creates a broker's replicas, and the parts that fetch, repair, clean and watch them. */
final class ReplicaAssembly {
    private final NodeParts node;
    private final LiveConfig config;
    private final ReadReplicas readReplicas;
    private final DiskWorkers disk;
    private final DeadlineWheel deadlines;
    private final PeerConnector peers;
    private final RemoteLogs remote;
    private final OwnHealth health;
    private final Partitions partitions;
    private final ServingLeaders leaders;
    private final HealthWatch healthWatch;
    private final CurrentMoves moves = new CurrentMoves();

    /**
     * @param coordinators still empty, because coordinators need the partitions
     * @param beforeCoordinators learns of each new role before the coordinators do
     */
    ReplicaAssembly(
            NodeParts node,
            StatusAssembly status,
            StartSteps steps,
            StopRequest stopRequest,
            Coordinators coordinators,
            RoleListener beforeCoordinators) {
        this.node = node;
        BrokerConfig atStart = node.config();
        ControlPlane controlPlane = node.controlPlane();
        config = node.live();
        readReplicas = ReadReplicas.of(
                atStart.getString("replica.selector.class"), atStart.nodeId(), atStart.raw(), controlPlane::image);
        steps.done("the replica selector", readReplicas::close);
        disk = new DiskWorkers(atStart.getInt("background.threads"), HeapBound.DELETED_FILES.bytes(), node.clock());
        steps.done("disk workers", disk::close);
        config.onChange(now -> disk.resize(now.getInt("background.threads")));
        deadlines = new DeadlineWheel(node.clock());
        steps.done("deadlines", deadlines::close);

        peers = new PeerConnector(
                node.vertx(),
                config,
                node.certificates(),
                controlPlane::image,
                node.host().peerAddresses(),
                node.clock());
        steps.done("calls to other brokers", peers::close);
        ReplicaFetchers fetchers = createFetchers(steps);
        node.metrics().add(new QuotaMetrics(node.network().clientRates()::used));

        Scrubber scrubber = createScrubber(status);
        PartitionEventLog eventLog = new PartitionEventLog(
                status.journal(), status.isrHistory(), node.metrics().replicas());
        PartitionEvents events = node.host().events(eventLog);
        remote = TieringAssembly.create(node, this::partitions, this::peerRequests, status, steps);
        RecoveryServices recovery = recoveryServices(events, coordinators, steps);
        health = new OwnHealth(controlPlane, peers.refusedLogins()::brokers, node.clock());
        leaders = new ServingLeaders(atStart.nodeId(), this::partitions);
        partitions = new Partitions(
                config,
                controlPlane::image,
                new PartitionServices(
                        atStart.nodeId(),
                        node.clock(),
                        deadlines,
                        disk,
                        new BatchValidator(),
                        health,
                        new ControllerLink(controlPlane, () -> config.current().getLong("log.dir.failure.timeout.ms")),
                        RoleListener.all(
                                List.of(leaders, scrubber, fetchers, beforeCoordinators, coordinators, remote)),
                        events,
                        node.metrics(),
                        remote),
                recovery,
                cause -> stopRequest.byFault("no log directory can be used any more: " + cause, null));
        ConnectionLimits connections = node.network().connections();
        FileLoan.Terms terms = ProcessLimits.of(atStart).loan();
        if (terms.allowLoan()) {
            connections.lend(new FileLoan(
                    connections,
                    partitions.openSegments(),
                    terms,
                    task -> disk.run(task::run).toCompletionStage(),
                    node.clock()::monotonicMs));
        }
        measurePartitions();
        steps.done("partitions", () -> closePartitions(stopRequest), partitions::abandon);
        healthWatch = createHealthWatch(fetchers, status, steps);
        maintainLogsOnceLoaded(scrubber, steps);
    }

    Partitions partitions() {
        return partitions;
    }

    ServingLeaders leaders() {
        return leaders;
    }

    ReadReplicas readReplicas() {
        return readReplicas;
    }

    DiskWorkers disk() {
        return disk;
    }

    DeadlineWheel deadlines() {
        return deadlines;
    }

    PeerConnector peers() {
        return peers;
    }

    RemoteLogs remote() {
        return remote;
    }

    OwnHealth health() {
        return health;
    }

    HealthWatch healthWatch() {
        return healthWatch;
    }

    CurrentMoves moves() {
        return moves;
    }

    /** New connections to other brokers, which the caller closes. */
    PeerRequests peerRequests(String purpose) {
        return new PeerRequests(purpose, node.vertx(), node.config(), peers);
    }

    /** The throttle for one side, {@code leader} or {@code follower}. */
    ReplicationThrottle throttle(String side, LongSupplier bytesPerSecond) {
        BrokerConfig atStart = node.config();
        String list = side + ".replication.throttled.replicas";

        return new ReplicationThrottle(
                atStart.nodeId(),
                bytesPerSecond,
                topic -> node.controlPlane()
                        .image()
                        .config(new ConfigResource(ConfigResource.Type.TOPIC, topic))
                        .get(list),
                moves,
                atStart.getInt("replication.quota.window.num"),
                TimeUnit.SECONDS.toMillis(atStart.getInt("replication.quota.window.size.seconds")),
                node.clock());
    }

    private ReplicaFetchers createFetchers(StartSteps steps) {
        ControlPlane controlPlane = node.controlPlane();
        ReplicaFetchers fetchers = new ReplicaFetchers(
                node.vertx(),
                config,
                controlPlane::image,
                () -> controlPlane.lifecycle().brokerEpoch(),
                throttle("follower", () -> config.current().getLong("follower.replication.throttled.rate")),
                peers,
                node.network().memory().pool(Pool.REPLICATION),
                node.clock());
        steps.done("fetchers", fetchers::close);
        node.metrics().add(new FetcherMetrics(fetchers::sample));
        return fetchers;
    }

    private Scrubber createScrubber(StatusAssembly status) {
        Scrubber scrubber = new Scrubber(
                () -> config.current().getLong("highwater.scrub.interval.ms"),
                () -> config.current().getLong("highwater.scrub.bytes.per.second"),
                node.clock());
        scrubber.countChecksIn(disk.pending());
        scrubber.checkEveryReadWhile(node.host()::checksEveryRead);
        scrubber.addListener(new DamageEventLog(status.journal()));
        return scrubber;
    }

    private RecoveryServices recoveryServices(PartitionEvents events, Coordinators coordinators, StartSteps steps) {
        PeerRequests logEnds = peerRequests("election");
        steps.done("comparisons of logs", logEnds::close);
        PeerRequests reads = peerRequests("repair");
        steps.done("reads for repairs", reads::close);
        ExecutorService repairs = RecoveryServices.repairThread();
        steps.done("repairs", repairs::shutdown);
        ExecutorService verifications = RecoveryServices.verificationThread();
        steps.done("verifications", verifications::shutdown);
        RepairEvents counted = new RepairEvents(events);
        node.metrics().add(counted.metrics());
        ControlPlane controlPlane = node.controlPlane();
        return new RecoveryServices(
                new NetworkPeerLogs(logEnds, reads, new ImageMembership(controlPlane::image)),
                disk.pending().counting(repairs),
                disk.pending().counting(verifications),
                counted,
                coordinators::onRepaired,
                () -> controlPlane.lifecycle().brokerEpoch());
    }

    private void closePartitions(StopRequest stopRequest) {
        if (!partitions.close(node.controlPlane().lifecycle().brokerEpoch())) {
            stopRequest.onTimeout("the logs have not closed in time");
        }
    }

    private void measurePartitions() {
        node.metrics().replicas().watch(partitions::states, partitions::offlineCount);
        node.metrics()
                .disk()
                .watch(
                        partitions::directoriesOnline,
                        () -> config.current().cordonedLogDirs(),
                        partitions::largestLagOfMoves);
    }

    private HealthWatch createHealthWatch(ReplicaFetchers fetchers, StatusAssembly status, StartSteps steps) {
        PeerRequests diskQuestions = new PeerRequests(
                DescribeLogDirsHandler.DISK_WATCH,
                node.vertx(),
                node.config(),
                peers,
                EventLoops.withoutAppends(node.vertx()));
        steps.done("questions about disks", diskQuestions::close);
        HealthWatch watch = new HealthWatch(
                config,
                partitions,
                node.controlPlane(),
                health,
                new HealthWatch.Detectors(new DiskWatch(partitions), fetchers::unreachableLeaders, diskQuestions),
                task -> disk.after(0, "tell leaders of silent followers", task::run),
                status::warn);
        status.conditions().add(() -> DiskWatch.conditions(partitions.disks()));
        status.conditions().add(partitions::conditions);
        EvictionWatch evictions = new EvictionWatch(partitions.openSegments()::evictions, node.clock()::monotonicMs);
        status.conditions().add(() -> evictions.isEvicting() ? List.of(Condition.SEGMENTS_EVICTED) : List.of());
        status.conditions().add(health::conditions);
        status.conditions().add(peers.refusedLogins()::conditions);
        steps.done("the watch of its health", watch::close);
        node.metrics().disk().watchDisks(partitions::disks);
        return watch;
    }

    private void maintainLogsOnceLoaded(Scrubber scrubber, StartSteps steps) {
        partitions.loaded().onSuccess(loaded -> remote.start());
        steps.done("calls to the remote store", remote::stop);

        LogCleaner cleaner = new LogCleaner(config, partitions, node.clock());
        partitions.loaded().onSuccess(loaded -> cleaner.start());
        steps.done("the log cleaner", cleaner::close);
        node.metrics().add(new CleanerMetrics(cleaner::sample));
        partitions.loaded().onSuccess(loaded -> scrubber.start(partitions::byDirectory));

        scrubber.addListener((partition, damage) -> partitions.recoveries().onDamage(partition));
        steps.done("the scrubber", scrubber::close);
        node.metrics().add(new ScrubMetrics(() -> scrubber.sample(partitions.hosted())));
    }
}
