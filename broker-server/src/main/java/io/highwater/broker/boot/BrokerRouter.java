package io.highwater.broker.boot;

import io.highwater.broker.api.AbortSearches;
import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.api.SecurityApi;
import io.highwater.broker.api.cluster.ChangeVisibility;
import io.highwater.broker.api.cluster.ClusterApis;
import io.highwater.broker.api.cluster.ClusterServices;
import io.highwater.broker.api.cluster.PartitionAdmission;
import io.highwater.broker.api.cluster.TopicAutoCreation;
import io.highwater.broker.api.cluster.TopicChangeWatch;
import io.highwater.broker.api.configs.ConfigsApis;
import io.highwater.broker.api.fetch.FetchAccess;
import io.highwater.broker.api.fetch.FetchHandler;
import io.highwater.broker.api.fetch.FetchServices;
import io.highwater.broker.api.fetch.FetchSessions;
import io.highwater.broker.api.groups.CommitWatch;
import io.highwater.broker.api.groups.GroupApi;
import io.highwater.broker.api.groups.HeartbeatPace;
import io.highwater.broker.api.groups.ShareGroupApis;
import io.highwater.broker.api.groups.StateTopicWait;
import io.highwater.broker.api.groups.StateTopics;
import io.highwater.broker.api.groups.StopNotice;
import io.highwater.broker.api.groups.StreamsGroupApis;
import io.highwater.broker.api.records.OffsetAnswerWatch;
import io.highwater.broker.api.records.RecordsApis;
import io.highwater.broker.api.telemetry.TelemetryApis;
import io.highwater.broker.api.telemetry.store.TelemetryService;
import io.highwater.broker.api.txn.TransactionApis;
import io.highwater.broker.api.txn.TransactionEndWait;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.inspection.journal.KnownCauses;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.metrics.FetchSessionMetrics;
import io.highwater.broker.peer.PeerRequest;
import io.highwater.broker.peer.PeerRequests;
import io.highwater.broker.replicas.UnconfirmedWrites;
import io.highwater.broker.replicas.tier.TieredStorage;
import io.highwater.controlplane.ControlPlane;
import io.highwater.coordination.runtime.StateTopicSettings;
import io.highwater.wire.api.ListenerRole;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Creates the handlers of all requests that a broker's listeners take. */
final class BrokerRouter {
    private final NodeParts node;
    private final LiveConfig config;
    private final ControlPlane controlPlane;
    private final ReplicaAssembly replicas;
    private final CoordinatorAssembly coordination;
    private final LimitAssembly limits;
    private final StateTopics stateTopics;
    private final UnconfirmedWrites unconfirmed;

    BrokerRouter(
            NodeParts node,
            ReplicaAssembly replicas,
            CoordinatorAssembly coordination,
            LimitAssembly limits,
            StateTopics stateTopics,
            PeerRequests successors) {
        this.node = node;
        this.config = node.live();
        this.controlPlane = node.controlPlane();
        this.replicas = replicas;
        this.coordination = coordination;
        this.limits = limits;
        this.stateTopics = stateTopics;
        this.unconfirmed =
                new UnconfirmedWrites(controlPlane::image, successors::send, node.clock(), node.timers()::after);
    }

    UnconfirmedWrites unconfirmed() {
        return unconfirmed;
    }

    /**
     * @param batchWorkers for checks and appends that would take too long on an event loop
     * @param progress asks other brokers how much of the metadata they have applied
     */
    RequestRouter build(
            Executor batchWorkers,
            PeerRequests progress,
            TelemetryService telemetry,
            OperationsAssembly operations,
            StatusAssembly status,
            StopNotice stopNotice) {
        RequestRouter.Builder routes = RequestRouter.builder(ListenerRole.BROKER)
                .sendClientsAwayWhile(replicas.health()::whyClientsMustLeave)
                .closeAfterRefusedWritesWhile(replicas.health()::wasInDoubt);
        addRecords(routes, batchWorkers);
        PartitionAdmission admission = new PartitionAdmission(limits.limit(), controlPlane::image, config);
        ChangeVisibility visibility = new ChangeVisibility(
                node.config().nodeId(),
                controlPlane,
                id -> progress.send(id, PeerRequest.appliedMetadataOffset()),
                node.timers());
        TopicAutoCreation creation = new TopicAutoCreation(
                controlPlane,
                config,
                stateTopicSettings(),
                admission,
                visibility,
                node.timers(),
                knownCauses(),
                node.metrics().traffic().topicChanges());
        ClusterServices cluster = new ClusterServices(
                node.identity().clusterId(),
                config,
                controlPlane,
                replicas.leaders(),
                node.timers(),
                node.network().longWork());
        ClusterApis.addTo(routes, cluster, creation, admission);
        TelemetryApis.addTo(routes, telemetry);
        SecurityApi.addTo(routes, controlPlane, node.network().longWork());
        ConfigsApis.addTo(routes, node.configs(ListenerRole.BROKER));
        visibility.addTo(routes);
        operations.addTo(routes);
        status.addTo(routes);
        addGroups(routes, creation, stopNotice);
        new StateTopicWait(cluster, stateTopics, visibility).addTo(routes);
        new TransactionEndWait(coordination.transactions(), node.timers()).addTo(routes);
        new OffsetAnswerWatch(node.metrics().traffic().offsetAnswers(), replicas.partitions(), controlPlane::image)
                .addTo(routes);
        new CommitWatch(node.metrics().traffic().commits(), node.clock()).addTo(routes);
        new TopicChangeWatch(
                        node.metrics().traffic().topicChanges(), controlPlane::image, cluster.longWork(), node.clock())
                .addTo(routes);
        return routes.build(node.versions());
    }

    private void addRecords(RequestRouter.Builder routes, Executor batchWorkers) {
        RecordsApis.addTo(
                routes,
                replicas.partitions(),
                controlPlane::image,
                replicas.disk(),
                node.network().longWork(),
                batchWorkers,
                coordination.producerIds(),
                limits.limit(),
                new RecordsApis.TransactionServices(
                        coordination.transactions(),
                        coordination.verifier(),
                        () -> config.current().getBoolean("transaction.partition.verification.enable")),
                replicas.health()::answer,
                unconfirmed,
                node.clock());
        TransactionApis.addTo(
                routes,
                coordination.transactions(),
                coordination.markers(),
                controlPlane::image,
                stateTopics.groups()::create);
        routes.handle(ApiKeys.FETCH, FetchRequestData.class, new FetchAccess(), fetchHandler());
    }

    private void addGroups(RequestRouter.Builder routes, TopicAutoCreation creation, StopNotice stopNotice) {
        HeartbeatPace pace = new HeartbeatPace(node.config().getBoolean(HeartbeatPace.SETTING), coordination.groups());
        GroupApi.addTo(
                routes,
                coordination.groups(),
                limits.limit(),
                controlPlane,
                node.config().getList("group.coordinator.rebalance.protocols").contains("consumer"),
                stateTopics,
                stopNotice,
                pace);
        ShareGroupApis.addTo(routes, coordination.groups(), limits.limit(), controlPlane::image);
        coordination.shares().addTo(routes);
        StreamsGroupApis.addTo(
                routes,
                coordination.groups(),
                limits.limit(),
                controlPlane::image,
                creation,
                node.config().getList("group.coordinator.rebalance.protocols").contains("streams"),
                pace);
    }

    private List<StateTopicSettings> stateTopicSettings() {
        List<StateTopicSettings> settings = new ArrayList<>(List.of(
                coordination.groups().stateTopic(),
                coordination.transactions().stateTopic(),
                coordination.shares().coordinator().stateTopic()));
        if (replicas.remote() instanceof TieredStorage tiered) {
            settings.add(tiered.metadataTopic());
        }
        return settings;
    }

    private FetchHandler fetchHandler() {
        EventLoops loops = new EventLoops(node.vertx());
        FetchSessions sessions = new FetchSessions(
                node.config().getInt("max.incremental.fetch.session.cache.slots"),
                node.network().memory().pool(Pool.FETCH_SESSIONS),
                node.clock()::monotonicMs);
        node.metrics().add(new FetchSessionMetrics(sessions::size, sessions::partitions, sessions::evictions));
        return new FetchHandler(
                new FetchServices(
                        replicas.partitions(),
                        node.controlPlane()::image,
                        replicas.deadlines(),
                        replicas.disk(),
                        new AbortSearches(node.network().longWork(), replicas.disk()),
                        () -> config.current().getInt("fetch.max.bytes"),
                        replicas.readReplicas(),
                        replicas.throttle(
                                "leader", () -> config.current().getLong("leader.replication.throttled.rate")),
                        node.metrics().traffic(),
                        node.metrics().waits(),
                        loops::here),
                sessions,
                replicas.health().links());
    }

    private KnownCauses knownCauses() {
        return node.network().refusals().counts().causes();
    }
}
