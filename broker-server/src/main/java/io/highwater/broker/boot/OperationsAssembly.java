package io.highwater.broker.boot;

import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.api.records.DescribeLogDirsHandler;
import io.highwater.broker.backup.BackupServices;
import io.highwater.broker.backup.Backups;
import io.highwater.broker.cluster.balance.BalanceApi;
import io.highwater.broker.cluster.balance.Balancer;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.peer.PeerRequests;
import io.highwater.controlplane.ControlPlane;
import io.highwater.coordination.txn.TransactionCoordination;

/** Creates a broker's balancer and its backups. */
final class OperationsAssembly {
    private final Balancer balancer;
    private final BalanceApi balanceApi;
    private final Backups backups;

    OperationsAssembly(
            NodeParts node,
            ReplicaAssembly replicas,
            TransactionCoordination transactions,
            StatusAssembly status,
            StartSteps steps) {
        ControlPlane controlPlane = node.controlPlane();
        LiveConfig config = node.live();
        PeerRequests sizes = replicas.peerRequests("balancer");
        steps.done("questions about the sizes of logs", sizes::close);
        PeerRequests pings = replicas.peerRequests("can-stop-" + DescribeLogDirsHandler.DISK_WATCH);
        steps.done("questions whether brokers are well", pings::close);
        balancer = new Balancer(
                controlPlane, config, replicas.moves(), sizes, pings, replicas.health()::flaps, node.clock());
        steps.done("the balancer", balancer::close);
        balanceApi = balancer.api();
        steps.done("commands for the balancer", balanceApi::close);
        node.metrics().add(replicas.moves());

        BackupServices forBackups = new BackupServices(
                node.identity().clusterId(), config, controlPlane, replicas.partitions(), transactions, node.clock());
        status.conditions().add(forBackups::conditions);
        backups = new Backups(forBackups);
        steps.done("backups", backups::close);
        backups.addTo(node.metrics());
    }

    Balancer balancer() {
        return balancer;
    }

    void addTo(RequestRouter.Builder routes) {
        balanceApi.addTo(routes);
        backups.addTo(routes);
    }
}
